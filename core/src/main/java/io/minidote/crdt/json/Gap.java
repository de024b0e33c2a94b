package io.minidote.crdt.json;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The [OrderKey] of an insert before it has a dot.
///
/// @param sign 1 if later inserts of the same replica follow this one, -1 if they precede it
public record Gap(@Nullable OrderKey parent, int side, long slot, int sign) {

    OrderKey key(Dot dot, int offset) {
        return new OrderKey(parent, side, slot, dot.replica(), sign * dot.counter(), offset);
    }

    /// The shortest gap between two neighbours. An insert stays beside the newest neighbour from
    /// its own replica, so the inserts of different replicas at one place don't interleave.
    static Gap between(@Nullable OrderKey left, @Nullable OrderKey right, ReplicaId self) {
        var choices = choices(left, right, self);
        var newest = new Dot(self, Long.MAX_VALUE);
        for (var gap : choices) {
            var key = gap.key(newest, 0);
            if ((left == null || left.compareTo(key) < 0)
                    && (right == null || key.compareTo(right) < 0)) {
                return gap;
            }
        }
        return choices.getLast(); // only among keys that no correct replica makes
    }

    private static List<Gap> choices(
            @Nullable OrderKey left, @Nullable OrderKey right, ReplicaId self) {
        var leftAge = left != null && self.equals(left.replica) ? Math.abs(left.counter) : 0;
        var rightAge = right != null && self.equals(right.replica) ? Math.abs(right.counter) : 0;
        if (left != null && leftAge > 0 && leftAge >= rightAge) {
            return List.of(new Gap(left.parent, left.side, left.slot, 1), beside(left, 1, right));
        }
        if (right != null && rightAge > 0) {
            return List.of(
                    new Gap(right.parent, right.side, right.slot, -1), beside(right, -1, left));
        }
        var choices = new ArrayList<Gap>();
        if (right == null) {
            choices.add(new Gap(null, 1, 0, 1));
        } else if (left == null) {
            choices.add(new Gap(null, -1, 0, -1));
        }
        addNextSlots(left, 1, choices);
        addNextSlots(right, -1, choices);
        if (left != null) {
            choices.add(beside(left, 1, right));
        } else if (right != null) {
            choices.add(beside(right, -1, null));
        }
        choices.sort(Comparator.comparingInt(gap -> gap.parent == null ? -1 : gap.parent.depth));
        return choices;
    }

    private static void addNextSlots(@Nullable OrderKey neighbour, int sign, List<Gap> choices) {
        for (var key : neighbour == null ? List.<OrderKey>of() : neighbour.chain()) {
            if (!key.isLiteral()) {
                choices.add(new Gap(key.parent, key.side, key.slot + sign, sign));
            }
        }
    }

    /// The gap that extends `parent`, and is nearer to it than the other neighbour.
    private static Gap beside(OrderKey parent, int side, @Nullable OrderKey other) {
        var slot =
                other != null
                                && other.depth > parent.depth
                                && other.upTo(parent.depth).equals(parent)
                        ? other.upTo(parent.depth + 1).slot - side
                        : 0;
        return new Gap(parent, side, slot, side);
    }
}
