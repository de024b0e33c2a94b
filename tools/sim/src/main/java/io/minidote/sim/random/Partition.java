package io.minidote.sim.random;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/// Nodes in groups that hear only each other: 1|2, 2|2, 2|2|1, and so on.
public record Partition<T>(List<List<T>> groups) {

    public Partition {
        groups = List.copyOf(groups);
    }

    /// Random groups of at most two nodes.
    public static <T> Partition<T> of(List<T> nodes, Chance chance) {
        var all = new ArrayList<>(nodes);
        Collections.shuffle(all, new SplittableRandom(chance.seed()));
        var groups = new ArrayList<List<T>>();
        for (var i = 0; i < all.size(); i += 2) {
            groups.add(List.copyOf(all.subList(i, Math.min(i + 2, all.size()))));
        }
        return new Partition<>(groups);
    }

    /// Two groups. The first has half of the nodes, or one less.
    public static <T> Partition<T> inHalves(List<T> nodes, Chance chance) {
        var all = new ArrayList<>(nodes);
        Collections.shuffle(all, new SplittableRandom(chance.seed()));
        var half = all.size() / 2;
        return new Partition<>(List.of(all.subList(0, half), all.subList(half, all.size())));
    }

    /// Calls `action` with every two nodes of different groups, in both orders.
    public void forEachCut(BiConsumer<T, T> action) {
        for (var one : groups) {
            for (var other : groups) {
                if (one != other) {
                    one.forEach(a -> other.forEach(b -> action.accept(a, b)));
                }
            }
        }
    }

    /// Connects one pair of nodes of each two neighbouring groups, in both orders: enough for all
    /// nodes to receive everything through others.
    public void forEachBridge(BiConsumer<T, T> action) {
        for (var i = 1; i < groups.size(); i++) {
            var one = groups.get(i - 1).getLast();
            var other = groups.get(i).getFirst();
            action.accept(one, other);
            action.accept(other, one);
        }
    }
}
