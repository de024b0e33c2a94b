package io.minidote.crdt;

import io.minidote.base.ByteTree;
import io.minidote.base.TreeEntry;
import io.minidote.crdt.ScoredSet.Scored;
import io.minidote.crdt.entries.RankEntries;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The members of a [ScoredSet] in the order of the scores that clients see, and those of one score
/// in the order of their bytes.
public final class Ranking {

    private final ByteTree tree;

    private final ByteTree members;

    Ranking(ByteTree members, ByteTree tree) {
        this.members = members;
        this.tree = tree;
    }

    /// A number that sorts like the score. Both zeros are the same.
    static long order(double score) {
        return flip(Double.doubleToRawLongBits(score + 0.0));
    }

    private static long flip(long bits) {
        return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
    }

    private Scored scored(TreeEntry entry) {
        return new Scored(
                Double.longBitsToDouble(flip(entry.order())), RankEntries.member(members, entry));
    }

    public int size() {
        return tree.size();
    }

    /// The average length of a member with its score and metadata.
    public long memberBytes() {
        return members.bytes() / Math.max(1, members.size());
    }

    public Scored at(int rank) {
        return scored(tree.at(Objects.checkIndex(rank, size())));
    }

    /// The number of members with a lower score.
    public int countBelow(double score) {
        return tree.countUpTo(order(score) - 1);
    }

    /// The number of members with a lower or the same score.
    public int countUpTo(double score) {
        return tree.countUpTo(order(score));
    }

    /// The number of members that meet a condition. These must come before all others.
    public int count(Predicate<Scored> condition) {
        var at = tree.at(-1);
        var low = 0;
        for (var high = size(); low < high; ) {
            at.moveTo(low + high >>> 1);
            if (condition.test(scored(at))) {
                low = at.rank() + 1;
            } else {
                high = at.rank();
            }
        }
        return low;
    }

    /// The members with ranks from `from` up to `to`.
    public List<Scored> slice(int from, int to) {
        Objects.checkFromToIndex(from, to, size());
        var slice = new ArrayList<Scored>(to - from);
        for (var at = tree.at(from); at.rank() < to; at.next()) {
            slice.add(scored(at));
        }
        return slice;
    }

    Iterator<Scored> iterator() {
        return tree.iterator(this::scored);
    }

    public void forEach(Consumer<Scored> action) {
        for (var at = tree.at(0); at.hasEntry(); at.next()) {
            action.accept(scored(at));
        }
    }
}
