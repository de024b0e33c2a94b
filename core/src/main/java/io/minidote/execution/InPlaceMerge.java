package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.SharedBytes;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ChunkResult;
import io.minidote.codec.FrameCodec;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.membership.RunHistory;
import io.minidote.membership.RunRecords;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Input;
import io.minidote.replica.MergePlan;
import io.minidote.state.Location;
import io.minidote.state.LostWrites;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedState;
import io.minidote.state.Slot;
import io.minidote.state.View;
import io.minidote.store.Layout;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The merge with the state of another replica, if the memory has no room for both. The replica has
/// ended and dropped its data, and the result is built from files.
///
/// A _replay_ loads the donor's state, and applies the frames of the own log that it lacks, as the
/// donor would. It holds no key twice. It fails if these frames are pruned, or if they add much
/// data before they remove it.
///
/// A _merge by keys_ reads the donor's state and an own snapshot side by side. It holds the result
/// so far, and both versions of one key, which share their equal leaves. Only it finds the
/// [fragments][io.minidote.eviction.Fragments] of a cache.
public final class InPlaceMerge {

    /// The room is checked, and old versions are dropped, after this many bytes of frames.
    private static final int FRAME_BYTES = 32 << 10;

    /// The files of the node. Failures of the disk are unchecked.
    public interface Source {
        /// The chunks of the donor's state, from the beginning; the supplier returns empty after
        /// the last.
        Supplier<Optional<Bytes>> theirs();

        /// The same for the replica's state at its end.
        Supplier<Optional<Bytes>> mine();

        /// Frames of an origin from a counter on, about `bytes` of them; none if they are pruned.
        List<Frame> frames(ReplicaId origin, long from, int bytes);

        /// The objects of a failed attempt have become garbage.
        void dropped();
    }

    /// @param input for the first step of the replica that continues with the state
    public record Result(SavedState state, Input.MergedInPlace input, boolean isReplayed) {}

    private final MergePlan plan;
    private final Source source;
    private final Layout layout;
    private final LongPredicate fits;

    /// The clock of the replay.
    private VectorClock delivered = VectorClock.EMPTY;

    /// Whether a replay has ended at its highest weight, before it lacked memory.
    private boolean isCutShort;

    /// @param fits whether the process has room for this many more bytes
    public InPlaceMerge(MergePlan plan, Source source, Layout layout, LongPredicate fits) {
        this.plan = plan;
        this.source = source;
        this.layout = layout;
        this.fits = fits;
    }

    /// @throws MergeRefused if neither way succeeds
    public Result run() {
        if (plan.needsOnlyTheirs()) {
            return replay();
        }
        if (!hasFrames()) {
            return byKeys();
        }
        if (plan.fragments() != null) {
            return either(this::byKeys, this::replay);
        }
        // Collections take long in a nearly full heap, so a replay fills it only as the last way.
        return either(
                () -> replay(plan.mostWeight()),
                () -> isCutShort ? either(this::byKeys, this::replay) : byKeys());
    }

    private Result either(Supplier<Result> first, Supplier<Result> second) {
        try {
            return first.get();
        } catch (MergeRefused refused) {
            if (refused.kind() == MergeRefused.Kind.WEIGHT) {
                throw refused;
            }
        }
        source.dropped();
        return second.get();
    }

    /// The origins of which the donor lacks updates.
    private List<ReplicaId> origins() {
        return plan.mine().replicas().stream()
                .filter(origin -> plan.mine().get(origin) > plan.theirs().get(origin))
                .toList();
    }

    /// Filtered frames build on other clocks than the donor's state has.
    private boolean hasFrames() {
        return origins().stream()
                .map(origin -> source.frames(origin, plan.theirs().get(origin) + 1, 1))
                .noneMatch(frames -> frames.isEmpty() || FrameCodec.isFiltered(frames.getFirst()));
    }

