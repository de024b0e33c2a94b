package io.minidote.doors.redis.control;

import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.sockets.Transport;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The settings that CONFIG GET shows: those in force, some of them also by their names in Redis.
final class ShownSettings {

    /// What Redis calls the values of `log.sync`.
    private static final Map<String, String> SYNC =
            Map.of("always", "always", "everysec", "everysec", "os", "no");

    private ShownSettings() {}

    static SortedMap<String, String> of(DoorContext door) {
        var all = new TreeMap<>(door.nodeInfo().settings());
        var limits = door.options().limits();
        all.put("limit.clients", Integer.toString(limits.clients()));
        all.put("limit.arguments", Integer.toString(limits.arguments()));
        all.put("limit.bulk", Integer.toString(limits.bulk()));
        all.put("limit.inline", Integer.toString(limits.inline()));
        all.put("limit.query", Long.toString(limits.query()));
        all.put("limit.pipeline", Integer.toString(limits.pipeline()));
        all.put("limit.client-output", Long.toString(limits.clientOutput()));
        all.put("limit.output", Long.toString(limits.output()));
        all.put("limit.input", Long.toString(limits.input()));
        all.put("session.timeout", door.options().sessionTimeout().toMillis() + "ms");
        all.put("databases", Integer.toString(door.options().databases()));
        all.put("maxclients", Integer.toString(limits.clients()));
        all.put("port", Integer.toString(door.address().getPort()));
        all.put("bind", door.options().host());
        all.putAll(door.hints().all());
        Tunable.ALL.forEach(tunable -> all.put(tunable.name(), tunable.get().apply(door)));
        all.put("tcp-keepalive", Integer.toString(Transport.KEEP_ALIVE_SECONDS));
        all.put("save", "");
        all.put("replicaof", ReplicationRole.replicaOf(door));
        all.put("slaveof", ReplicationRole.replicaOf(door));
        all.put("appendonly", "yes");
        all.put("appendfsync", SYNC.getOrDefault(all.getOrDefault("log.sync", ""), "always"));
        all.put("cluster-enabled", door.options().cluster() ? "yes" : "no");
        return all;
    }
}
