package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Draft;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Stamp;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Upgrade;
import io.minidote.replica.ReadMark;
import io.minidote.replica.Writing;
import io.minidote.state.Bucket;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.View;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// A transaction while its intent runs. It changes nothing until it is committed.
///
/// Expired content does not exist for it. Its first change of a key at which clients see nothing,
/// because the content has expired or was removed, resets the rest. So content that it adds there
/// is new, and has no expiry until one is set. A key that it leaves empty loses its expiry.
public final class TransactionBuilder implements Writing, TransactionDraft {

    private static final String NOT_UPGRADED =
            "a deletion that wins over concurrent updates needs every member of the cluster to run"
                    + " a release that knows it: see minidote status";

    /// The newest state here.
    private final BaseState base;

    private final Predicate<List<ReadMark>> touched;

    /// The view of an interactive transaction; empty if the transaction sees the newest state.
    private final Optional<View> view;

    private final Dot first;
    private final VectorClock seen;

    /// The time that orders it among concurrent transactions.
    private final HybridTime stamped;

    /// The time of day. Content that has expired by then does not exist for the transaction.
    private final HybridTime time;

    /// The latest time that other replicas may have received. They may have removed content that
    /// has expired by then.
    private final HybridTime told;

    private final ObjectDrafts drafts;

    /// The keys at which it changes objects.
    private final Set<Location> begun = new HashSet<>(); // never iterated

    /// Whether it deletes a key by a deletion that wins over concurrent updates.
    private boolean deletes;

    private final List<Announcement> announced = new ArrayList<>();

    /// Whether it only removes expired content.
    private boolean collects;

    public TransactionBuilder(
            BaseState base,
            Predicate<List<ReadMark>> touched,
            Optional<View> view,
            Dot first,
            VectorClock seen,
            HybridTime stamped,
            HybridTime time,
            HybridTime told) {
        this.base = base;
        this.touched = touched;
        this.view = view;
        this.first = first;
        this.seen = seen;
        this.stamped = stamped;
        this.time = time;
        this.told = told;
        drafts = new ObjectDrafts(base, view, first, seen, stamped);
    }

