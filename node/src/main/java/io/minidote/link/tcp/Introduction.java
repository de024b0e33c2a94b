package io.minidote.link.tcp;

import io.minidote.broadcast.Role;
import io.minidote.link.PeerAddress;

/// A node's own description of itself: the first message over a connection, either way.
///
/// @param process random, another one for each run of a node: two that have one name differ in this
/// @param cluster what its data belongs to, 0 while it has none
/// @param address its name, and where others reach it
/// @param shard the identity of its shard; empty without shards
record Introduction(long process, long cluster, PeerAddress address, String shard, Role role) {

    /// Of a hub.
    Introduction(long process, long cluster, PeerAddress address, String shard) {
        this(process, cluster, address, shard, Role.HUB);
    }

    /// The upper half of `process`: `LNK4`. A peer without it is refused as too old.
    private static final long EXTENDED = 0x4C4E4B34L;

    /// The `process` of a node.
    static long extended(int random) {
        return EXTENDED << Integer.SIZE | Integer.toUnsignedLong(random);
    }

    boolean isExtended() {
        return process >>> Integer.SIZE == EXTENDED;
    }

    Introduction inShard(String identity) {
        return new Introduction(process, cluster, address, identity, role);
    }

    Introduction as(Role next) {
        return new Introduction(process, cluster, address, shard, next);
    }

    String name() {
        return address.name();
    }
}
