package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaNumbers;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The entries of a small map, set or sorted set in the bytes of its state: an immutable value.
///
/// An update decodes one entry and copies the bytes of the others. Decoding all of them takes
/// several times as long, and as objects they take several times as much memory.
final class PackedEntries implements Weighed {

    /// Maximum length of the state, also of [PackedRuns]. An update reads the bytes from the
    /// beginning, so a longer one is decoded.
    static final int MOST_BYTES = 30 << 10;

    /// The greatest length of the number of entries, which comes before them.
    private static final int COUNT_BYTES = 2;

    /// The bytes of an entry, or the place for them if it is absent.
    private record Part(Bytes key, int start, int end) {
        boolean isPresent() {
            return start < end;
        }
    }

    /// Its key is compared by identity, and is no other object. The empty key would be: there is
    /// only one.
    private static final Part NOT_SEARCHED = new Part(Bytes.of("none"), 0, 0);

    private final Bytes bytes;

    /// The part of [#bytes] that contains the entries, in ascending order of their keys.
    private final int start;

    private final int end;

    private final int size;

    /// The numbers that the bytes contain for replicas.
    private final ReplicaNumbers numbers;

    /// Skips what follows the key of an entry; false if it is not as expected.
    private final Predicate<CausalReader> skip;

    /// The entry that was searched last: an update searches its entry several times.
    private Part latest = NOT_SEARCHED;

    private PackedEntries(
            Bytes bytes,
            int start,
            int end,
            int size,
            ReplicaNumbers numbers,
            Predicate<CausalReader> skip) {
        this.bytes = bytes;
        this.start = start;
        this.end = end;
        this.size = size;
        this.numbers = numbers;
        this.skip = skip;
    }

    /// Reads the number of entries, and then each: its key, and what `skip` accepts.
    ///
    /// @return empty, without another position of `in`, if an entry is not accepted, if there are
    ///   too many, or none
    static Optional<PackedEntries> read(CausalReader in, Predicate<CausalReader> skip) {
        var begin = in.position();
        var size = in.readCount("entries");
        var start = in.position();
        var isPacked = size > 0;
        for (var i = 0; i < size && isPacked; i++) {
            in.skipBytes();
            isPacked = skip.test(in);
        }
        if (!isPacked || in.position() - begin > MOST_BYTES) {
            in.returnTo(begin);
            return Optional.empty();
        }
        return Optional.of(
                new PackedEntries(in.all(), start, in.position(), size, in.numbers(), skip));
    }

    /// Reads entries that were accepted before. They end with the input.
    static PackedEntries readRest(CausalReader in, Predicate<CausalReader> skip) {
        var size = in.readCount("entries");
        var start = in.position();
        return new PackedEntries(in.all(), start, start + in.remaining(), size, in.numbers(), skip);
    }

    private CausalReader reader(int position) {
        var in = new CausalReader(bytes, numbers);
        in.returnTo(position);
        return in;
    }

    int size() {
        return size;
    }

    private Part search(Bytes key) {
        var known = latest;
        if (known.key() == key) {
            return known;
        }
        var found = new Part(key, end, end);
        var in = reader(start);
        while (in.position() < end) {
            var from = in.position();
            var order = in.compareBytes(key);
            if (order > 0) {
                found = new Part(key, from, from);
                break;
            }
            var _ = skip.test(in);
            if (order == 0) {
                found = new Part(key, from, in.position());
                break;
            }
        }
        latest = found;
        return found;
    }

    boolean contains(Bytes key) {
        return search(key).isPresent();
    }

    /// What follows the key of an entry.
    Optional<CausalReader> find(Bytes key) {
        var part = search(key);
        if (!part.isPresent()) {
            return Optional.empty();
        }
        var in = reader(part.start());
        in.skipBytes();
        return Optional.of(in);
    }

    /// Passes the bytes from the first entry on, for [#size] entries.
    CausalReader all() {
        return reader(start);
    }

    /// Puts an entry that an update with `dot` has made.
    ///
    /// @param kind a number behind the key; none if it is 0
    /// @param rest writes what follows the dot
    /// @return empty if the entries have to be decoded
    Optional<PackedEntries> with(Bytes key, int kind, Dot dot, Consumer<CausalWriter> rest) {
        var replica = numbers.findAnywhere(dot.replica());
        if (replica == 0) {
            return Optional.empty();
        }
        var entry = new CausalWriter(64 + key.length());
        entry.writeBytes(key);
        if (kind > 0) {
            entry.writeVarint(kind);
        }
        entry.writeVarint(1);
        entry.writeVarint(replica);
        entry.writeVarint(dot.counter());
        rest.accept(entry);
        var part = search(key);
        var changed = replace(part, entry.toBytes(), part.isPresent() ? size : size + 1);
        return changed.end + COUNT_BYTES <= MOST_BYTES ? Optional.of(changed) : Optional.empty();
    }

    /// @return empty if no entry is left
    Optional<PackedEntries> without(Bytes key) {
        var part = search(key);
        if (!part.isPresent()) {
            return Optional.of(this);
        }
        return size == 1 ? Optional.empty() : Optional.of(replace(part, Bytes.EMPTY, size - 1));
    }

    private PackedEntries replace(Part part, Bytes by, int size) {
        var changed = bytes.replace(start, end, part.start(), part.end(), by);
        return new PackedEntries(changed, 0, changed.length(), size, numbers, skip);
    }

    /// Writes what [#read] reads.
    ///
    /// @param copy copies what follows a key for a writer with other numbers for replicas
    void write(CausalWriter out, Copy copy) {
        out.writeVarint(size);
        if (out.numbers().includes(numbers)) {
            out.writeRaw(bytes, start, end);
            return;
        }
        var in = all();
        for (var i = 0; i < size; i++) {
            out.writeBytes(in.readBytes());
            copy.copy(in, out);
        }
    }

    interface Copy {
        void copy(CausalReader in, CausalWriter out);
    }

    @Override
    public long weight() {
        return Weighed.object(36) + Weighed.object(12) + Weighed.array(end - start);
    }
}
