package io.minidote.cli.init;

import java.util.List;

/// One node, with its ports.
///
/// @param name of the node and of its machine
/// @param shard counts from 1; 0 without shards
/// @param balancer the port on loopback at which the machine's HAProxy offers the shard; 0 without
///   shards
/// @param site empty without one
record Member(
        String name,
        Host host,
        int peers,
        int redis,
        int http,
        int shard,
        int balancer,
        String site) {

    String shardName() {
        return "s" + shard;
    }

    /// Its settings, from the cluster's folder.
    String settings() {
        return name + (shard == 0 ? "" : "/" + shardName()) + "/minidote.toml";
    }

    /// In the order of `--nodes`.
    List<Integer> ports() {
        return List.of(peers, redis, http);
    }
}
