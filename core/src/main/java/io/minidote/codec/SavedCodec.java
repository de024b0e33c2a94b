package io.minidote.codec;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.Invariant;
import io.minidote.broadcast.Chain;
import io.minidote.broadcast.Head;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.membership.Membership;
import io.minidote.state.Bucket;
import io.minidote.state.Objects;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedObjects;
import io.minidote.state.SavedState;
import io.minidote.state.Scope;
import io.minidote.state.View;
import io.minidote.store.Layout;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Encodes a replica's saved state as chunks: one with the general data, then the answers to
/// requests, then the objects.
///
/// Each chunk can be decoded by itself, so neither side ever holds more than one.
public final class SavedCodec {

    private static final int VERSION = 4;

    /// Size at which a chunk ends.
    static final int CHUNK_BYTES = 256 << 10;

    private SavedCodec() {}

    public static Iterator<Bytes> write(SavedState saved) {
        return write(saved, CHUNK_BYTES);
    }

    /// The same without a copy of any large object: `early` receives the beginning of a long chunk
    /// piece by piece, before the iterator returns its rest.
    public static Iterator<Bytes> write(SavedState saved, Consumer<ByteBuffer> early) {
        return write(saved, CHUNK_BYTES).draining(early);
    }

    /// The end of a chunk, without large values if the writer can drain them.
    static Bytes rest(CausalWriter out) {
        if (out.length() > CausalWriter.LARGE) {
            out.drain();
        }
        return out.toBytes();
    }

    /// @param chunkBytes size at which a chunk ends
    static Chunks write(SavedState saved, int chunkBytes) {
        return new Chunks(saved, chunkBytes);
    }

    /// Whether a state with this first chunk is no [draft][DraftCodec].
    public static boolean isPlainHeader(Bytes chunk) {
        return chunk.length() > 0 && chunk.at(0) == VERSION;
    }

    static Bytes writeHeader(SavedState saved, int version) {
        var out = new CausalWriter();
        out.writeByte(version);
        out.writeVarint(saved.appends());
        out.writeTime(saved.time());
        out.writeClock(saved.view().clock());
        out.writeClock(saved.view().stable());
        writeMembership(saved.view().membership(), out);
        out.writeVarint(saved.heads().size());
        saved.heads()
                .forEach((origin, head) -> {
                    out.writeReplica(origin);
                    out.writeVarint(head.counter());
                    out.writeClock(head.after());
                    out.writeTime(head.time());
                });
        out.writeVarint(saved.view().answers().size());
        if (!saved.chains().isEmpty()) {
            ChainCodec.write(saved.chains(), out);
        }
        return out.toBytes();
    }

    private static void writeMembership(Membership membership, CausalWriter out) {
        out.writeLong(membership.cluster());
        out.writeVarint(membership.joins().size());
        membership
                .joins()
                .forEach((member, excused) -> {
                    out.writeReplica(member);
                    out.writeVarint(excused.size());
                    excused.forEach(out::writeReplica);
                });
        out.writeVarint(membership.leaving().size());
        membership
                .leaving()
                .forEach((gone, ceased) -> {
                    out.writeReplica(gone);
                    FrameCodec.writeCounters(ceased, out);
                });
        out.writeVarint(membership.retired().size());
        membership
                .retired()
                .forEach((gone, retirement) -> {
                    out.writeReplica(gone);
                    out.writeVarint(retirement.at());
                    out.writeDot(retirement.by());
                });
        FrameCodec.writeCounters(membership.reissued(), out);
        out.writeVarint(membership.ended().size());
        membership.ended().forEach(out::writeReplica);
    }

