package io.minidote.crdt.sequence;

import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;

/// The name of one element of a `Sequence`: the dot of the insert that brought it, and its place
/// among the elements of that insert, from 0.
public record Position(ReplicaId replica, long counter, int offset)
        implements Comparable<Position>, Weighed {

    public static Position of(Dot dot, int offset) {
        return new Position(dot.replica(), dot.counter(), offset);
    }

    public Dot dot() {
        return new Dot(replica, counter);
    }

    @Override
    public int compareTo(Position other) {
        // Sequences compare names all the time. A combined comparator would take a sixth of their
        // time.
        var order = replica.compareTo(other.replica);
        if (order == 0) {
            order = Long.compare(counter, other.counter);
        }
        return order != 0 ? order : Integer.compare(offset, other.offset);
    }

    @Override
    public long weight() {
        return Weighed.object(16);
    }

    public void write(CausalWriter out) {
        out.writeReplica(replica);
        out.writeVarint(counter);
        out.writeVarint(offset);
    }

    public static Position read(CausalReader in) {
        return new Position(
                in.readReplica(),
                in.readCounter(),
                (int) in.readVarint(Integer.MAX_VALUE / 2, "a place in an insert"));
    }

    @Override
    public String toString() {
        return replica + ":" + counter + "+" + offset;
    }
}
