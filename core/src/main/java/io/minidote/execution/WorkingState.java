package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.DotFun;
import io.minidote.crdt.Draft;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.PlainUpdate;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Stamp;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Membership;
import io.minidote.membership.Release;
import io.minidote.membership.Upgrade;
import io.minidote.state.Bucket;
import io.minidote.state.DedupWindow;
import io.minidote.state.Location;
import io.minidote.state.LostWrites;
import io.minidote.state.MemoryLimit;
import io.minidote.state.Objects;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.RememberedReplies;
import io.minidote.state.Slot;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import io.minidote.transaction.RequestRecord;
import io.minidote.transaction.Transaction;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// The working state: everything that this replica has applied, persisted or not. Only the thread
/// that steps the replica uses it; clients read a [View] of it once that is on disk.
public final class WorkingState implements BaseState {

    /// The number of objects fetched at a time: they stay in the processor's cache until their
    /// turn.
    private static final int TOGETHER = 64;

    private ObjectsBuilder objects;
    private final UnstableObjects unstable = new UnstableObjects();
    private final ExpiryIndex expiryIndex = new ExpiryIndex();

    /// The keys with a remembered deletion that wins over concurrent updates.
    private final Set<Location> deleted = new LinkedHashSet<>();

    /// Empty if this is a replay for a read of an earlier moment.
    private final Optional<LostWrites> lostWrites;

    private final NewNames newNames;
    private Membership membership;
    private RememberedReplies answers;
    private final DedupWindow window;
    private final Release release;

    /// Computed when it is needed; emptied when members or their announcements change.
    private Optional<Announced> announced = Optional.empty();

    private record Announced(Upgrade upgrade, int level) {}

    /// Covers every event so far while no later one can be concurrent with any of them; empty at
    /// other times. The objects that change meanwhile get no metadata that would be dropped at
    /// once.
    private VectorClock settled = VectorClock.EMPTY;

    /// One object for each replica id: states keep the ids that effects bring.
    private final Map<ReplicaId, ReplicaId> names = new HashMap<>(); // never iterated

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
    public <S extends Crdt<S, O, E>, O, E> S get(Key<S, O, E> key) {
        return objects.get(key);
    }

    /// The object as clients see it at a time: the empty one if it has expired.
    public <S extends Crdt<S, O, E>, O, E> S get(Key<S, O, E> key, HybridTime time) {
        return expiryIndex.keys().isEmpty() ? objects.get(key).at(time) : objects.get(key, time);
    }

    /// Whether clients see the same value of an object in `view` as here at a time.
    public <S extends Crdt<S, O, E>, O, E> boolean shows(
            Key<S, O, E> key, View view, HybridTime time) {
        var now = get(key, time);
        var then = view.read(key);
        return now == then || now.value().equals(then.value());
    }

    @Override
    public List<DataType<?, ?, ?>> types(Location location, boolean over, HybridTime time) {
        return objects.types(location, over, time);
    }

    @Override
    public Bucket bucket(Bytes bucket, HybridTime time) {
        count(time);
        return objects().bucket(bucket, time);
    }

    @Override
    public boolean lives(Location location) {
        return expiryIndex.keys().has(location);
    }

    @Override
    public boolean fieldsLive(Location location) {
        return expiryIndex.maps().has(location);
    }

    @Override
    public boolean isOver(Location location, HybridTime time) {
        return lives(location) && objects.isOver(location, time);
    }

    @Override
    public List<DataType<?, ?, ?>> expiring(Location location) {
        return objects.expiring(location);
    }

    @Override
    public int level() {
        return announced().level();
    }

    /// The progress of the members' upgrade to this release.
    public Upgrade upgrade() {
        return announced().upgrade();
    }

    private Announced announced() {
        if (announced.isEmpty()) {
            var upgrade = Upgrade.of(membership, objects::get);
            announced = Optional.of(new Announced(upgrade, release.writes(upgrade)));
        }
        return announced.get();
    }

    public ExpiryIndex expiryIndex() {
        return expiryIndex;
    }

    public NewNames newNames() {
        return newNames;
    }

