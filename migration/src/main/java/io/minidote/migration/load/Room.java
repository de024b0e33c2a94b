package io.minidote.migration.load;

import io.minidote.client.InfoFields;
import io.minidote.client.RespConnection;
import io.minidote.state.MemoryLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// The bytes of data that a node can hold. A figure is [#UNKNOWN] if the node does not report it.
///
/// @param node its name in messages
/// @param memory `memory.max`
/// @param reserve the `memory.reserve` of the node that takes the data, or 0 if a load can't use it
/// @param disk the largest snapshot that fits on its disk
public record Room(String node, String replica, long memory, long reserve, long disk) {

    public static final long UNKNOWN = Long.MAX_VALUE;

    /// Members report their limits every two seconds.
    private static final Duration PATIENCE = Duration.ofSeconds(6);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

    /// The node that has answered `INFO`.
    public static Room of(String node, InfoFields info) {
        return new Room(
                node,
                info.text("replica"),
                info.number("maxmemory", UNKNOWN),
                reserve(info),
                info.number("snapshot_max_bytes", UNKNOWN));
    }

    private static long reserve(InfoFields info) {
        return info.is("maxmemory_policy", "noeviction") ? info.number("memory_reserve", 0) : 0;
    }

    /// Whether a restore or an import may fill this much memory.
    boolean holds(long bytes) {
        return bytes <= memory || bytes - memory <= MemoryLimit.loadMargin(memory, reserve);
    }

    /// The other members that a node can reach. Waits a short time for their reports.
    public static List<Room> ofMembers(RespConnection node)
            throws IOException, InterruptedException {
        var until = System.nanoTime() + PATIENCE.toNanos();
        var members = reachable(node);
        while (members.stream().anyMatch(member -> member.memory == UNKNOWN)
                && System.nanoTime() < until) {
            Thread.sleep(LOOK_AGAIN);
            members = reachable(node);
        }
        return members;
    }

    private static List<Room> reachable(RespConnection node) throws IOException {
        var reserve = reserve(InfoFields.ask(node, "memory"));
        return InfoFields.ask(node, "replication").members().stream()
                .filter(member -> member.is("connected", "true") && !member.is("cut_off", "true"))
                .filter(member -> member.is("state", "member") || member.is("state", "joining"))
                .map(member ->
                        new Room(
                                member.text("name"),
                                member.text("replica"),
                                member.number("memory_max_bytes", UNKNOWN),
                                reserve,
                                member.number("snapshot_max_bytes", UNKNOWN)))
                .toList();
    }
}