    private static Membership readMembership(CausalReader in) {
        var cluster = in.readLong();
        var joins = new TreeMap<ReplicaId, SortedSet<ReplicaId>>();
        for (var left = in.readCount("members"); left > 0; left--) {
            joins.put(
                    in.readReplica(),
                    new TreeSet<>(
                            in.readAscending("replicas", CausalReader::readReplica, each -> each)));
        }
        var leaving = new TreeMap<ReplicaId, NavigableMap<ReplicaId, Long>>();
        for (var left = in.readCount("members that leave"); left > 0; left--) {
            leaving.put(in.readReplica(), FrameCodec.readCounters(in));
        }
        var retired = new TreeMap<ReplicaId, Membership.Retirement>();
        for (var left = in.readCount("retired replicas"); left > 0; left--) {
            retired.put(
                    in.readReplica(),
                    new Membership.Retirement(FrameCodec.readEvents(in), in.readDot()));
        }
        return new Membership(
                cluster,
                joins,
                leaving,
                retired,
                FrameCodec.readCounters(in),
                new TreeSet<>(
                        in.readAscending("replicas", CausalReader::readReplica, each -> each)));
    }

    static final class Chunks implements Iterator<Bytes> {

        private final RememberedReplies answers;
        private final Objects objects;
        private final int chunkBytes;
        private final long all;
        private final Deque<Bytes> buckets;
        private final Deque<Bytes> ready = new ArrayDeque<>();

        /// The current bucket, and the place at which it continues; 0 if it has ended.
        private Bytes bucket = Bytes.EMPTY;

        private long place;

        /// Number of written answers, and of keys in finished buckets.
        private long written;

        private final CausalWriter out;

        private Chunks(SavedState saved, int chunkBytes) {
            this.chunkBytes = chunkBytes;
            out = new CausalWriter(chunkBytes + (chunkBytes >> 2));
            answers = saved.view().answers();
            objects = saved.view().objects();
            all = answers.size() + objects.buckets().stream().mapToLong(objects::size).sum();
            buckets = new ArrayDeque<>(objects.buckets());
            ready.add(writeHeader(saved, VERSION));
        }

        Chunks draining(Consumer<ByteBuffer> into) {
            out.drainInto(into);
            return this;
        }

        /// The written part, in percent.
        int percent() {
            var here = place == 0 ? 0 : place * objects.size(bucket) / Bucket.PLACES;
            return hasNext() ? (int) Math.min(99, 100 * (written + here) / Math.max(1, all)) : 100;
        }

        @Override
        public boolean hasNext() {
            return !ready.isEmpty() || hasAnswers() || place != 0 || !buckets.isEmpty();
        }

        /// Whether answers remain to be written. They come before the objects.
        private boolean hasAnswers() {
            return written < answers.size();
        }

        @Override
        public Bytes next() {
            if (!ready.isEmpty()) {
                return ready.remove();
            }
            if (!hasNext()) {
                throw new NoSuchElementException("no chunk is left");
            }
            out.truncate(0, 0);
            var end = out.total() + chunkBytes;
            while (out.total() < end && hasNext()) {
                if (hasAnswers()) {
                    writeAnswer(answers.byTime().at((int) written), answers, out);
                    written++;
                } else {
                    writeObjects(end);
                }
            }
            return rest(out);
        }

        private void writeObjects(long end) {
            if (place == 0) {
                bucket = buckets.remove();
            }
            place = objects.send(bucket, place, new ObjectWriter(out, end));
            written += place == 0 ? objects.size(bucket) : 0;
        }
    }

    /// Writes objects until the writer has `most` bytes.
    private record ObjectWriter(CausalWriter out, long most) implements Objects.Sink {

        @Override
        public boolean isFull() {
            return out.total() >= most;
        }

        @Override
        public <S extends Crdt<S, O, E>, O, E> void accept(Key<S, O, E> key, S state) {
            FrameCodec.writeKey(key, out);
            key.type().writeState(state, out);
        }

        @Override
        public <S extends Crdt<S, O, E>, O, E> void accept(
                Key<S, O, E> key, CausalReader state, boolean isAll) {
            FrameCodec.writeKey(key, out);
            if (isAll && out.numbers().includes(state.numbers())) {
                var end = state.all().length();
                out.writeRaw(state.all(), state.position(), end);
                state.returnTo(end);
            } else {
                key.type().copyState(state, out);
            }
        }
    }

    static void writeAnswer(
            RememberedReplies.Moment moment, RememberedReplies answers, CausalWriter out) {
        out.writeBytes(moment.request());
        out.writeBytes(answers.find(moment.request()).orElseThrow().answer());
        out.writeTime(moment.time());
        out.writeDot(moment.by());
    }

