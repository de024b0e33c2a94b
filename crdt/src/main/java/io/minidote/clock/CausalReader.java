package io.minidote.clock;

import io.minidote.base.ByteReader;
import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.base.LazyList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Reads what [CausalWriter] wrote.
public final class CausalReader extends ByteReader {

    /// Half of the range of 64 bits: no correct counter reaches it.
    private static final long LARGEST_COUNTER = Long.MAX_VALUE / 2;

    /// A value may lie in another that lies in another, and so on, so deep.
    public static final int DEEPEST = 32;

    private static final int LAZY_FROM = 1_024;
    private static final int SHORT_LIST = 64;

    private int depth;

    private final ReplicaNumbers replicas;

    public CausalReader(Bytes bytes) {
        this(bytes, new ReplicaNumbers());
    }

    /// @param known the numbers that the writer was given
    public CausalReader(Bytes bytes, ReplicaNumbers known) {
        this(bytes, bytes.length(), known);
    }

    /// Reads only the first `length` bytes.
    public CausalReader(Bytes bytes, int length, ReplicaNumbers known) {
        super(bytes, length);
        replicas = known;
    }

    /// The numbers of the replicas that the bytes name.
    public ReplicaNumbers numbers() {
        return replicas;
    }

    public ReplicaId readReplica() {
        var start = position();
        var number = (int) readVarint(replicas.size(), "a replica's number");
        if (number > 0) {
            return replicas.replica(number);
        }
        var name = readText();
        if (!ReplicaId.isName(name)) {
            throw malformed(start, "a replica's name", "'" + name + "'");
        }
        var replica = SharedIds.of(new ReplicaId(name, readLong()));
        if (replicas.find(replica) > 0) {
            throw malformed(start, "the number of " + replica, "its name again");
        }
        replicas.add(replica);
        return replica;
    }

    /// Reads replicas in ascending order.
    public SortedSet<ReplicaId> readReplicas() {
        return new TreeSet<>(readAscending("replicas", CausalReader::readReplica));
    }

    public Dot readDot() {
        return new Dot(readReplica(), readCounter());
    }

    /// A counter from 1.
    public long readCounter() {
        var start = position();
        var counter = readVarint(LARGEST_COUNTER, "a counter");
        if (counter == 0) {
            throw malformed(start, "a counter from 1", "0");
        }
        return counter;
    }

    public VectorClock readClock() {
        var start = position();
        var count = readCount("replicas");
        var builder = new VectorClock.Builder(Math.min(count, 64));
        ReplicaId before = null;
        for (var i = 0; i < count; i++) {
            var replica = readReplica();
            if (before != null && before.compareTo(replica) >= 0) {
                throw malformed(
                        start, "replicas in ascending order", before + " before " + replica);
            }
            builder.add(replica, readCounter());
            before = replica;
        }
        return builder.build();
    }

    /// Reads what [CausalWriter#writeClockSince] wrote, given the same `base`.
    public VectorClock readClockSince(VectorClock base) {
        var count = readCount("replicas");
        if (count == 0) {
            return base; // as nearly always
        }
        var changed = new TreeMap<ReplicaId, Long>();
        for (var left = count; left > 0; left--) {
            var start = position();
            var place = (int) readVarint(base.size(), "a replica's place");
            var replica = place == 0 ? readReplica() : base.replica(place - 1);
            var counter = base.get(replica) + readCounter();
            if (counter > LARGEST_COUNTER) {
                throw malformed(
                        start,
                        "at most %d events of %s".formatted(LARGEST_COUNTER, replica),
                        Long.toUnsignedString(counter));
            }
            if (changed.put(replica, counter) != null) {
                throw malformed(start, "each replica once", replica + " again");
            }
        }
        return base.with(changed);
    }

    /// Reads what [CausalWriter#writeClockChanges] wrote, given the same `base`.
    public VectorClock readClockChanges(VectorClock base) {
        return readClockWithin(readClockSince(base));
    }

    /// The result of reading what [CausalWriter#writeFollowing] wrote.
    public sealed interface Following {
        record Clock(VectorClock clock) implements Following {}

        /// Can't be answered: what came before `dot` is unknown here.
        record Lacks(Dot dot) implements Following {}
    }

    /// Reads what [CausalWriter#writeFollowing] wrote, given the same `base`, up to the first dot
    /// of which the past is not known.
    ///
    /// @param count how many dots there are
    public Following readFollowing(
            int count, VectorClock base, Function<Dot, Optional<VectorClock>> past) {
        var clock = base;
        var before = -1;
        for (var left = count; left > 0; left--) {
            var start = position();
            var step = readVarint(2L * clock.size() + 1, "a replica's place");
            if (step == 1 || before + step / 2 >= clock.size()) {
                throw malformed(start, "a place behind " + before, Long.toString(step));
            }
            var replica = step == 0 ? readReplica() : clock.replica(before + (int) (step / 2));
            var more = step % 2 == 0 && step > 0 ? 1 : readCounter();
            if (clock.get(replica) + more < 0) {
                throw malformed(start, "a counter", "one beyond all bounds");
            }
            var dot = new Dot(replica, clock.get(replica) + more);
            var known = past.apply(dot);
            if (known.isEmpty()) {
                return new Following.Lacks(dot);
            }
            clock = clock.join(known.get()).with(dot);
            before = clock.index(replica);
        }
        return new Following.Clock(clock);
    }