    @Override
    @SuppressWarnings("unchecked") // an expiry is of the type of expiries
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        if (key.type() == Expiry.TYPE) {
            return (S) life(Location.of(key));
        }
        var draft = drafts.find(key);
        if (draft.isPresent()) {
            return draft.get().view().at(time);
        }
        var location = Location.of(key);
        return !begun.contains(location) && isOver(location) && Slot.expires(key.type())
                ? key.type().empty()
                : seen(key).at(time);
    }

    /// Of several lives of a key, the one that counts.
    private Expiry life(Location location) {
        var draft = drafts.find(location.expiry());
        if (draft.isEmpty() && !begun.contains(location) && isOver(location)) {
            return Expiry.EMPTY;
        }
        var lives = draft.map(Draft::view).orElseGet(() -> seen(location.expiry()));
        return lives.lives().isEmpty()
                ? lives
                : lives.beside(
                        drafts.find(location.string())
                                .map(Draft::view)
                                .orElseGet(() -> seen(location.string())));
    }

    @Override
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
        return types(new Location(bucket, key));
    }

    private List<DataType<?, ?, ?>> types(Location location) {
        var over = isOver(location);
        return drafts.with(
                location,
                view.map(seen -> seen.objects().types(location, over, time))
                        .orElseGet(() -> base.types(location, over, time)),
                Draft::view,
                time);
    }

    @Override
    public void announce(Announcement announcement) {
        announced.add(announcement);
    }

    @Override
    public List<Announcement> announced() {
        return announced;
    }

    @Override
    public int level() {
        return base.level();
    }

    @Override
    public boolean isOnlyWriter() {
        return base.membership().isOnlyWriter(first.replica());
    }

    @Override
    public boolean touched(List<ReadMark> looks) {
        return touched.test(looks)
                || looks.stream()
                        .filter(ReadMark::held)
                        .map(look -> new Location(look.bucket(), look.key()))
                        .anyMatch(
                                location -> base.types(location, isOver(location), time).isEmpty());
    }

    @Override
    public Bucket bucket(Bytes bucket) {
        var drafted =
                drafts.locations().stream()
                        .filter(location -> location.bucket().equals(bucket))
                        .map(Location::key)
                        .toList();
        var before =
                view.map(seen -> seen.bucket(bucket)).orElseGet(() -> base.bucket(bucket, time));
        return new BucketDraft(before, new LinkedHashSet<>(drafted), key -> types(bucket, key));
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> Prepared<E> update(Key<S, O, E> key, O operation) {
        if (Upgrade.isAnnouncement(key)) {
            return Prepared.refused("the bucket " + Upgrade.BUCKET + " is not for clients");
        }
        if (key.type() == Deletions.TYPE) {
            return delete(Location.of(key), key, operation);
        }
        var location = Location.of(key);
        if (operation instanceof Expiry.Operation life) {
            return live(location, key, life);
        }
        var kept = kept(location, operation);
        if (begun.contains(location)) {
            var prepared = write(location, key, operation);
            kept.ifPresent(life -> say(location, life));
            forgetIfEmpty(location);
            return prepared;
        }
        if (isOver(location) && Slot.expires(key.type())) {
            var onNothing = key.type().empty().prepare(operation, first.replica());
            if (!(onNothing instanceof Prepared.Effect<E>)) {
                return onNothing; // for example, a reset has no content to remove
            }
        }
        var before = drafts.next();
        var word = List.copyOf(drafts.drafted(location));
        clear(location);
        var prepared = write(location, key, operation);
        if (prepared instanceof Prepared.Effect<E>) {
            kept.ifPresent(life -> say(location, life));
            forgetIfEmpty(location);
        } else {
            begun.remove(location);
            drafts.restore(location, word, before);
        }
        return prepared;
    }

    /// Deletes a key by a deletion that wins over concurrent updates. Later changes by the same
    /// transaction create new content.
    private <S extends Crdt<S, O, E>, O, E> Prepared<E> delete(
            Location location, Key<S, O, E> key, O operation) {
        if (!isUpgraded()) {
            return Prepared.refused(NOT_UPGRADED);
        }
        var prepared = drafts.change(key, operation);
        if (prepared instanceof Prepared.Effect<E>) {
            begun.add(location);
            deletes = true;
            expiring(location).forEach(type -> drafts.begin(location, type));
            base.expiring(location).forEach(type -> drafts.begin(location, type));
            drafts.delete(location);
        }
        return prepared;
    }

    @Override
    public Map<Location, Long> lacking() {
        return drafts.lacking();
    }

    // --- expiry

    /// Runs an operation of a client, which does not see the expired content of an object.
    private <S extends Crdt<S, O, E>, O, E> Prepared<E> write(
            Location location, Key<S, O, E> key, O operation) {
        if (view.isEmpty() && !base.fieldsLive(location) && !isAboutLife(operation)) {
            return drafts.change(key, operation); // nearly always
        }
        var object = drafts.find(key).map(Draft::view).orElseGet(() -> seen(key));
        var visible = object.at(time);
        if (visible == object && !(object instanceof RecursiveResetMap && isUpgraded())) {
            return drafts.change(key, operation);
        }
        var outcome = visible.prepare(operation, first.replica());
        if (!(outcome instanceof Prepared.Effect<E>)) {
            return outcome;
        }
        var steps = steps(location, object, operation);
        if (steps.size() < 2) {
            return steps.isEmpty() ? Prepared.nothing() : drafts.change(key, steps.getFirst());
        }
        return drafts.changeAll(key, steps);
    }

    private static boolean isAboutLife(Object operation) {
        return operation instanceof RecursiveResetMap.Operation.Update(var change)
                && change.operation() instanceof Expiry.Operation;
    }

    @SuppressWarnings("unchecked") // a map takes the operations of maps
    private <S extends Crdt<S, O, E>, O, E> List<O> steps(
            Location location, S object, O operation) {
        return isUpgraded()
                        && object instanceof RecursiveResetMap map
                        && operation instanceof RecursiveResetMap.Operation change
                ? (List<O>)
                        map.timed(
                                change, seen(location.map()), time, stamped, told, first.replica())
                : object.at(operation, time);
    }

    /// Removes expired strings of a map.
    private void clear(Location location, List<Bytes> fields) {
        begun.add(location);
        var gone = fields.stream().<Field<?, ?, ?>>map(name -> new Field<>(name, StringValue.TYPE));
        var _ =
                drafts.change(
                        location.map(), new RecursiveResetMap.Operation.Remove(gone.toList()));
        forgetIfEmpty(location);
    }

    /// Removes only expired content, and lives that are left over.
    public void collect(List<Expired> expired) {
        collects = true;
        var fields = new LinkedHashMap<Location, List<Bytes>>();
        for (var each : expired) {
            each.field()
                    .ifPresentOrElse(
                            field ->
                                    fields.computeIfAbsent(each.location(), _ -> new ArrayList<>())
                                            .add(field),
                            () -> clear(each.location()));
        }
        fields.forEach(this::clear);
    }

    /// Removes the rest at a key at which clients see nothing. A time to live that this transaction
    /// has set remains, because it belongs to the new content.
    private void clear(Location location) {
        begun.add(location);
        var over = isOver(location);
        if (over) {
            expiring(location).stream()
                    .filter(type -> type != Expiry.TYPE)
                    .forEach(type -> reset(location, type));
        }
        if (drafts.find(location.expiry()).isEmpty()
                && (over || mayExpire(location) && types(location).isEmpty())) {
            reset(location, Expiry.TYPE);
        }
    }

    private <S extends Crdt<S, O, E>, O, E> void reset(Location location, DataType<S, O, E> type) {
        var key = new Key<>(location.bucket(), location.key(), type);
        type.reset()
                .ifPresent(reset -> {
                    var _ = drafts.change(key, reset);
                });
    }

    /// Removes the expiry of a key that this transaction has left empty.
    private void forgetIfEmpty(Location location) {
        if (isUpgraded()) {
            leaveOrFree(location);
        } else if (lives(location) && isLeftEmpty(location)) {
            reset(location, Expiry.TYPE);
        }
    }

    // --- once every member knows the times of Expiry

    /// Sets or removes the time to live of a key.
    @SuppressWarnings("unchecked") // an expiry takes the operations of expiries
    private <S extends Crdt<S, O, E>, O, E> Prepared<E> live(
            Location location, Key<S, O, E> key, Expiry.Operation life) {
        var keeps = life.equals(Expiry.Operation.KEEP);
        if (life instanceof Expiry.Operation.Reset && !lives(location)
                || keeps && (!isUpgraded() || lives(location) || said(location).isPresent())) {
            return Prepared.nothing(); // nearly always
        }
        return drafts.change(
                key, (O) (keeps ? keeping(location) : isUpgraded() ? life.timed() : life));
    }

    private void say(Location location, Expiry.Operation life) {
        var _ = drafts.change(location.expiry(), life);
    }

    /// The last change that this transaction has made to the time to live of a key.
    private Optional<Expiry.Operation> said(Location location) {
        return drafts.find(location.expiry())
                .map(Draft::effects)
                .filter(effects -> !effects.isEmpty())
                .map(effects -> effects.getLast().effect());
    }

    /// The operation that keeps a key's time to live, if an assignment needs it: an assignment
    /// alone does not change the time to live.
    private Optional<Expiry.Operation> kept(Location location, Object operation) {
        return operation instanceof StringValue.Operation.Assign
                        && mayExpire(location)
                        && isUpgraded()
                        && said(location).isEmpty()
                        && !types(location).isEmpty()
                ? Optional.of(keeping(location))
                : Optional.empty();
    }

    private Expiry.Operation keeping(Location location) {
        return seen(location.expiry()).keeping(seen(location.string()));
    }

    /// The life of a key that this transaction has left empty remains for concurrent updates. A key
    /// that it has written anew has no time to live.
    private void leaveOrFree(Location location) {
        var said = said(location);
        if (said.isEmpty() && !base.lives(location) && (view.isEmpty() || !mayExpire(location))) {
            return; // nearly always
        }
        if (isLeftEmpty(location)) {
            var left = left(location);
            if (!said.equals(Optional.of(left))
                    && (lives(location) || !(left instanceof Expiry.Operation.Reset))) {
                say(location, left);
            }
        } else if (said.filter(Expiry.TYPE::removes).isPresent() && !isAssigned(location)) {
            say(location, new Expiry.Operation.Free(Optional.empty()));
        } else if (said.isEmpty() && told.millis() > time.millis() && !assigns(location)) {
            renewLife(location);
        }
    }

    /// Whether this transaction assigns the string of a key. It then has its own life or none, also
    /// if another replica has given a life to the string before.
    private boolean assigns(Location location) {
        return drafts.find(location.string()).stream()
                .flatMap(draft -> draft.effects().stream())
                .anyMatch(placed -> placed.effect() instanceof StringValue.Effect.Assign);
    }

    /// After a clock was set back, other replicas may have removed the content of a key and its
    /// life as expired. Content that is added to the key needs the life again. If the removal has
    /// arrived since an interactive transaction began, only its view has that life.
    private void renewLife(Location location) {
        var due =
                base.lives(location)
                        ? base.get(location.expiry()).beside(base.get(location.string())).due()
                        : seen(location.expiry()).beside(seen(location.string())).due();
        if (due.isPresent()
                && due.getAsLong() > time.millis()
                && due.getAsLong() <= told.millis()) {
            say(location, new Expiry.Operation.Give(due.getAsLong(), Optional.empty()));
        }
    }

    /// Expired content leaves no life behind.
    private Expiry.Operation left(Location location) {
        var due = base.get(location.expiry()).beside(base.get(location.string())).due();
        return collects || due.isEmpty() || due.getAsLong() <= time.millis()
                ? new Expiry.Operation.Reset()
                : new Expiry.Operation.Leave(due.getAsLong());
    }

    /// An assigned string has its own life or none: see [Expiry].
    private boolean isAssigned(Location location) {
        return drafts.find(location.string())
                .map(Draft::state)
                .orElseGet(() -> base.get(location.string()))
                .isAssigned();
    }

    /// Whether a key has an expiry, set before or in this transaction.
    private boolean lives(Location location) {
        return drafts.find(location.expiry())
                .map(draft -> !draft.state().lives().isEmpty())
                .orElseGet(() -> base.lives(location));
    }

    private boolean isLeftEmpty(Location location) {
        var types = base.types(location, base.isOver(location, time), time);
        return drafts.with(location, types, Draft::state, time).isEmpty();
    }

    /// Whether the state that this transaction sees has a time to live for a key.
    private boolean mayExpire(Location location) {
        return view.map(seen -> !seen.objects().get(location.expiry()).lives().isEmpty())
                .orElseGet(() -> base.lives(location));
    }

    /// A change of the time to live has no effect at a key without content. If the key has expired,
    /// and only objects that never expire are left, the change does not bring back the others.
    private void endExpiry(Location location) {
        if (begun.contains(location)) {
            forgetIfEmpty(location);
        } else if (types(location).isEmpty() || isLeftEmpty(location)) {
            drafts.remove(location);
        } else if (isOver(location)) {
            clear(location);
        } else {
            forgetIfEmpty(location);
        }
    }

    /// Whether a key has expired for this transaction. For an interactive one its view decides. If
    /// the key has expired only since then, it still exists if other transactions have extended its
    /// life. A key that has lost its life was removed in the meantime.
    private boolean isOver(Location location) {
        return view.map(seen ->
                        seen.objects().isOver(location, seen.time())
                                || seen.objects().isOver(location, time)
                                        && (base.isOver(location, time) || !base.lives(location)))
                .orElseGet(() -> base.isOver(location, time));
    }

    private List<DataType<?, ?, ?>> expiring(Location location) {
        return view.map(seen -> seen.objects().expiring(location))
                .orElseGet(() -> base.expiring(location));
    }

    /// Adds the changes of an update of a forgotten replica.
    ///
    /// @return the reasons by the place of each effect that must not be reissued; if there are any,
    ///   the caller must not commit any part of the update
    public SortedMap<Integer, String> reissue(Tagged<Transaction> update, ReissuedDots reissued) {
        var refused = new TreeMap<Integer, String>();
        var effects = update.payload().effects();
        for (var i = 0; i < effects.size(); i++) {
            var place = i;
            reissue(effects.get(i), update, reissued).ifPresent(why -> refused.put(place, why));
        }
        return refused;
    }

    private <S extends Crdt<S, O, E>, O, E> Optional<String> reissue(
            Effect<S, O, E> effect, Tagged<Transaction> update, ReissuedDots reissued) {
        var then =
                new Stamp(
                        update.first().plus(effect.offset()),
                        update.first(),
                        update.seen(),
                        update.time());
        if (Slot.expires(effect.key().type())
                && !base.get(Location.of(effect.key()).deletions())
                        .allSeen(reissued.or(first, then::saw))) {
            return Optional.of("the key was deleted, and the deletion wins");
        }
        var again = read(effect.key()).again(effect.effect(), reissued.or(first, then::saw), time);
        return switch (again) {
            case Prepared.Refused<O>(var why) -> Optional.of(why);
            case Prepared.Nothing<O> _ -> Optional.empty();
            case Prepared.Effect<O>(var operation) ->
                    update(effect.key(), operation) instanceof Prepared.Refused<E>(var why)
                            ? Optional.of(why)
                            : Optional.empty();
        };
    }

    private <S extends Crdt<S, O, E>, O, E> S seen(Key<S, O, E> key) {
        return view.isPresent() ? view.get().objects().get(key) : base.get(key);
    }

    @Override
    public Dot next() {
        return first.plus(drafts.next());
    }

    @Override
    public HybridTime time() {
        return time;
    }

    @Override
    public HybridTime stamped() {
        return stamped;
    }

    @Override
    public VectorClock seen() {
        return seen;
    }

    /// The effects that every replica will apply, in the order of places; empty if nothing changes.
    /// Ends the transaction.
    @Override
    public List<Effect<?, ?, ?>> end() {
        List.copyOf(drafts.locations()).forEach(this::endExpiry);
        return drafts.effects();
    }

    /// The increase of the data's weight.
    @Override
    public long growth() {
        return drafts.growth();
    }

    /// Whether it only removes content.
    @Override
    public boolean removes() {
        return drafts.removes();
    }

    /// Applies the transaction here. If it has a winning deletion, the result differs from the
    /// drafts. An interactive transaction may win or lose against updates that were made since it
    /// began.
    @Override
    public void install(WorkingState state, Tagged<Transaction> tagged) {
        if (deletes || view.isPresent()) {
            state.apply(tagged);
        } else {
            drafts.install(state);
            state.remember(tagged);
        }
    }
}
