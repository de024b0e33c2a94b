package io.minidote.crdt.lanes;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// An entry of a stream. All its words are in one byte string.
///
/// @param replica the origin of the entry
/// @param counter the event of that replica which added it
/// @param heard the latest entry of each other replica that its writer had seen
/// @param packed names and values of its fields: see [#pack]
public record StreamEntry(StreamId id, ReplicaId replica, long counter, DotSet heard, Bytes packed)
        implements Comparable<StreamEntry>, Weighed {

    /// Joins words into one byte string, each after its length.
    public static Bytes pack(List<Bytes> words) {
        var room = 10L;
        for (var word : words) {
            room += word.length() + 3;
        }
        var out = new ByteWriter((int) Math.min(room, ByteWriter.LARGE));
        words.forEach(out::writeBytes);
        return out.toBytes();
    }

    /// The words that [#pack] has joined.
    public static List<Bytes> unpack(Bytes packed) {
        return readWords(new ByteReader(packed));
    }

    /// Checks that bytes from an untrusted source are such words.
    public static Decoded<Bytes> check(Bytes packed) {
        return Decoded.of(
                packed,
                in -> {
                    while (in.remaining() > 0) {
                        in.skipBytes();
                    }
                    return packed;
                });
    }

    private static List<Bytes> readWords(ByteReader in) {
        var words = new ArrayList<Bytes>();
        while (in.remaining() > 0) {
            words.add(in.readBytes());
        }
        return words;
    }

    /// The names and values of its fields, alternating.
    public List<Bytes> words() {
        return unpack(packed);
    }

    /// The same without copies.
    public List<ByteBuffer> wordViews() {
        var all = packed.asBuffer();
        var words = new ArrayList<ByteBuffer>();
        for (var in = new ByteReader(packed); in.remaining() > 0; ) {
            var from = in.position();
            var length = (int) in.readVarint();
            words.add(all.slice(in.position(), length));
            in.returnTo(from);
            in.skipBytes();
        }
        return words;
    }

    public Dot dot() {
        return new Dot(replica, counter);
    }

    /// Lower bound of the entries that a reader has read if this was the last one it got: answers
    /// are in the order of ids, and an id is greater than all ids that its writer had seen.
    public VectorClock readWithIt() {
        var read = VectorClock.upTo(dot());
        for (var dot : heard.list()) {
            read = read.with(dot);
        }
        return read;
    }

    /// Clients may have chosen the same id at two replicas.
    @Override
    public int compareTo(StreamEntry other) {
        var order = id.compareTo(other.id);
        return order != 0 ? order : replica.compareTo(other.replica);
    }

    @Override
    public long weight() {
        return Weighed.object(24) + id.weight() + heard.weight() + packed.weight();
    }

    @Override
    public String toString() {
        return id + " " + words();
    }
}
