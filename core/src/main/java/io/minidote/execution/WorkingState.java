package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.dots.Stamp;
import io.minidote.membership.Folds;
import io.minidote.membership.Membership;
import io.minidote.membership.Release;
import io.minidote.membership.Upgrade;
import io.minidote.replica.ReadMark;
import io.minidote.replica.Response;
import io.minidote.state.Bucket;
import io.minidote.state.DedupWindow;
import io.minidote.state.ExpiryFront;
import io.minidote.state.ExpiryHold;
import io.minidote.state.Location;
import io.minidote.state.LostWrites;
import io.minidote.state.MemoryLimit;
import io.minidote.state.Move;
import io.minidote.state.Objects;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.RememberedReplies;
import io.minidote.state.Slot;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import io.minidote.store.Layout;
import io.minidote.transaction.Effect;
import io.minidote.transaction.RequestRecord;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The working state: everything that this replica has applied, persisted or not. Only the thread
/// that steps the replica uses it; clients read a [View] of it once that is on disk.
public final class WorkingState implements BaseState {

    private ObjectsBuilder objects;
    private Stabilizer stabilizer = new Stabilizer();
    private ExpiryIndex expiryIndex = new ExpiryIndex(this::builder);

    private final ReturnedKeys returnedKeys = new ReturnedKeys(this::expiryIndex);

    /// Receives each changed key while a [StateMerge] is in progress.
    private @Nullable Consumer<Location> observer;

    /// Empty if this is a replay for a read of an earlier moment.
    private Optional<LostWrites> lostWrites;

    private final NewNames newNames;
    private Membership membership;
    private RememberedReplies answers;

    /// Answers after this time come from a wrong clock. It is unknown during a replay.
    private Instant ahead = Instant.MAX;

    private final DedupWindow window;
    private final Release release;
    private long merges;

    /// Computed when it is needed; emptied when members or their announcements change.
    private Optional<Announced> announced = Optional.empty();

    /// The end of the [ExpiryHold] of an import, or 0. Negative until it is needed.
    private long importsUntil = -1;

    private record Announced(
            Upgrade upgrade, int level, StrongKeys strong, Move move, Folds folds) {}

    public WorkingState(View view, DedupWindow window, Release release) {
        this(view, window, release, Optional.empty());
    }

    public WorkingState(
            View view, DedupWindow window, Release release, Optional<LostWrites> lostWrites) {
        this.window = window;
        this.release = release;
        this.lostWrites = lostWrites;
        membership = view.membership();
        answers = view.answers();
        objects = view.objects().resume();
        newNames = new NewNames(view.clock());
        index(view.objects());
    }

    /// The start of the result of a [StateMerge]. Its indexes are empty until keys [#enter] them.
    WorkingState(WorkingState like, Objects theirs) {
        window = like.window;
        release = like.release;
        lostWrites = Optional.empty();
        membership = like.membership;
        answers = RememberedReplies.NONE;
        objects = like.objects.from(theirs);
        newNames = new NewNames(VectorClock.EMPTY);
    }

    @Override
    public Membership membership() {
        return membership;
    }

    public RememberedReplies answers() {
        return answers;
    }

    /// All objects as they are now.
    public Objects objects() {
        return objects.build();
    }

    public Layout layout() {
        return builder().layout();
    }

    /// The weight of all objects and remembered replies.
    public long weight() {
        return objects.weight() + answers.weight();
    }

    /// Memory of old versions of the objects, kept for views that are still in use.
    public long oldBytes() {
        return objects.oldBytes();
    }

    /// See [ObjectsBuilder#expect].
    public void expect(Bytes bucket, Bytes key) {
        objects.expect(bucket, key);
    }

    /// Announces the keys that a transaction changes.
    public void expect(Transaction transaction) {
        for (var effect : transaction.effects()) {
            expect(effect.key().bucket(), effect.key().key());
        }
    }

    /// See [ObjectsBuilder#fetch].
    public void fetch() {
        objects.fetch();
    }

    @Override
    public void fetch(Bytes bucket, List<Bytes> keys) {
        keys.forEach(key -> expect(bucket, key));
        fetch();
    }

    @Override
    public Slot slot(Location location) {
        return objects.slot(location.bucket(), location.key());
    }

    public <S extends Crdt<S, O, E>, O, E> S get(Key<S, O, E> key) {
        return objects.get(key);
    }

    /// The object as clients see it at a time: the empty one if it has expired.
    public <S extends Crdt<S, O, E>, O, E> S get(Key<S, O, E> key, HybridTime time) {
        return objects.get(key, time);
    }

    /// Whether clients see the same value of an object in `view` as here at a time.
    public <S extends Crdt<S, O, E>, O, E> boolean shows(
            Key<S, O, E> key, View view, HybridTime time) {
        return SameValue.of(key.type(), get(key, time), view.read(key));
    }