    /// The objects that are already in memory, or the empty object of the type.
    @FunctionalInterface
    public interface Known {
        <S extends Crdt<S, O, E>, O, E> S get(Key<S, O, E> key);
    }

    /// Decodes a saved state, chunk by chunk.
    public static final class Reader {

        private static final String ONCE = "each object once";

        private final Known known;
        private final Scope scope;

        /// Whether answers are kept, too.
        private final boolean whole;

        private boolean first = true;

        /// Whether the objects of a [draft][DraftCodec] are being read.
        private boolean replaces;

        private long appends;
        private HybridTime time = HybridTime.ZERO;
        private VectorClock clock = VectorClock.EMPTY;
        private VectorClock stable = VectorClock.EMPTY;
        private Membership membership = Membership.NONE;
        private final TreeMap<ReplicaId, Head> heads = new TreeMap<>();
        private NavigableMap<ReplicaId, Chain> chains = new TreeMap<>();
        private long sharedWeight;
        private int answersLeft;
        private RememberedReplies answers = RememberedReplies.NONE;
        private final ObjectsBuilder objects;

        public Reader() {
            this(Layout.VALUES);
        }

        /// @param layout the layout of the objects in memory
        public Reader(Layout layout) {
            this(Objects.NONE::get, layout);
        }

        /// @param scope the keys that are kept; other objects and all answers are dropped
        public Reader(Scope scope) {
            this(Objects.NONE::get, scope, false, Objects.NONE.builder());
        }

        /// @param known its objects are used in place of equal decoded ones
        public Reader(Known known, Layout layout) {
            this(known, Scope.ALL, true, Objects.in(layout));
        }

        private Reader(Known known, Scope scope, boolean whole, ObjectsBuilder objects) {
            this.objects = objects;
            this.known = known;
            this.scope = scope;
            this.whole = whole;
        }

        /// Decodes the next chunk. The value is the number of its answers and objects.
        public Decoded<Integer> accept(Bytes chunk) {
            var reader = new CausalReader(chunk);
            if (first) {
                first = false;
                return Decoded.of(reader, this::readHeader);
            }
            if (isAtObjects()) {
                return accept(decoderOf(chunk).get());
            }
            replaces &= chunk.length() > 0;
            return Decoded.of(
                    reader,
                    in -> {
                        var count = 0;
                        while (in.remaining() > 0) {
                            if (replaces) {
                                var type = FrameCodec.readType(in);
                                replace(new Key<>(in.readBytes(), in.readBytes(), type), in);
                            } else if (answersLeft > 0) {
                                readAnswer(in);
                                answersLeft--;
                            } else {
                                readObject(in);
                            }
                            count++;
                        }
                        return count;
                    });
        }

        /// The weight of the decoded part.
        public long weight() {
            return answers.weight() + objects.weight();
        }

        /// The part of it in [Known] objects.
        public long sharedWeight() {
            return sharedWeight;
        }

        public SavedState finish() {
            Invariant.check(!first, "a saved state has at least one chunk, not none");
            var view = new View(clock, stable, time, objects.build(), membership, answers);
            return new SavedState(appends, view, heads, time, chains);
        }

        private int readHeader(CausalReader in) {
            var version = in.readByte();
            replaces = version == DraftCodec.VERSION;
            if (version != VERSION && !replaces) {
                throw in.malformed(0, "snapshot version " + VERSION, "version " + version);
            }
            appends = in.readVarint(Long.MAX_VALUE, "a number of frames");
            time = in.readTime();
            clock = in.readClock();
            stable = in.readClock();
            membership = readMembership(in);
            var origins = in.readCount("origins");
            for (var i = 0; i < origins; i++) {
                heads.put(
                        in.readReplica(),
                        new Head(in.readCounter(), in.readClock(), in.readTime()));
            }
            answersLeft = (int) in.readVarint(Integer.MAX_VALUE, "a number of answers");
            if (in.remaining() > 0) {
                chains = ChainCodec.read(in);
            }
            while (replaces && in.skip(0)) {
                continue;
            }
            return 0;
        }

