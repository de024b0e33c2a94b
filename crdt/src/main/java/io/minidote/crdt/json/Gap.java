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

    /// Up to this depth an insert looks for no shorter key.
    static final int SHALLOW = 3;

    /// Chosen slots lie between this number and its negative. The rest is room for [KeyMapping]s.
    private static final long WIDEST = OrderKey.MOST / 2;

    /// The free slots that an insert leaves beside its neighbour, if the place is not crowded.
    private static final long SPACING = 16;

    static Gap of(OrderKey key) {
        return new Gap(key.parent, key.side, key.slot, Long.signum(key.counter));
    }

    int depth() {
        return parent == null ? 0 : parent.depth + 1;
    }

    /// The depth from which a place among so many elements is _crowded_. Inserts at random places
    /// stay below it. Repeated inserts between the newest elements reach it.
    private static int crowded(int count) {
        return SHALLOW + 1 + Integer.SIZE - Integer.numberOfLeadingZeros(count);
    }

    /// Whether it is worth a [KeyMapping], which may rewrite the keys of all elements.
    boolean isLong(int count) {
        return depth() >= crowded(count) + (int) Math.sqrt(count) / 8;
    }

    OrderKey key(Dot dot, int offset) {
        return new OrderKey(parent, side, slot, dot.replica(), sign * dot.counter(), offset);
    }

    /// A gap between two neighbours in an array of `count` elements. At a crowded place each insert
    /// halves the free slots, so a step lasts for about 60 inserts. Concurrent ones may interleave
    /// there.
    static Gap between(
            @Nullable OrderKey left, @Nullable OrderKey right, ReplicaId self, int count) {
        var near = near(left, right, self);
        if (near.depth() <= SHALLOW) {
            return near; // nearly always
        }
        var free = shallowest(left, right, crowded(count));
        return free.depth() < near.depth() || near.depth() >= crowded(count) ? free : near;
    }

    /// An unused slot with the fewest steps. It takes back the room of removed elements.
    private static Gap shallowest(@Nullable OrderKey left, @Nullable OrderKey right, int crowded) {
        var lefts = left == null ? List.<OrderKey>of() : left.chain();
        var rights = right == null ? List.<OrderKey>of() : right.chain();
        var fork = left == null || right == null ? 0 : left.sharedSteps(right);
        var common = fork == 0 ? null : lefts.get(fork - 1);
        var gap = free(common, step(lefts, fork), step(rights, fork), crowded);
        // It ends at the latest below the last step of a neighbour, where all slots are free.
        for (var depth = fork + 1; gap == null; depth++) {
            if (depth <= lefts.size()) {
                gap = free(lefts.get(depth - 1), step(lefts, depth), null, crowded);
            }
            if (gap == null && depth <= rights.size()) {
                gap = free(rights.get(depth - 1), null, step(rights, depth), crowded);
            }
        }
        return gap;
    }

    /// A key lies between the two sides of its children, as a literal key does at the top.
    private static @Nullable OrderKey step(List<OrderKey> chain, int depth) {
        return chain.isEmpty() ? null : depth < chain.size() ? chain.get(depth) : OrderKey.FIRST;
    }

    /// A slot between two steps below a parent; null if there is none. A null step is no bound.
    private static @Nullable Gap free(
            @Nullable OrderKey parent,
            @Nullable OrderKey after,
            @Nullable OrderKey before,
            int crowded) {
        for (var side = 1; side >= -1; side -= 2) {
            var low = after == null ? -WIDEST : bound(after, side);
            var high = before == null ? WIDEST : bound(before, side);
            if (high - low > 1) {
                var isCrowded = parent != null && parent.depth + 1 >= crowded;
                var margin = Math.min((high - low) / 2, isCrowded ? WIDEST : SPACING);
                return new Gap(parent, side, Math.clamp(0, low + margin, high - margin), 1);
            }
        }
        return null;
    }

    private static long bound(OrderKey step, int side) {
        return step.side == side
                ? Math.clamp(step.slot, -WIDEST, WIDEST)
                : step.side < side ? -WIDEST : WIDEST;
    }

    /// An insert stays beside the newest neighbour from its own replica, so the inserts of
    /// different replicas at one place don't interleave.
    private static Gap near(@Nullable OrderKey left, @Nullable OrderKey right, ReplicaId self) {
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
        var fork = left == null || right == null ? 0 : left.sharedSteps(right);
        addNextSlots(left, fork, 1, choices);
        addNextSlots(right, fork, -1, choices);
        if (left != null) {
            choices.add(beside(left, 1, right));
        } else if (right != null) {
            choices.add(beside(right, -1, null));
        }
        choices.sort(Comparator.comparingInt(Gap::depth));
        return choices;
    }

    private static void addNextSlots(
            @Nullable OrderKey neighbour, int fork, int sign, List<Gap> choices) {
        for (var key : neighbour == null ? List.<OrderKey>of() : neighbour.chain()) {
            if (!key.isLiteral() && key.depth >= fork) {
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