    <S extends Crdt<S, O, E>, O, E> void put(Key<S, O, E> key, S state) {
        noteName(key, objects.put(key, state));
        index(new Objects.Entry<>(key, state));
        if (Upgrade.isAnnouncement(key)) {
            announced = Optional.empty();
        }
    }

    /// Replaces an object by the result of this replica's own transaction.
    <S extends Crdt<S, O, E>, O, E> void install(Key<S, O, E> key, Draft<S, O, E> draft) {
        draft.effects()
                .forEach(placed -> noteFields(key, placed.effect(), draft.newest(), draft.state()));
        put(key, draft.state());
    }

    /// Replaces an object by the result of one own effect.
    <S extends Crdt<S, O, E>, O, E> void install(Key<S, O, E> key, E effect, S before, S after) {
        noteFields(key, effect, before, after);
        put(key, after);
    }

    /// The state of an object after an own effect.
    <S extends Crdt<S, O, E>, O, E> S after(S before, E effect, Stamp stamp) {
        return settled.isEmpty()
                ? before.apply(effect, stamp)
                : before.applySettled(effect, stamp, settled);
    }

    /// Begins or ends a time without concurrent events.
    ///
    /// @param settled covers all events up to the end of that time; empty if it is over
    public void settle(VectorClock settled) {
        this.settled = settled;
    }

    boolean isSettled() {
        return !settled.isEmpty();
    }

    ObjectsBuilder builder() {
        return objects;
    }

    /// See [ObjectsBuilder#takesPlainString].
    public boolean takesPlainString(PlainUpdate update) {
        var key = update.key();
        return !Upgrade.isAnnouncement(key)
                && objects.takesPlainString(key.bucket(), key.key(), update.value());
    }

    /// @param more change of the number of keys: 1, 0 or -1
    void noteName(Key<?, ?, ?> key, int more) {
        if (more > 0 && !isAlone()) {
            newNames.appears(NewNames.name(Location.of(key)));
        } else if (more < 0 && !isAlone()) {
            newNames.vanishes(NewNames.name(Location.of(key)));
        }
    }

    /// Whether there is no other member. One that joins later has seen all that happened before.
    public boolean isAlone() {
        return membership.joins().size() == 1;
    }

    private void noteFields(
            Key<?, ?, ?> key, Object effect, Crdt<?, ?, ?> before, Crdt<?, ?, ?> after) {
        if (effect instanceof RecursiveResetMap.Effect change && !isAlone()) {
            newNames.noteFields(key, change, (RecursiveResetMap) before, (RecursiveResetMap) after);
        }
    }

    private void index(Objects all) {
        for (var bucket : all.buckets()) {
            all.forEachButPlain(bucket, this::index);
        }
    }

    private void index(Objects.Entry<?, ?, ?> object) {
        unstable.await(object.state().awaitsStability().first(), object.key());
        expiryIndex.changed(object.key(), object.state(), objects);
        if (object.state() instanceof Deletions deletions) {
            if (deletions.value()) {
                deleted.add(Location.of(object.key()));
            } else {
                deleted.remove(Location.of(object.key()));
            }
        }
    }