    @Override
    public Bucket bucket(Bytes bucket, HybridTime time) {
        if (!counted().isPaused()) { // only views continue a backlog
            count(time, ExpiryIndex.STEP);
        }
        return objects().bucket(bucket, time);
    }

    @Override
    public int level() {
        return announced().level();
    }

    /// The progress of the members' upgrade to this release.
    public Upgrade upgrade() {
        return announced().upgrade();
    }

    @Override
    public StrongKeys strong() {
        return announced().strong();
    }

    public Move move() {
        return announced().move();
    }

    /// Whether only an import may change keys at this time.
    public boolean isImporting(HybridTime now) {
        if (importsUntil < 0) {
            importsUntil = ExpiryHold.in(get(ExpiryHold.KEY)).map(ExpiryHold::until).orElse(0L);
        }
        return importsUntil > 0 && now.millis() < importsUntil;
    }

    public Folds folds() {
        return announced().folds();
    }

    /// The number of states that were merged into this one.
    public long merges() {
        return merges;
    }

    @Override
    public boolean isFilling() {
        return move().isFilling();
    }

    private Announced announced() {
        if (announced.isEmpty()) {
            var upgrade = Upgrade.of(membership, objects::get);
            announced =
                    Optional.of(
                            new Announced(
                                    upgrade,
                                    release.writes(upgrade),
                                    StrongKeys.of(get(StrongKeys.KEY)),
                                    Move.of(get(Move.KEY)),
                                    Folds.of(get(Folds.KEY))));
        }
        return announced.get();
    }

    /// See [ObjectsBuilder#forEachAt].
    public void forEachAt(Bytes bucket, int place, BiConsumer<Bytes, Slot> action) {
        objects.forEachAt(bucket, place, action);
    }

    public ReturnedKeys returnedKeys() {
        return returnedKeys;
    }

    @Override
    public boolean mayHaveReturned(ReadMark read, Slot slot) {
        return returnedKeys.mayInclude(read, slot);
    }

    public ExpiryIndex expiryIndex() {
        return expiryIndex;
    }

    public NewNames newNames() {
        return newNames;
    }

    <S extends Crdt<S, O, E>, O, E> void put(Key<S, O, E> key, S state) {
        var location = Location.of(key);
        var before = slot(location);
        put(location, before, before.with(key.type(), state));
    }

    /// Replaces the objects at a key, which are `before`. Every change of objects ends here.
    void put(Location location, Slot before, Slot after) {
        noteName(location, replace(location, before, after));
        if (observer != null) {
            observer.accept(location);
        }
        if (location.bucket().equals(Upgrade.BUCKET) && after.has(GrowOnlySet.TYPE)) {
            announced = Optional.empty();
        } else if (location.bucket().equals(ExpiryHold.KEY.bucket())) {
            importsUntil = -1;
        }
    }

    /// @return change of the number of keys: 1, 0 or -1
    int replace(Location location, Slot before, Slot after) {
        var more = objects.put(location.bucket(), location.key(), before, after);
        if (before.isIndexed() || after.isIndexed()) {
            index(location, before, after);
        }
        return more;
    }

    Stabilizer stabilizer() {
        return stabilizer;
    }

    ObjectsBuilder builder() {
        return objects;
    }

    /// @param more change of the number of keys: 1, 0 or -1
    private void noteName(Location location, int more) {
        if (more > 0 && !isAlone()) {
            newNames.appears(NewNames.name(location));
        } else if (more < 0 && !isAlone()) {
            newNames.vanishes(NewNames.name(location));
        }
    }

    /// Whether there is no other member, and no group of strong keys. One that joins later has seen
    /// all that happened before.
    public boolean isAlone() {
        return membership.joins().size() == 1 && strong().group().isEmpty();
    }

    /// Adds all keys to the empty indexes.
    void index(Objects all) {
        for (var bucket : all.buckets()) {
            all.forEachIndexed(
                    bucket,
                    (key, slot) -> index(new Location(bucket, key), slot),
                    (place, deadline) -> expiryIndex.keys().enter(bucket, place, deadline));
        }
    }

    private void index(Location location, Slot slot) {
        if (slot.isUnstable()) {
            stabilizer.enter(location, slot);
        }
        expiryIndex.enter(location, slot);
    }

    private void index(Location location, Slot before, Slot after) {
        if (before.isUnstable() || after.isUnstable()) {
            stabilizer.changed(location, before, after);
        }
        expiryIndex.changed(location, before, after);
    }

    /// Applies a delivered transaction that evicts keys. It lists no lost writes: the search for
    /// them would read each element of a large key.
    public void applyEviction(Tagged<Transaction> tagged, ChangeListener changed) {
        var listed = lostWrites;
        lostWrites = Optional.empty();
        apply(tagged, changed);
        lostWrites = listed;
    }

