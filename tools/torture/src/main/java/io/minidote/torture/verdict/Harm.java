package io.minidote.torture.verdict;

import io.minidote.torture.environment.Disturbance;
import io.minidote.torture.environment.Link;
import io.minidote.torture.fault.Fault;
import java.util.List;

/// The effect of one fault on a near group, by the section "One Redis" of docs/consistency.md.
enum Harm {
    /// It touches no member, and no link between members.
    NONE,

    /// The group has to survive it, unless another failure overlaps it.
    ONE_FAILURE,

    /// It partitions the group, leaves no copy, or may let a wait reach its limit.
    ENDS_PROMISE;

    static Harm of(Fault fault, List<String> members) {
        var hit = fault.nodes().stream().filter(members::contains).count();
        return switch (fault.kind()) {
            case CLOCK_JUMP, CLOCK_FAR -> NONE;
            case PARTITION, ONE_LINK, ONE_WAY, BRIDGE, RING, FLAPPING, RESET, LOSS, SLOW_LINK ->
                    of(brokenLinks(fault.disturbance(), members), members.size() >= 3 ? 1 : 0);
            case KILL, PAUSE, WIPE, SYNC_FAILS, JOIN, FORGET ->
                    of(hit, Math.min(1, members.size() - 1));
            case RESTART -> of(hit, members.size() - 1);
            case LONE_KILL, RETURN, SLOW_DISK, FULL_DISK -> of(hit, 0);
        };
    }

    private static Harm of(long broken, int survived) {
        if (broken == 0) {
            return NONE;
        }
        return broken <= survived ? ONE_FAILURE : ENDS_PROMISE;
    }

    private static long brokenLinks(Disturbance disturbance, List<String> members) {
        return members.stream()
                .flatMap(one ->
                        members.stream()
                                .filter(other -> one.compareTo(other) < 0)
                                .map(other -> new Link(one, other)))
                .filter(disturbance::affects)
                .count();
    }
}
