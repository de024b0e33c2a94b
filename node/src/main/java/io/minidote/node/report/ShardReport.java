package io.minidote.node.report;

import io.minidote.base.Bytes;
import io.minidote.membership.Member;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Status;
import io.minidote.shard.ShardMap;
import io.minidote.shard.Slots;
import io.minidote.state.View;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiConsumer;

/// The state of a shard as one of its nodes reports it in `INFO cluster`.
///
/// @param failure the reason why there is no report
public record ShardReport(Map<String, String> fields, Optional<String> failure) {

    public static final ShardReport NOT_ASKED = failed("it was not asked yet");

    private static final String PREFIX = "shard_";

    /// The field with the address of the node's console.
    public static final String CONSOLE = PREFIX + "console";

    public ShardReport {
        fields = Map.copyOf(fields);
    }

    public static ShardReport failed(String why) {
        return new ShardReport(Map.of(), Optional.of(why));
    }

    /// @param fields of the reply to `INFO cluster`
    public static ShardReport of(Map<String, String> fields) {
        return new ShardReport(fields, Optional.empty());
    }

    /// The fields that a node knows before it has read its data.
    public static SequencedMap<String, String> settings(ShardMap map) {
        var fields = new LinkedHashMap<String, String>();
        fields.put(PREFIX + "name", map.own().name());
        fields.put(PREFIX + "identity", map.identity(map.own()));
        return fields;
    }

    /// The fields about a running node.
    public static SequencedMap<String, String> state(View view, Serving serving, Status status) {
        var members =
                status.members().stream()
                        .filter(each -> each.standing() == Member.Standing.MEMBER)
                        .toList();
        var fields = new LinkedHashMap<String, String>();
        BiConsumer<String, Object> put =
                (name, value) -> fields.put(PREFIX + name, value.toString());
        put.accept("node", status.self().name());
        put.accept("serving", serving instanceof Serving.Yes ? 1 : 0);
        put.accept("members", members.size());
        put.accept(
                "reachable",
                members.stream()
                        .filter(each ->
                                each.heardAgo().isPresent() || each.replica().equals(status.self()))
                        .count());
        put.accept(
                "keys",
                view.objects().buckets().stream()
                        .filter(Slots::divide)
                        .mapToLong(bucket -> view.bucket(bucket).count())
                        .sum());
        put.accept("memory_used", status.memory().used());
        put.accept("memory_max", status.memory().max());
        return fields;
    }

    public String identity() {
        return fields.getOrDefault(PREFIX + "identity", "no shard");
    }

    String node() {
        return fields.getOrDefault(PREFIX + "node", "");
    }

    /// Only an origin, because the console makes a link of it.
    Optional<String> console() {
        return Optional.ofNullable(fields.get(CONSOLE))
                .filter(origin -> origin.matches("https?://[\\w.:\\[\\]-]+"));
    }

    public long number(String name) {
        return Bytes.of(fields.getOrDefault(PREFIX + name, "")).integer().orElse(0);
    }
}