    /// Applies a delivered transaction.
    public void apply(Tagged<Transaction> tagged) {
        apply(tagged, ChangeListener.NONE);
    }

    public void apply(Tagged<Transaction> tagged, ChangeListener changed) {
        var origin = tagged.first().replica();
        var before = membership;
        switch (tagged.payload()) {
            case Transaction.Changes changes ->
                    apply(changes.effects(), stamps(tagged, tagged.time()), changed);
            case Transaction.Founded(var cluster) ->
                    membership = membership.founded(cluster, origin);
            case Transaction.Joined(var replica, _, var role) ->
                    membership = membership.joined(replica, origin).withRole(replica, role);
            case Transaction.Forgotten(var replica) ->
                    membership =
                            replica.equals(origin)
                                    ? membership.forgotten(replica).ended(replica)
                                    : membership.forgotten(replica);
            case Transaction.Destroyed(var replica) -> membership = membership.ended(replica);
            case Transaction.Assembled _ -> {} // Parts.assemble has found no changes in it
            case Transaction.Ceased(var upTo) -> membership = membership.ceased(origin, upTo);
            case Transaction.Retired(var replica, var at) -> {
                membership = membership.retired(replica, at, tagged.first());
                var _ = Parts.take(this, replica);
            }
            case Transaction.Reissued(var of, var upTo, var time, var effects, _) -> {
                membership = membership.reissued(of, upTo);
                apply(effects, stamps(tagged, time), changed);
            }
        }
        if (membership != before) {
            announced = Optional.empty();
        }
        remember(tagged);
    }

    /// Ends a transaction whose effects are applied. Remembers its request id and reply.
    public void remember(Tagged<Transaction> tagged) {
        newNames.endTransaction();
        tagged.payload()
                .once()
                .ifPresent(once ->
                        answers =
                                with(once, tagged.first(), tagged.time())
                                        .atMost(window.kept(), ahead));
    }

    private RememberedReplies with(RequestRecord once, Dot first, HybridTime time) {

        return answers.with(
                once.request(), new RememberedReplies.Answer(once.answer(), time, first));
    }

    /// By how many bytes the remembered replies grow with a transaction.
    public long growth(RequestRecord once, Dot first, HybridTime time) {
        return with(once, first, time).weight() - answers.weight();
    }

    private static IntFunction<Stamp> stamps(Tagged<Transaction> tagged, HybridTime time) {
        return tagged.payload().sections().stamps(tagged.first(), tagged.seen(), time);
    }

    /// Applies the effects of one transaction.
    void apply(List<Effect<?, ?, ?>> effects, IntFunction<Stamp> stamps, ChangeListener changed) {
        new EffectApplier(this, lostWrites, changed).apply(effects, stamps);
    }

    void observe(@Nullable Consumer<Location> observer) {
        this.observer = observer;
    }

    Optional<LostWrites> lostWrites() {
        return lostWrites;
    }

    /// Adds a key to the indexes, which was last counted at the time `counted`.
    void enter(Location location, Slot slot, ExpiryFront counted) {
        if (slot.isIndexed()) {
            objects.recount(location, slot, counted);
            index(location, slot);
        }
    }

    /// See [StateMerge#finish].
    OptionalLong continueWith(WorkingState result, View theirs, MemoryLimit memory) {
        var together =
                answers.merge(theirs.answers())
                        .atMost(window.kept(), ahead)
                        .within(2 * DedupWindow.bytes(memory.max()), ahead);
        var weight = result.objects.weight() + together.weight();
        if (weight > weight() && !memory.fits(weight)) {
            return OptionalLong.of(weight);
        }
        objects = result.objects;
        stabilizer = result.stabilizer;
        expiryIndex = result.expiryIndex;
        answers = together;
        merges++;
        importsUntil = -1;
        membership = membership.merge(theirs.membership());
        announced = Optional.empty();
        return OptionalLong.empty();
    }

    /// Drops the metadata that only effects concurrent with stable ones would need. If it is much,
    /// the next steps drop the rest.
    public void stabilize(VectorClock stable) {
        newNames.forget(stable);
        stabilizer.sweepAll(this, stable);
        newNames.endTransaction();
    }

    /// Drops the share of it that is due at the end of a step: see [Stabilizer].
    ///
    /// @return whether anything was dropped
    public boolean stabilize(VectorClock stable, VectorClock delivered, Instant now) {
        newNames.forget(stable);
        var hasDropped = stabilizer.step(this, stable, delivered, now);
        newNames.endTransaction();
        return hasDropped;
    }

