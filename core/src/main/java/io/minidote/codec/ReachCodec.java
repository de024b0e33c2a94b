package io.minidote.codec;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The messages by which a stopping replica learns the clocks of members without a link to it.
final class ReachCodec {
    private static final int LONGEST_ROUTE = 1_024;

    private ReachCodec() {}

    static List<ReplicaId> readRoute(CausalReader in) {
        var route = new ArrayList<ReplicaId>();
        for (var left = in.readVarint(LONGEST_ROUTE, "the length of a route"); left > 0; left--) {
            route.add(in.readReplica());
        }
        return route;
    }

    static void write(PeerMessage.Reach reach, CausalWriter out) {
        out.writeReplicas(reach.route());
        out.writeReplicas(reach.clocks().navigableKeySet());
        reach.clocks().values().forEach(out::writeClock);
    }

    static PeerMessage.Reach read(CausalReader in) {
        var route = readRoute(in);
        var clocks = new TreeMap<ReplicaId, VectorClock>();
        in.readReplicas().forEach(member -> clocks.put(member, in.readClock()));
        return new PeerMessage.Reach(route, clocks);
    }
}
