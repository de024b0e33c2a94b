package io.minidote.codec;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.Invariant;
import io.minidote.base.SharedBytes;
import io.minidote.broadcast.Chain;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Role;
import io.minidote.budget.HeapFull;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.membership.Membership;
import io.minidote.scope.EdgeScope;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedState;
import io.minidote.state.Scope;
import io.minidote.state.View;
import io.minidote.store.Layout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/// Encodes a replica's saved state as chunks: one with the general data, then the answers to
/// requests, then the objects.
///
/// Objects are saved [as they lie in memory][ImageChunks]. Stored snapshots may also have them as
/// the states of their types, each in one chunk.
public final class SavedCodec {

    private static final int OLDEST_VERSION = 4;
    private static final int IMAGE_VERSION = 6;

    /// Size at which a chunk ends.
    static final int CHUNK_BYTES = 256 << 10;

    private SavedCodec() {}

    /// The receiver of chunks.
    public interface Sink {
        /// A whole chunk, or the rest of one.
        void chunk(Bytes chunk);

        /// The next piece at the beginning of a long chunk. The sink must not keep the buffer.
        void early(ByteBuffer piece);
    }

    /// Passes all chunks to a sink, without a copy of any large object.
    public static void write(SavedState saved, Sink sink) {
        write(saved, CHUNK_BYTES, sink);
    }

    /// @param chunkBytes size at which a chunk ends
    public static void write(SavedState saved, int chunkBytes, Sink sink) {
        sink.chunk(writeHeader(saved, IMAGE_VERSION));
        writeAnswers(saved.view().answers(), chunkBytes, sink::chunk);
        var objects = saved.view().objects();
        var images = new ImageChunks(chunkBytes, sink);
        var filter = saved.filter().orElse(null);
        for (var bucket : objects.buckets()) {
            if (filter == null) {
                images.write(bucket, objects.keys(bucket));
            } else {
                images.write(bucket, objects.keys(bucket), filter);
            }
        }
        images.flush();
    }

    /// All chunks of a small state.
    public static List<Bytes> chunks(SavedState saved) {
        return collect(sink -> write(saved, sink));
    }

    /// The whole chunks that a source passes to its sink.
    public static List<Bytes> collect(Consumer<Sink> source) {
        var chunks = new ArrayList<Bytes>();
        var open = new ByteWriter();
        source.accept(
                new Sink() {
                    @Override
                    public void chunk(Bytes chunk) {
                        chunks.add(open.toBytes(open.length(), chunk));
                        open.clear();
                    }

                    @Override
                    public void early(ByteBuffer piece) {
                        open.writeRaw(piece, piece.remaining());
                    }
                });
        return chunks;
    }

    static void writeAnswers(RememberedReplies answers, int chunkBytes, Consumer<Bytes> chunks) {
        for (var next = 0; next < answers.size(); ) {
            var out = new CausalWriter();
            while (next < answers.size() && out.length() < chunkBytes) {
                writeAnswer(answers.byTime().at(next++), answers, out);
            }
            chunks.accept(out.toBytes());
        }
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
        var edges = edgesOf(saved.view().membership());
        if (!saved.chains().isEmpty() || !edges.isEmpty()) {
            ChainCodec.write(saved.chains(), out);
        }
        if (!edges.isEmpty()) {
            out.writeVarint(edges.size());
            edges.forEach((edge, role) -> {
                out.writeReplica(edge);
                out.writeText(role.site());
            });
        }
        edges.values().removeIf(role -> role.scope().isAll());
        if (!edges.isEmpty()) {
            out.writeVarint(edges.size());
            edges.forEach((edge, role) -> {
                out.writeReplica(edge);
                role.scope().write(out);
            });
        }
        return out.toBytes();
    }

    /// The roles of the edges, with those of retired ones.
    private static NavigableMap<ReplicaId, Role> edgesOf(Membership membership) {
        var edges = new TreeMap<>(membership.edges());
        membership.retired().keySet().stream()
                .filter(membership::isOrWasEdge)
                .forEach(edge -> edges.put(edge, Role.edge("")));
        return edges;
    }