    /// Passes over what [CausalWriter#writeClockSince] wrote, where the `base` is not known any
    /// more.
    public void skipClockSince() {
        for (var left = readCount("replicas"); left > 0; left--) {
            if (readVarint(Integer.MAX_VALUE, "a replica's place") == 0) {
                readReplica();
            }
            readCounter();
        }
    }

    /// Passes over what [CausalWriter#writeClockWithin] wrote.
    public void skipClockWithin() {
        for (var left = readCount("replicas"); left > 0; left--) {
            readVarint(Integer.MAX_VALUE, "a replica's place");
            readVarint(Long.MAX_VALUE, "a number of events");
        }
    }

    /// Reads what [CausalWriter#writeClockWithin] wrote, given the same `base`.
    public VectorClock readClockWithin(VectorClock base) {
        var count = readCount("replicas");
        if (count == 0) {
            return base; // as nearly always
        }
        var changed = new TreeMap<ReplicaId, Long>();
        for (var left = count; left > 0; left--) {
            var start = position();
            if (base.isEmpty()) {
                throw malformed(start, "no replica in an empty clock", "one");
            }
            var replica = base.replica((int) readVarint(base.size() - 1, "a replica's place"));
            var less = readVarint(base.get(replica), "no more than there is of " + replica);
            if (less == 0 || changed.put(replica, base.get(replica) - less) != null) {
                throw malformed(start, "each replica once, with less", replica + " less " + less);
            }
        }
        return base.with(changed);
    }

    /// Reads a value that lies in another of its kind, as an object does in a map: bytes cannot say
    /// that it lies so deep that the stack ends.
    public <T> T nested(Supplier<T> read) {
        if (!mayNest()) {
            throw malformed(position(), "values at most " + DEEPEST + " deep in others", "more");
        }
        depth++;
        var value = read.get();
        depth--;
        return value;
    }

    /// Whether a [#nested] value may follow.
    public boolean mayNest() {
        return depth < DEEPEST;
    }

    /// A count, and as many values whose keys stand in ascending order.
    public <T, K extends Comparable<K>> List<T> readAscending(
            String what, Function<CausalReader, T> read, Function<T, K> key) {
        var count = readCount(what);
        if (count == 0) {
            return List.of(); // as most lists in a state are
        }
        if (count == 1) {
            return List.of(read.apply(this)); // and most others
        }
        var values = new ArrayList<T>(Math.min(count, 16));
        readAscending(count, what, read, key, values::add);
        return values;
    }

    /// The same for values that are their own keys.
    public <T extends Comparable<T>> List<T> readAscending(
            String what, Function<CausalReader, T> read) {
        return readAscending(what, read, value -> value);
    }

    /// The same for keys that are each followed by a value.
    public <K extends Comparable<K>, V> NavigableMap<K, V> readMap(
            String what, Function<CausalReader, K> readKey, Function<CausalReader, V> readValue) {
        var map = new TreeMap<K, V>();
        readAscending(
                        what,
                        in -> Map.entry(readKey.apply(in), readValue.apply(in)),
                        Map.Entry::getKey)
                .forEach(entry -> map.put(entry.getKey(), entry.getValue()));
        return map;
    }

    private <T, K extends Comparable<K>> void readAscending(
            int count,
            String what,
            Function<CausalReader, T> read,
            Function<T, K> key,
            Consumer<T> action) {
        K before = null;
        for (var i = 0; i < count; i++) {
            var start = position();
            var value = read.apply(this);
            var next = key.apply(value);
            if (before != null && before.compareTo(next) >= 0) {
                throw malformed(start, what + " in ascending order", before + " before " + next);
            }
            action.accept(value);
            before = next;
        }
    }

    /// The same, but many values are only checked: the result reads them again from these bytes.
    /// They take no memory, so [#checkCounts] does not learn of them and of their short lists.
    ///
    /// @param checked receives each of so many values
    public <T, K extends Comparable<K>> List<T> readLazily(
            String what, Function<CausalReader, T> read, Function<T, K> key, Consumer<T> checked) {
        var start = position();
        var count = (int) readVarint(remaining(), "a count of " + what);
        if (count < LAZY_FROM) {
            returnTo(start);
            return readAscending(what, read, key);
        }
        var known = new ReplicaNumbers();
        var _ = known.extendTo(replicas);
        var bytes = all();
        var from = position();
        var outer = uncheckedUpTo;
        uncheckedUpTo = SHORT_LIST;
        readAscending(count, what, read, key, checked);
        uncheckedUpTo = outer;
        return new Encoded<>(bytes, from, count, known, read);
    }

    private static final class Encoded<T> extends LazyList<T> {
        private final Bytes bytes;
        private final int from;
        private final int count;
        private final ReplicaNumbers known;
        private final Function<CausalReader, T> read;

        Encoded(
                Bytes bytes,
                int from,
                int count,
                ReplicaNumbers known,
                Function<CausalReader, T> read) {
            this.bytes = bytes;
            this.from = from;
            this.count = count;
            this.known = known;
            this.read = read;
        }

        @Override
        public int size() {
            return count;
        }

        @Override
        public Iterator<T> iterator() {
            var in = new CausalReader(bytes, known.fork());
            in.returnTo(from);
            var left = new int[] {count};
            return Iterators.until(() -> left[0]-- > 0 ? read.apply(in) : null);
        }
    }

    /// Dots, as [CausalWriter#writeDots] wrote them.
    public DotSet readDots() {
        return DotSet.of(readAscending("dots", CausalReader::readDot));
    }

    public HybridTime readTime() {
        return new HybridTime(readVarint(Long.MAX_VALUE, "a time"));
    }
}