    /// Applies a delivered transaction.
    public void apply(Tagged<Transaction> tagged) {
        var origin = tagged.first().replica();
        var before = membership;
        switch (tagged.payload()) {
            case Transaction.Changes(var effects, _, _) -> apply(effects, tagged, tagged.time());
            case Transaction.Founded(var cluster) ->
                    membership = membership.founded(cluster, origin);
            case Transaction.Joined(var replica, _) ->
                    membership = membership.joined(replica, origin);
            case Transaction.Forgotten(var replica) ->
                    membership =
                            replica.equals(origin)
                                    ? membership.forgotten(replica).ended(replica)
                                    : membership.forgotten(replica);
            case Transaction.Destroyed(var replica) -> membership = membership.ended(replica);
            case Transaction.Ceased(var upTo) -> membership = membership.ceased(origin, upTo);
            case Transaction.Retired(var replica, var at) ->
                    membership = membership.retired(replica, at, tagged.first());
            case Transaction.Reissued(var of, var upTo, var time, var effects, _) -> {
                membership = membership.reissued(of, upTo);
                apply(effects, tagged, time);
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
                .ifPresent(once -> answers = with(once, tagged).atMost(window.count()));
    }

    private RememberedReplies with(RequestRecord once, Tagged<Transaction> tagged) {
        var origin = tagged.first().replica();
        var by = new Dot(names.computeIfAbsent(origin, name -> name), tagged.first().counter());
        return answers.with(
                once.request(), new RememberedReplies.Answer(once.answer(), tagged.time(), by));
    }

    /// By how many bytes the remembered replies grow with a transaction.
    public long growth(Tagged<Transaction> tagged) {
        return tagged.payload()
                .once()
                .map(once -> with(once, tagged).weight() - answers.weight())
                .orElse(0L);
    }

    private void apply(List<Effect<?, ?, ?>> effects, Tagged<Transaction> tagged, HybridTime time) {
        var origin = tagged.first().replica();
        var first = new Dot(names.computeIfAbsent(origin, name -> name), tagged.first().counter());

        for (var effect : effects) {

            apply(effect, new Stamp(first.plus(effect.offset()), first, tagged.seen(), time));
        }
    }

    private <S extends Crdt<S, O, E>, O, E> void apply(Effect<S, O, E> effect, Stamp stamp) {
        if (effect.key().type() == Deletions.TYPE) {
            empty(Location.of(effect.key()), stamp.seen(), stamp.dot().replica(), stamp.time());
        } else if (isDeleted(effect.key(), stamp)) {
            skip(effect, stamp);
            return;
        }
        var before = get(effect.key());
        var after = before.apply(effect.effect(), stamp);
        noteFields(effect.key(), effect.effect(), before, after);
        put(effect.key(), after);
        lostWrites.ifPresent(noted -> noted.applied(effect.key(), effect.effect(), before, after));
        if (effect.effect() instanceof RecursiveResetMap.Effect.Remove removal
                && before instanceof RecursiveResetMap map) {
            var deletion = new DotFun.Entry<>(stamp.dot(), stamp.time());
            removal.deletions()
                    .forEach(name -> noteDeleted(effect.key(), name, map, deletion, stamp.seen()));
        }
    }

    /// Records that a winning deletion has removed a string in a map.
    ///
    /// @param before the map with the string
    /// @param seen the events that the deletion had seen
    void noteDeleted(
            Key<?, ?, ?> key,
            Bytes field,
            RecursiveResetMap before,
            DotFun.Entry<HybridTime> deletion,
            VectorClock seen) {
        lostWrites.ifPresent(noted ->
                noted.deleted(
                        key,
                        field,
                        before.get(new Field<>(field, StringValue.TYPE)),
                        seen,
                        deletion.replica(),
                        deletion.value()));
    }

    /// Drops an effect because a concurrent deletion wins. Every replica does so, the effect's
    /// origin when the deletion arrives there.
    private <S extends Crdt<S, O, E>, O, E> void skip(Effect<S, O, E> effect, Stamp stamp) {
        var deletion = get(Location.of(effect.key()).deletions()).unseen(stamp::saw).orElseThrow();
        var written = effect.key().type().empty().apply(effect.effect(), stamp);
        lostWrites
                .filter(noted -> noted.isOwn(stamp.dot()) && written.exists())
                .ifPresent(noted ->
                        noted.deleted(
                                effect.key(),
                                Bytes.EMPTY,
                                written,
                                Optional.of(stamp.time()),
                                deletion.replica(),
                                deletion.value()));
    }

    /// Whether a deletion wins over an effect with this stamp.
    private boolean isDeleted(Key<?, ?, ?> key, Stamp stamp) {
        return !deleted.isEmpty()
                && Slot.expires(key.type())
                && !get(Location.of(key).deletions()).allSeen(stamp::saw);
    }

    /// Resets all objects at a key that can be reset.
    ///
    /// @param seen the events that the deletion, which `by` made at `time`, has seen
    void empty(Location location, VectorClock seen, ReplicaId by, HybridTime time) {
        for (var type : expiring(location)) {
            empty(new Key<>(location.bucket(), location.key(), type), seen, by, time);
        }
    }

    private <S extends Crdt<S, O, E>, O, E> void empty(
            Key<S, O, E> key, VectorClock seen, ReplicaId by, HybridTime time) {
        lostWrites.ifPresent(noted -> noted.deleted(key, get(key), seen, by, time));
        put(key, key.type().empty());
    }

    /// Merges the state of another replica, unless the data would exceed its limit.
    ///
    /// @param mine the clock of the events applied here
    /// @param theirs the objects of another replica; one that equals the object here may be the
    ///   same instance, which saves comparing it
    /// @return the weight that the data would have had, if that was too much
    public OptionalLong merge(VectorClock mine, View theirs, MemoryLimit memory) {
        var here = objects;
        var before = weight();
        here.mark();
        if (mine.isEmpty()) {
            objects = here.from(theirs.objects());
            index(theirs.objects());
        } else {
            new StateMerge(this, deleted, lostWrites, mine, theirs).run();
        }
        var together = answers.merge(theirs.answers()).atMost(window.count());
        var weight = objects.weight() + together.weight();
        if (weight > before && !memory.fits(weight)) {
            here.undo();
            objects = here;
            newNames.abandonTransaction();
            expiryIndex.clear();
            deleted.clear();
            index(objects.build());
            announced = Optional.empty();
            return OptionalLong.of(weight);
        }
        here.settle();
        newNames.endTransaction();
        answers = together;
        membership = membership.merge(theirs.membership());
        announced = Optional.empty();
        return OptionalLong.empty();
    }

    /// Drops metadata that only effects concurrent with stable ones would need.
    ///
    /// @return whether anything was dropped
    public boolean stabilize(VectorClock stable) {
        newNames.forget(stable);
        var due = unstable.due(stable);
        for (var from = 0; from < due.size(); from += TOGETHER) {
            var some = due.subList(from, Math.min(from + TOGETHER, due.size()));
            some.forEach(key -> expect(key.bucket(), key.key()));
            fetch();
            some.forEach(key -> stabilize(key, stable));
        }
        newNames.endTransaction();
        return !due.isEmpty();
    }

    /// Drops totals of counters that a reset has undone, before the reset is stable.
    ///
    /// @param origins replicas that have all seen `known`
    /// @param from the events that they had seen at the last call
    /// @return whether anything was dropped
    public boolean forgetUndone(Set<ReplicaId> origins, VectorClock from, VectorClock known) {
        var before = objects.weight();
        unstable.between(from, known).forEach(key -> forgetUndone(key, origins, known));
        newNames.endTransaction();
        return objects.weight() != before;
    }

    private <S extends Crdt<S, O, E>, O, E> void forgetUndone(
            Key<S, O, E> key, Set<ReplicaId> origins, VectorClock known) {
        var before = get(key);
        var after = before.withoutUndone(origins, known);
        if (after != before) {
            if (before instanceof RecursiveResetMap map) {
                newNames.noteFields(
                        key, map.stringsAwaiting(known), map, (RecursiveResetMap) after);
            }
            put(key, after);
        }
    }

    /// Drops the replies to requests from before the window.
    ///
    /// @return whether there were any
    public boolean forgetAnswers(HybridTime now) {
        var before = answers;
        answers = answers.since(now.instant().minus(window.time()));
        return answers != before;
    }

    private <S extends Crdt<S, O, E>, O, E> void stabilize(Key<S, O, E> key, VectorClock stable) {
        put(key, get(key).stabilize(stable));
    }

    /// Updates the number of keys that have not expired at a time.
    private void count(HybridTime time) {
        if (!expiryIndex.isEmpty() && time.compareTo(objects.counted()) > 0) {
            objects.countAt(time, expiryIndex.expiredBetween(objects.counted(), time));
        }
    }

    /// @param stable the clock of the last [#stabilize]
    public View view(VectorClock clock, VectorClock stable, HybridTime time) {
        count(time);
        return new View(
                clock,
                stable,
                time,
                objects.build(),
                membership,
                answers,
                level(),
                expiryIndex.next(time));
    }
}