    /// @return whether there was another chunk
    private boolean read(Supplier<Optional<Bytes>> chunks, SavedCodec.Reader reader) {
        var chunk = chunks.get();
        if (chunk.isEmpty()) {
            if (!reader.mayEnd()) {
                throw new MergeRefused(MergeRefused.Kind.INPUT, "its file ends within an object");
            }
            return false;
        }
        MergeRefused.requireRoom(fits, chunk.get().length());
        return switch (reader.acceptWithin(chunk.get(), fits)) {
            case ChunkResult.Accepted _ -> true;
            case ChunkResult.NoRoom _ -> throw MergeRefused.ofRoom();
            case ChunkResult.Malformed(var why) -> throw malformed(why);
        };
    }

    private static MergeRefused malformed(String why) {
        return new MergeRefused(MergeRefused.Kind.INPUT, "its data is malformed: " + why);
    }

    private static <T> T value(Decoded<T> decoded) {
        if (decoded instanceof Decoded.Value<T>(var value)) {
            return value;
        }
        throw malformed(decoded.toString());
    }

    private void checkWeight(long weight) {
        if (weight > plan.mostWeight()) {
            throw MergeRefused.ofWeight(plan.settings().memory());
        }
    }

    /// Refuses a state that has other events than this replica under the same dots.
    ///
    /// @param slots gives the donor's keys in the bucket of the runs
    private void checkRuns(Function<Bytes, Slot> slots) {
        plan.runs()
                .forEach((last, mark) -> {
                    var slot = slots.apply(RunHistory.key(last.replica()).key());
                    var runs =
                            RunRecords.runs(
                                    slot.get(AddWinsSet.TYPE),
                                    slot.get(LastWriterWinsRegister.TYPE));
                    if (RunHistory.differ(mark, runs.markAt(last.counter()))) {
                        throw new MergeRefused(
                                MergeRefused.Kind.INPUT,
                                "it has another history of " + last.replica());
                    }
                });
    }

    // --- the replay

    private SavedState loadTheirs() {
        var reader = new SavedCodec.Reader(layout);
        for (var chunks = source.theirs(); read(chunks, reader); ) {
            if (plan.needsOnlyTheirs()) {
                checkWeight(reader.weight());
            }
        }
        return reader.finish();
    }

    private Result replay() {
        return replay(Long.MAX_VALUE);
    }

    /// @param peak the weight beyond which the frames may not make the data grow on the way
    private Result replay(long peak) {
        var theirs = loadTheirs();
        checkRuns(key -> theirs.view().objects().slot(Upgrade.BUCKET, key));
        delivered = plan.theirs();
        var lost = plan.lost().copy(() -> delivered);
        var objects =
                delivered.covers(plan.mine())
                        ? theirs.view().objects()
                        : replayOn(theirs, lost, peak);
        return new Result(
                saved(objects, theirs.view().answers()),
                new Input.MergedInPlace(plan.donor(), plan.isRunAnnounced(), lost, List.of()),
                true);
    }

    private Objects replayOn(SavedState theirs, LostWrites lost, long peak) {
        var state =
                new WorkingState(
                        theirs.view(),
                        plan.settings().dedup(),
                        plan.settings().release(),
                        Optional.of(lost));
        var loaded = theirs.view().objects();
        var streams =
                origins().stream()
                        .map(origin ->
                                new Frames(origin, theirs.heads().getOrDefault(origin, Head.START)))
                        .toList();
        var most = Math.max(peak, state.weight());
        var unchecked = 0L;
        while (!delivered.covers(plan.mine())) {
            var before = delivered;
            for (var stream : streams) {
                unchecked += stream.applySome(state);
            }
            if (delivered.equals(before)) {
                throw new MergeRefused(
                        MergeRefused.Kind.INPUT, "the log here does not continue it");
            }
            if (unchecked >= FRAME_BYTES) {
                if (state.weight() > most && !delivered.covers(plan.mine())) {
                    isCutShort = true;
                    throw new MergeRefused(MergeRefused.Kind.ROOM, "the log here adds too much");
                }
                if (state.objects() != loaded && loaded != Objects.NONE) {
                    loaded.takeBack("the log has newer data");
                }
                state.objects().tables().dropOldVersions();
                MergeRefused.requireRoom(fits, unchecked);
                unchecked = 0;
            }
        }
        return state.builder().handOver();
    }