        private void readAnswer(CausalReader in) {
            var start = in.position();
            var request = FrameCodec.readRequest(in);
            var answer = new RememberedReplies.Answer(in.readBytes(), in.readTime(), in.readDot());
            if (!whole) {
                return;
            }
            var more = answers.with(request, answer);
            if (more.size() == answers.size()) {
                throw in.malformed(start, "each request once", request + " once more");
            }
            answers = more;
        }

        /// Whether all further chunks contain only objects and all are kept, so that [#decoderOf]
        /// can decode them.
        public boolean isAtObjects() {
            return whole && !first && !replaces && answersLeft == 0;
        }

        /// The task that checks the objects of a chunk. This is most of the work of reading a
        /// state. Chunks are independent, so any thread can do it.
        public Supplier<Decoded<List<SavedObjects>>> decoderOf(Bytes chunk) {
            var numbers = objects.numbers();
            return () -> Decoded.of(new CausalReader(chunk), in -> readObjects(in, numbers));
        }

        /// Takes the result of the next chunk's [decoder][#decoderOf].
        public Decoded<Integer> accept(Decoded<List<SavedObjects>> chunk) {
            return switch (chunk) {
                case Decoded.Value<List<SavedObjects>>(var saved) -> accept(saved);
                case Decoded.Malformed<List<SavedObjects>>(var at, var expected, var found) ->
                        new Decoded.Malformed<>(at, expected, found);
            };
        }

        /// Adds the objects of the next chunk.
        public Decoded<Integer> accept(List<SavedObjects> chunk) {
            Invariant.check(isAtObjects(), "%s answers come first", answersLeft);
            var count = 0;
            for (var saved : chunk) {
                for (var decoded : List.of(objects.load(saved), saved.others())) {
                    for (var object : decoded) {
                        if (!put(object)) {
                            return new Decoded.Malformed<>(0, ONCE, again(object));
                        }
                    }
                }
                count += saved.size();
            }
            return new Decoded.Value<>(count);
        }

        private void readObject(CausalReader in) {
            var start = in.position();
            var type = FrameCodec.readType(in);
            var object = Objects.Entry.read(new Key<>(in.readBytes(), in.readBytes(), type), in);
            if (!put(object)) {
                throw in.malformed(start, ONCE, again(object));
            }
        }

        private <S extends Crdt<S, O, E>, O, E> void replace(Key<S, O, E> key, CausalReader in) {
            var state = key.type().readState(in);
            if (scope.needs(key)) {
                objects.beginLoading(key.bucket(), 0);
                objects.put(key, state);
            }
        }

        private static String again(Objects.Entry<?, ?, ?> object) {
            return object.key() + " once more";
        }

        /// @return whether it is new
        private <S extends Crdt<S, O, E>, O, E> boolean put(Objects.Entry<S, O, E> object) {
            var key = object.key();
            if (!scope.needs(key)) {
                return true;
            }
            objects.beginLoading(key.bucket(), 0);
            if (!objects.get(key).equals(key.type().empty())) {
                return false;
            }
            var same = known.get(key);
            var isShared = object.state().equals(same);
            sharedWeight += isShared ? same.weight() : 0;
            objects.put(key, isShared ? same : object.state());
            return true;
        }
    }

    private static List<SavedObjects> readObjects(CausalReader in, ReplicaNumbers numbers) {
        var all = new ArrayList<SavedObjects>();
        var latest = new SavedObjects(Bytes.EMPTY, numbers, 0);
        while (in.remaining() > 0) {
            var type = FrameCodec.readType(in);
            var bucketFrom = in.position();
            var bucket = in.readBytes(latest.bucket());
            if (all.isEmpty() || bucket != latest.bucket()) {
                // A large bucket fills whole chunks, and its records are a quarter longer.
                var capacity = all.isEmpty() ? Math.min(in.remaining(), CHUNK_BYTES) / 4 * 5 : 0;
                latest = new SavedObjects(bucket, numbers, capacity);
                all.add(latest);
            }
            latest.read(type, bucketFrom, in);
        }
        return all;
    }
}
