package io.minidote.crdt.json;

import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Orders the children of a container without tombstones.
///
/// A _literal_ key is a number: the position of a member, or the index of an element in an assigned
/// array. The key of an inserted element lies before or behind another key, or beside all literal
/// ones, and contains the dot of its insert.
public final class OrderKey implements Comparable<OrderKey>, Weighed {

    /// The greatest position, offset or rank. No correct replica reaches it.
    static final long MOST = Long.MAX_VALUE / 2;

    static final OrderKey FIRST = literal(0);

    /// The key that this one extends.
    final @Nullable OrderKey parent;

    /// The number of keys that it extends.
    final int depth;

    /// -1 before the parent, 1 behind it; 0 for a literal key.
    final byte side;

    final long slot;
    final @Nullable ReplicaId replica;

    /// That of the insert's dot; negative if later inserts of the replica come first.
    final long counter;

    /// The index among the elements of one insert, or the number of a literal key.
    final long offset;

    OrderKey(
            @Nullable OrderKey parent,
            int side,
            long slot,
            @Nullable ReplicaId replica,
            long counter,
            long offset) {
        this.parent = parent;
        depth = parent == null ? 0 : parent.depth + 1;
        this.side = (byte) side;
        this.slot = slot;
        this.replica = replica;
        this.counter = counter;
        this.offset = offset;
    }

    static OrderKey literal(long number) {
        return new OrderKey(null, 0, 0, null, 0, number);
    }

    boolean isLiteral() {
        return side == 0;
    }

    /// The dot of the insert; `owner` for a literal key.
    Dot dot(Dot owner) {
        return replica == null ? owner : new Dot(replica, Math.abs(counter));
    }

    OrderKey plus(long more) {
        return more == 0 ? this : new OrderKey(parent, side, slot, replica, counter, offset + more);
    }

    /// The same insert and offset at another place.
    OrderKey below(OrderKey parent, int side, long slot) {
        return new OrderKey(parent, side, slot, replica, counter, offset);
    }

    /// The number of keys with which both chains begin alike.
    int sharedSteps(OrderKey other) {
        var shared = Math.min(depth, other.depth) + 1;
        var theirs = other.upTo(depth);
        for (var mine = upTo(other.depth);
                mine != theirs && mine != null && theirs != null;
                mine = mine.parent) {
            shared = mine.compareLast(theirs) == 0 ? shared : mine.depth;
            theirs = theirs.parent;
        }
        return shared;
    }

    /// Whether only the dot and the offset may differ.
    boolean sharesSlot(OrderKey other) {
        return side == other.side && slot == other.slot && Objects.equals(parent, other.parent);
    }

    /// Whether only the offset may differ.
    boolean sharesInsert(OrderKey other) {
        return counter == other.counter
                && Objects.equals(replica, other.replica)
                && sharesSlot(other);
    }

    /// The key at this depth that it extends, or itself.
    OrderKey upTo(int depth) {
        var key = this;
        while (key.depth > depth && key.parent != null) {
            key = key.parent;
        }
        return key;
    }

    /// The keys that it extends, and itself.
    List<OrderKey> chain() {
        var chain = new ArrayList<OrderKey>(depth + 1);
        for (var key = this; key != null; key = key.parent) {
            chain.add(key);
        }
        return chain.reversed();
    }

    @Override
    public int compareTo(OrderKey other) {
        var order =
                depth > other.depth
                        ? upTo(other.depth + 1).side
                        : depth < other.depth ? -other.upTo(depth + 1).side : 0;
        var mine = upTo(other.depth);
        var theirs = other.upTo(depth);
        for (; mine != theirs && mine != null && theirs != null; theirs = theirs.parent) {
            var here = mine.compareLast(theirs);
            order = here == 0 ? order : here;
            mine = mine.parent;
        }
        return order;
    }

    /// Compares without the parents.
    int compareLast(OrderKey other) {
        var order = side != other.side ? side - other.side : Long.compare(slot, other.slot);
        if (order == 0 && replica != null && other.replica != null) {
            order = replica.compareTo(other.replica);
        }
        order = order != 0 ? order : Long.compare(counter, other.counter);
        return order != 0 ? order : Long.compare(offset, other.offset);
    }

    /// Writes the keys of its [#chain] from a depth on.
    static void write(@Nullable OrderKey key, int from, CausalWriter out) {
        var chain = key == null ? List.<OrderKey>of() : key.chain();
        out.writeVarint(chain.size() - from);
        for (var each : chain.subList(from, chain.size())) {
            out.writeSigned(each.side);
            if (each.replica != null) {
                out.writeSigned(each.slot);
                out.writeReplica(each.replica);
                out.writeSigned(each.counter);
            }
            out.writeVarint(each.offset);
        }
    }

    /// Reads the keys that extend `parent`, and returns the last one.
    static @Nullable OrderKey read(@Nullable OrderKey parent, CausalReader in) {
        var key = parent;
        for (var left = in.readCount("steps of a key"); left > 0; left--) {
            if (key == null && in.skip(0)) {
                key = literal(in.readVarint(MOST, "an index"));
            } else {
                key =
                        new OrderKey(
                                key,
                                readSign(in),
                                in.readSigned(),
                                in.readReplica(),
                                checkCounter(in.readSigned(), in),
                                in.readVarint(MOST, "an offset"));
            }
        }
        return key;
    }

    static OrderKey readWhole(@Nullable OrderKey parent, CausalReader in) {
        var key = read(parent, in);
        if (key == null) {
            throw in.malformed(in.position(), "a key with a step", "none");
        }
        return key;
    }

    static int readSign(CausalReader in) {
        var sign = in.readSigned();
        if (sign != 1 && sign != -1) {
            throw in.malformed(in.position(), "1 or -1", Long.toString(sign));
        }
        return (int) sign;
    }

    static long checkCounter(long counter, CausalReader in) {
        if (counter == 0 || counter > MOST || counter < -MOST) {
            throw in.malformed(in.position(), "a counter", Long.toString(counter));
        }
        return counter;
    }

    @Override
    public long weight() {
        return (depth + 1) * Weighed.object(37);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OrderKey that && depth == that.depth && compareTo(that) == 0;
    }

    @Override
    public int hashCode() {
        return Objects.hash(depth, slot, replica, counter, offset);
    }

    @Override
    public String toString() {
        var steps = new ArrayList<String>();
        for (var key : chain()) {
            steps.add(
                    key.replica == null
                            ? Long.toString(key.offset)
                            : "%s%d %s:%d+%d"
                                    .formatted(
                                            key.side < 0 ? "<" : ">",
                                            key.slot,
                                            key.replica,
                                            key.counter,
                                            key.offset));
        }
        return String.join("/", steps);
    }
}