    /// The frames of one origin that the replay has yet to apply.
    private final class Frames {
        private final ReplicaId origin;
        private final Deque<Frame> read = new ArrayDeque<>();
        private Head head;

        Frames(ReplicaId origin, Head head) {
            this.origin = origin;
            this.head = head;
        }

        /// Applies frames until one depends on another origin's, and returns their length.
        long applySome(WorkingState state) {
            if (read.isEmpty() && head.counter() < plan.mine().get(origin)) {
                read.addAll(source.frames(origin, head.counter() + 1, FRAME_BYTES));
            }
            var length = 0L;
            while (!read.isEmpty()) {
                var tagged = value(FrameCodec.read(read.element(), head));
                if (!delivered.covers(tagged.after())) {
                    break;
                }
                length += read.remove().bytes().length();
                head = Head.of(tagged);
                delivered = delivered.with(tagged.last());
                state.apply(Parts.assemble(state, tagged));
            }
            return length;
        }
    }

    // --- the merge by keys

    private SavedKeys keys(Supplier<Optional<Bytes>> chunks, SharedBytes shared) {
        return new SavedKeys(reader -> read(chunks, reader), shared);
    }

    private Result byKeys() {
        var shared = new SharedBytes();
        var mine = keys(source.mine(), shared);
        var theirs = keys(source.theirs(), shared);
        var lost = plan.lost().copy(plan::mine);
        var keyMerge = new KeyMerge(Optional.of(lost), plan.theirs(), fits);
        var objects = Objects.in(layout);
        var fragments = plan.fragments();
        var announced = new HashMap<Bytes, Slot>(); // never iterated
        for (var at = first(mine, theirs); at != null; at = first(mine, theirs)) {
            var own = mine.take(at);
            var others = theirs.take(at);
            if (at.bucket().equals(Upgrade.BUCKET)) {
                announced.putAll(others);
            }
            others.keySet().forEach(key -> own.putIfAbsent(key, Slot.EMPTY));
            for (var each : own.entrySet()) {
                var location = new Location(at.bucket(), each.getKey());
                var there = others.getOrDefault(each.getKey(), Slot.EMPTY);
                var merged =
                        keyMerge.merge(location, each.getValue(), plan.mine(), there, plan.folds());
                if (fragments != null) {
                    fragments.merged(location, plan.mine(), each.getValue(), there, merged);
                }
                if (!merged.isEmpty()) {
                    objects.beginLoading(at.bucket(), 0);
                    objects.put(at.bucket(), each.getKey(), Slot.EMPTY, merged);
                }
            }
            checkWeight(objects.weight());
        }
        checkRuns(key -> announced.getOrDefault(key, Slot.EMPTY));
        keyMerge.recordLost();
        return new Result(
                saved(objects.build(), theirs.answers()),
                new Input.MergedInPlace(
                        plan.donor(),
                        plan.isRunAnnounced(),
                        lost,
                        fragments == null ? List.of() : List.copyOf(fragments.keys())),
                false);
    }

    private static SavedKeys.@Nullable Position first(SavedKeys one, SavedKeys other) {
        var here = one.next();
        var there = other.next();
        return there == null || (here != null && here.compareTo(there) < 0) ? here : there;
    }

    private SavedState saved(Objects objects, RememberedReplies theirAnswers) {
        var header = plan.header();
        var view = header.view();
        var answers = view.answers().merge(theirAnswers).atMost(plan.settings().dedup().kept());
        checkWeight(objects.weight() + answers.weight());
        var level = plan.settings().release().writes(Upgrade.of(view.membership(), objects::get));
        return new SavedState(
                header.appends(),
                new View(
                        view.clock(),
                        view.stable(),
                        view.time(),
                        objects,
                        view.membership(),
                        answers,
                        level,
                        View.NEVER),
                header.heads(),
                header.time(),
                header.chains());
    }
}