    private static void writeMembership(Membership membership, CausalWriter out) {
        out.writeLong(membership.cluster());
        out.writeVarint(membership.joins().size());
        membership
                .joins()
                .forEach((member, excused) -> {
                    out.writeReplica(member);
                    out.writeReplicas(excused);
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
        out.writeReplicas(membership.ended());
    }

    private static Membership readMembership(CausalReader in) {
        var cluster = in.readLong();
        var joins = new TreeMap<ReplicaId, SortedSet<ReplicaId>>();
        for (var left = in.readCount("members"); left > 0; left--) {
            joins.put(in.readReplica(), in.readReplicas());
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
                in.readReplicas(),
                new TreeMap<>());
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

        /// Whether answers are kept, too.
        private final boolean whole;

        private boolean first = true;

        private long appends;
        private HybridTime time = HybridTime.ZERO;
        private VectorClock clock = VectorClock.EMPTY;
        private VectorClock stable = VectorClock.EMPTY;
        private Membership membership = Membership.NONE;
        private final TreeMap<ReplicaId, Head> heads = new TreeMap<>();
        private NavigableMap<ReplicaId, Chain> chains = new TreeMap<>();

        private int answersLeft;
        private RememberedReplies answers = RememberedReplies.NONE;
        private final LoadedObjects objects;
        private final ImageChunkReader images;

        public Reader() {
            this(Layout.VALUES);
        }

        /// @param layout the layout of the objects in memory
        public Reader(Layout layout) {
            this(Objects.NONE::get, layout);
        }

        /// @param scope the keys that are kept; other objects and all answers are dropped
        public Reader(Scope scope) {
            this(
                    false,
                    new LoadedObjects(
                            Objects.NONE.builder(),
                            Objects.NONE::get,
                            object -> scope.needs(object.key())));
            images.scope = scope;
        }

        /// @param known its objects are used in place of equal decoded ones
        public Reader(Known known, Layout layout) {
            this(true, new LoadedObjects(Objects.in(layout), known, _ -> true));
        }

        private Reader(boolean whole, LoadedObjects objects) {
            this.whole = whole;
            this.objects = objects;
            images = new ImageChunkReader(objects);
        }

        /// A reader that passes each object to `action` instead of keeping it. The objects of a key
        /// follow each other.
        public static Reader streaming(Consumer<Objects.Entry<?, ?, ?>> action) {
            Predicate<Objects.Entry<?, ?, ?>> passes =
                    object -> {
                        action.accept(object);
                        return false;
                    };
            return new Reader(
                    true, new LoadedObjects(Objects.NONE.builder(), Objects.NONE::get, passes));
        }

        /// Shares the leaves of large objects with another reader.
        public Reader sharing(SharedBytes shared) {
            images.share(shared);
            return this;
        }

        /// Decodes the next chunk, and asks for room while the parts of a large object become
        /// objects.
        public ChunkResult acceptWithin(Bytes chunk, LongPredicate fits) {
            images.fits = fits;
            try {
                return accept(chunk) instanceof Decoded.Malformed<Integer> malformed
                        ? new ChunkResult.Malformed(malformed.toString())
                        : new ChunkResult.Accepted();
            } catch (HeapFull _) {
                return new ChunkResult.NoRoom();
            } finally {
                images.fits = _ -> true;
            }
        }

        /// Decodes the next chunk. The value is the number of its answers and objects.
        public Decoded<Integer> accept(Bytes chunk) {
            var reader = new CausalReader(chunk);
            if (first) {
                first = false;
                return Decoded.of(reader, this::readHeader);
            }
            objects.replaces &= chunk.length() > 0;
            return Decoded.of(reader, this::readChunk);
        }

        private int readChunk(CausalReader in) {
            if (isAtObjects() && in.skip(ImageChunks.MARK)) {
                return images.read(in);
            }
            in.require(images.weight() == 0, "the rest of an image");
            var count = 0;
            for (; in.remaining() > 0; count++) {
                if (isAtObjects()) {
                    var type = FrameCodec.readType(in);
                    objects.put(
                            Objects.Entry.read(new Key<>(in.readBytes(), in.readBytes(), type), in),
                            in);
                } else {
                    readAnswer(in);
                    answersLeft--;
                }
            }
            return count;
        }

        private boolean isAtObjects() {
            return objects.replaces || answersLeft == 0;
        }

        /// Whether the state may end here, and not within an object or its answers.
        public boolean mayEnd() {
            return !first && answersLeft == 0 && images.weight() == 0;
        }

        /// The weight of the decoded part.
        public long weight() {
            return answers.weight() + objects.builder.weight() + images.weight();
        }

        public SavedState finish() {
            Invariant.check(!first, "a saved state has at least one chunk, not none");
            var view = new View(clock, stable, time, objects.builder.build(), membership, answers);
            return new SavedState(appends, view, heads, time, chains);
        }

        private int readHeader(CausalReader in) {
            var version = in.readByte();
            objects.replaces = version == DraftCodec.VERSION;
            if (version < OLDEST_VERSION || version > IMAGE_VERSION) {
                throw in.malformed(
                        0,
                        "snapshot version %d to %d".formatted(OLDEST_VERSION, IMAGE_VERSION),
                        "version " + version);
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
            if (in.remaining() > 0) {
                readEdges(in);
            }
            while (objects.replaces && in.skip(0)) {
                continue;
            }
            return 0;
        }

        private void readEdges(CausalReader in) {
            var edges =
                    new TreeMap<>(
                            in.readMap("edges", CausalReader::readReplica, FrameCodec::readEdge));
            if (in.remaining() > 0) {
                in.readMap("scopes", CausalReader::readReplica, EdgeScope::read)
                        .forEach((edge, scope) ->
                                edges.computeIfPresent(edge, (_, role) -> role.with(scope)));
            }
            edges.forEach((edge, role) -> membership = membership.withRole(edge, role));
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
    }
}