    /// Drops a share of it in a replay, and returns whether more is due.
    public boolean stabilizeReplayed(VectorClock stable) {
        newNames.forget(stable);
        var hasMore = stabilizer.catchUp(this, stable);
        newNames.endTransaction();
        return hasMore;
    }

    /// Whether the passing of time makes more of it due.
    public boolean awaitsSweep() {
        return !stabilizer.isIdle();
    }

    /// Drops totals of counters that a reset has undone, before the reset is stable.
    ///
    /// @param origins replicas that have all seen `known`
    /// @param from the events that they had seen at the last call
    /// @return whether anything was dropped
    public boolean forgetUndone(Set<ReplicaId> origins, VectorClock from, VectorClock known) {
        var before = objects.weight();
        stabilizer.between(this, from, known).forEach(key -> forgetUndone(key, origins, known));
        newNames.endTransaction();
        return objects.weight() != before;
    }

    /// The same for the objects at one key.
    public void forgetUndone(Location key, Set<ReplicaId> origins, VectorClock known) {
        slot(key).expiring().forEach(type -> forgetUndone(key.object(type), origins, known));
        newNames.endTransaction();
    }

    private <S extends Crdt<S, O, E>, O, E> void forgetUndone(
            Key<S, O, E> key, Set<ReplicaId> origins, VectorClock known) {
        var before = get(key);
        var after = before.withoutUndone(origins, known);
        if (after != before) {
            if (before instanceof RecursiveResetMap map) {
                var rest = (RecursiveResetMap) after;
                if (rest.hiddenTraces() < map.hiddenTraces()) {
                    newNames.noteUnnamedFields(key);
                }
                newNames.noteFields(key, map.stringsAwaiting(known), false, map, rest);
            }
            put(key, after);
        }
    }

    /// The refusal of a new request id, if there is no room to remember it for the whole window.
    /// Ids from a clock that is ahead don't count, because they stay far longer.
    ///
    /// @param memory the limit of the data
    public Optional<Response.Busy> refusalOfId(HybridTime now, long memory) {
        if (answers.size() < window.count() && answers.weight() < DedupWindow.bytes(memory)) {
            return Optional.empty();
        }
        var count =
                Math.max(
                        0,
                        answers.countBefore(ahead)
                                - answers.countBefore(now.instant().minus(window.time())));
        var why =
                "the %d request ids of the last %d s %s, so a new one could not be remembered: repeat the request later, shorten dedup.window.time, or raise the limit";
        var seconds = window.time().toSeconds();
        if (count >= window.count()) {
            return Optional.of(
                    new Response.Busy(
                            "dedup.window.count",
                            why.formatted(count, seconds, "are the maximum")));
        }
        return count > 0 && answers.weight() / answers.size() * count >= DedupWindow.bytes(memory)
                ? Optional.of(
                        new Response.Busy(
                                "memory.max",
                                why.formatted(count, seconds, "take a quarter of the memory")))
                : Optional.empty();
    }

    /// Drops the replies to requests from before the window.
    ///
    /// @param ahead later times come from a wrong clock
    /// @param memory the limit of the data. Peers with more memory accept more ids than fit here
    /// @return whether there were any
    public boolean forgetAnswers(HybridTime now, Instant ahead, long memory) {
        this.ahead = ahead;
        var before = answers;
        answers =
                answers.since(now.instant().minus(window.time()))
                        .within(2 * DedupWindow.bytes(memory), ahead);
        return answers != before;
    }

    /// The expiries that the numbers of keys have reached.
    public ExpiryFront counted() {
        return objects.counted();
    }

    /// Updates the number of keys that have not expired at a time, unless that is an earlier one.
    private void count(HybridTime time, int most) {
        var from = counted();
        if (from.common() < time.millis() && (!expiryIndex.isEmpty() || from.isPaused())) {
            recount(expiryIndex.reach(from, time.millis(), most));
        }
    }

    private void recount(ExpiryFront to) {
        objects.countAt(to, action -> expiryIndex.forEachChanged(counted(), to, this, action));
    }

    /// @param stable the clock of the last [#stabilize]
    public View view(VectorClock clock, VectorClock stable, HybridTime time) {
        return view(clock, stable, time, Integer.MAX_VALUE);
    }

    /// The same if at most `most` keys have expired since the last view. The others are hidden too,
    /// but stay in the numbers of keys until a later view.
    public View view(VectorClock clock, VectorClock stable, HybridTime time, int most) {
        if (time.millis() < counted().millis()) { // the clock was corrected
            recount(ExpiryFront.at(time.millis()));
        }
        count(time, most);
        return new View(
                clock,
                stable,
                time,
                objects.build(),
                membership,
                answers,
                level(),
                expiryIndex.next(time),
                strong(),
                move(),
                returnedKeys.count());
    }
}
