package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.crdt.dots.Stamp;
import io.minidote.membership.Seat;
import io.minidote.membership.Upgrade;
import io.minidote.replica.ReadMark;
import io.minidote.replica.Writing;
import io.minidote.state.Bucket;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A request while its intent runs: its open keys and their effects. It changes nothing until it is
/// installed.
///
/// It may continue a transaction of earlier requests. If it turns out to need its own, it repeats
/// its changes so far in a new one; they keep their dots.
public final class TransactionBuilder implements Writing {

    /// The earlier requests in the same transaction.
    public interface Sharing {

        /// Whether a change of a key has to wait for the next transaction.
        boolean isClosed(Bytes key);

        /// Commits them.
        ///
        /// @return the first stamp of the next transaction
        Stamp next();
    }

    private static final String NOT_UPGRADED =
            "a deletion that wins over concurrent updates needs every member of the cluster to run"
                    + " a release that knows it: see minidote status";

    /// A request with more changes gets its own transaction, so that it never repeats many.
    private static final int MOST_SHARED = 12;

    /// A copy of this weight is made for parts at once, so that it need not be made twice.
    private static final long LARGE_COPY = 16 << 20;

    /// An operation so far, and those before it.
    private record Step<S extends Crdt<S, O, E>, O, E>(
            Key<S, O, E> key, O operation, int count, @Nullable Step<?, ?, ?> before) {
        void repeat(Writing writing) {
            if (before != null) {
                before.repeat(writing);
            }
            var _ = writing.update(key, operation);
        }
    }

    /// The newest state here.
    private final BaseState base;

    private final Predicate<List<ReadMark>> touched;

    /// The view of an interactive transaction; null if the request sees the newest state.
    private final @Nullable View view;

    private final HybridTime time;
    private final OpenKeys keys;
    private final ExpiryRules rules;

    private @Nullable Sharing sharing;
    private @Nullable Supplier<Seat> seat;
    private @Nullable Step<?, ?, ?> steps;

    /// Whether it deletes a key by a deletion that wins over concurrent updates.
    private boolean deletes;

    /// Whether it has read a whole bucket, or changed the reserved one.
    private boolean isLast;

    /// Made at its first use.
    private @Nullable StrongWrites strongWrites;

    private boolean forbidsEviction;
    private boolean copies;
    private boolean mayHaveParts;
    private boolean hasParts;

    private List<Announcement> announced = List.of();
    private List<Effect<?, ?, ?>> effects = List.of();

    /// @param start the stamp of its first change
    /// @param time the time of day, which decides what has expired
    /// @param told the latest time that other replicas may have received
    public TransactionBuilder(
            BaseState base,
            Predicate<List<ReadMark>> touched,
            @Nullable View view,
            Stamp start,
            HybridTime time,
            HybridTime told) {
        this.base = base;
        this.touched = touched;
        this.view = view;
        this.time = time;
        keys = new OpenKeys(base, view, start);
        rules = new ExpiryRules(keys, view, base.isUpgraded(), time, told);
    }

    /// Lets the objects that it changes drop their metadata at once, because no event can be
    /// concurrent with its own.
    ///
    /// @param settled covers these events
    public void settle(VectorClock settled) {
        keys.settled = settled;
    }

    /// Makes it a part of a transaction that has earlier requests.
    ///
    /// @param place that of its first change
    public void share(Sharing earlier, int place) {
        keys.beginAt(place);
        sharing = earlier;
    }

    /// Makes it the first request of a transaction, unless it is.
    public void separate() {
        if (sharing != null) {
            rules.keepLife();
            keys.restart(sharing.next());
            sharing = null;
            if (steps != null) {
                steps.repeat(this);
            }
        }
    }

    public void allowLimits(Supplier<Seat> seat) {
        this.seat = seat;
    }

    @Override
    public @Nullable Seat seat() {
        strongWrites().noteLimit();
        return seat == null || view != null ? null : seat.get();
    }

    /// Allows it to become a transaction in [Parts].
    public void allowParts() {
        mayHaveParts = true;
    }

    /// Leaves the next dots to the parts, before its first change.
    public void beginParts() {
        separate();
        var start = keys.start();
        var first = start.first().plus(Parts.DOTS);
        var seen =
                view == null
                        ? start.seen().with(first.replica(), first.counter() - 1)
                        : start.seen();
        keys.restart(new Stamp(first, first, seen, start.time()));
        keys.mostChanges = Frame.MAX_DOTS_IN_PARTS;
        hasParts = true;
    }

    @Override
    public void copies(long weight) {
        copies = true;
        if (mayHaveParts && !hasParts) {
            keys.mostChanges = Frame.MAX_DOTS_IN_PARTS;
            if (weight > LARGE_COPY && next().equals(keys.start().dot())) {
                beginParts();
            }
        }
    }

    public boolean hasParts() {
        return hasParts;
    }

    public boolean isCopy() {
        return copies;
    }

    /// The stamp of its first change.
    public Stamp start() {
        return keys.start();
    }

    // --- reading

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        return rules.read(keys.open(key.bucket(), key.key()), key.type());
    }

    @Override
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
        return rules.types(keys.open(bucket, key));
    }

    @Override
    public void fetch(Bytes bucket, List<Bytes> names) {
        base.fetch(bucket, names);
    }

    @Override
    public Bucket bucket(Bytes bucket) {
        isLast = true;
        var drafted = new LinkedHashSet<Bytes>();
        for (var key = keys.first; key != null; key = key.next) {
            if (key.drafts != null && key.location.bucket().equals(bucket)) {
                drafted.add(key.location.key());
            }
        }
        return new BucketDraft(
                view == null ? base.bucket(bucket, rules.time) : view.bucket(bucket),
                drafted,
                key -> types(bucket, key));
    }

    @Override
    public boolean touched(List<ReadMark> looks) {
        if (looks.isEmpty()) {
            return false;
        }
        separate(); // only committed changes are remembered
        var isLatest = view == null;
        for (var look : looks) {
            isLatest &= look.since().equals(keys.start().seen());
        }
        return !isLatest && touched.test(looks)
                || looks.stream()
                        .filter(ReadMark::held)
                        .map(look -> keys.open(look.bucket(), look.key()))
                        .anyMatch(key -> !key.newest.showsAny(rules.isOver(key), time));
    }

    @Override
    public VectorClock seen() {
        separate();
        return keys.start().seen();
    }

    @Override
    public int level() {
        return base.level();
    }

    @Override
    public StrongKeys strong() {
        return base.strong();
    }

    @Override
    public boolean isStrong() {
        return strong().isOrigin(keys.start().dot().replica());
    }

    @Override
    public void requireStrong() {
        strongWrites().require();
    }

    @Override
    public void requireStrong(Bytes bucket) {
        strongWrites().require(bucket);
    }

    @Override
    public boolean wantsGroup() {
        return strongWrites != null && strongWrites.wantsGroup();
    }

    public StrongWrites strongWrites() {
        if (strongWrites == null) {
            strongWrites = new StrongWrites(strong(), rules, view != null);
        }
        return strongWrites;
    }

    /// Whether it has a deletion that wins over concurrent updates.
    public boolean deletes() {
        return deletes;
    }

    @Override
    public boolean isOnlyWriter() {
        return strong().group().isEmpty()
                && base.membership().isOnlyWriter(keys.start().dot().replica());
    }

    @Override
    public Dot next() {
        rules.keepLife();
        return keys.nextDot();
    }

    @Override
    public HybridTime time() {
        return time;
    }

    @Override
    public long expiredUpTo() {
        return rules.time.millis();
    }

    @Override
    public void holdExpiry(long moment) {
        rules.time = moment < time.millis() ? HybridTime.at(Instant.ofEpochMilli(moment)) : time;
    }

    @Override
    public void forbidEviction() {
        forbidsEviction = true;
    }

    public boolean mayEvict() {
        return !forbidsEviction;
    }

    // --- changing

    @Override
    public void announce(Announcement announcement) {
        if (announced.isEmpty()) {
            announced = new ArrayList<>(1);
        }
        announced.add(announcement);
    }

    @Override
    @SuppressWarnings("unchecked") // callers don't look at the effects of expiries and resets
    public <S extends Crdt<S, O, E>, O, E> Prepared<E> update(Key<S, O, E> key, O operation) {
        if (Upgrade.isAnnouncement(key)) {
            return Prepared.refused("the bucket " + Upgrade.BUCKET + " is not for clients");
        }
        if (!strong().isEmpty()) {
            if (StrongKeys.usesRights(operation) && isStrong()) {
                return Prepared.refused(
                        "a transaction on strong keys can't change a "
                                + key.type().name()
                                + ": use a request of its own");
            }
            if (noteStrong(key, operation)
                    && key.type() == Deletions.TYPE
                    && !keys.open(key.bucket(), key.key()).newest.has(TwoPhaseSet.TYPE)) {
                return (Prepared<E>) resetAll(Location.of(key));
            }
        }
        var open = keys.open(key.bucket(), key.key());
        if (sharing != null) {
            var count = steps == null ? 1 : steps.count + 1;
            if (count > MOST_SHARED || sharing.isClosed(key.key())) {
                separate();
            } else {
                steps = new Step<>(key, operation, count, steps);
            }
        }
        if (key.type() == Expiry.TYPE) {
            return (Prepared<E>) rules.live(open, (Expiry.Operation) operation);
        }
        if ((operation instanceof RecursiveResetMap.Operation.Reset
                        || operation instanceof ScoredSet.Operation.Reset)
                && isDeletedFaster(open)
                && rules.types(open).equals(List.of(key.type()))) {
            return (Prepared<E>) delete(open, Deletions.TYPE, Deletions.Operation.DELETE);
        }
        return key.type() == Deletions.TYPE
                ? delete(open, key.type(), operation)
                : rules.update(open, key.type(), operation);
    }

    /// @return whether the operation needs the group
    private boolean noteStrong(Key<?, ?, ?> key, Object operation) {
        return !strong().isEmpty()
                && strongWrites().note(keys.open(key.bucket(), key.key()), key, operation);
    }

    /// Replaces the winning deletion of a strong key, which would drop concurrently pushed
    /// elements.
    private Prepared<Deletions.Operation> resetAll(Location key) {
        for (var type : types(key.bucket(), key.key())) {
            reset(key.object(type));
        }
        return Prepared.as(Deletions.Operation.DELETE);
    }

    private <S extends Crdt<S, O, E>, O, E> void reset(Key<S, O, E> key) {
        key.type().reset().ifPresent(reset -> update(key, reset));
    }

    /// Changes an object of the node itself, in the bucket that is closed to clients.
    public <S extends Crdt<S, O, E>, O, E> Prepared<E> updateReserved(
            Key<S, O, E> key, O operation) {
        separate();
        isLast = true;
        return rules.update(keys.open(key.bucket(), key.key()), key.type(), operation);
    }

    /// Whether a winning deletion should replace a reset. Without concurrent updates they mean the
    /// same.
    private boolean isDeletedFaster(OpenKey key) {
        return !keys.settled.isEmpty()
                && key.drafts == null
                && key.newest.isSlowToReset(level())
                && isUpgraded()
                && isOnlyWriter();
    }

    /// Deletes a key by a deletion that wins over concurrent updates. Later changes by the same
    /// request create new content.
    private <S extends Crdt<S, O, E>, O, E> Prepared<E> delete(
            OpenKey key, DataType<S, O, E> deletions, O operation) {
        if (!isUpgraded()) {
            return Prepared.refused(NOT_UPGRADED);
        }
        rules.keepLife();
        var prepared = keys.change(key, deletions, operation);
        if (prepared instanceof Prepared.Effect<E>) {
            key.isBegun = true;
            deletes = true;
            key.seen.expiring().forEach(type -> keys.draft(key, type));
            key.newest.expiring().forEach(type -> keys.draft(key, type));
            key.delete();
        }
        return prepared;
    }

    /// Removes only expired content, and lives that are left over. It must not share its
    /// transaction.
    public void collect(List<Expired> expired) {
        for (var each : expired) {
            var key = keys.open(each.location().bucket(), each.location().key());
            if (each.field().isEmpty() && rules.isOver(key) && isDeletedFaster(key)) {
                var _ = delete(key, Deletions.TYPE, Deletions.Operation.DELETE);
            }
        }
        rules.collect(expired);
    }

    /// Removes the content of an expired key, in a transaction of the group.
    public void endLife(Location location) {
        rules.endLife(keys.open(location.bucket(), location.key()));
    }

    /// Removes a key and its time to live. It must not share its transaction.
    public void evict(Location location) {
        var key = keys.open(location.bucket(), location.key());
        if (key.newest.isSlowToReset(level()) && isUpgraded()) {
            var _ = delete(key, Deletions.TYPE, Deletions.Operation.DELETE);
        }
        rules.evict(key);
    }

    /// Adds the changes of an update of a forgotten replica.
    ///
    /// @return the reasons by the place of each effect that must not be reissued; if there are any,
    ///   the caller must not commit any part of the update
    public SortedMap<Integer, String> reissue(Tagged<Transaction> update, ReissuedDots reissued) {
        strongWrites().forgoGroup();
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
                && !base.slot(Location.of(effect.key()))
                        .get(Deletions.TYPE)
                        .allSeen(reissued.or(keys.start().first(), then::saw))) {
            return Optional.of("the key was deleted, and the deletion wins");
        }
        var again =
                read(effect.key())
                        .again(effect.effect(), reissued.or(keys.start().first(), then::saw), time);
        return switch (again) {
            case Prepared.Refused<O>(var why) -> Optional.of(why);
            case Prepared.Nothing<O> _ -> Optional.empty();
            case Prepared.Effect<O>(var operation) when noteStrong(effect.key(), operation) ->
                    Optional.of("the key is strong");
            case Prepared.Effect<O>(var operation) ->
                    update(effect.key(), operation) instanceof Prepared.Refused<E>(var why)
                            ? Optional.of(why)
                            : Optional.empty();
        };
    }

    // --- the outcome

    /// Ends the request.
    ///
    /// @return the effects that every replica will apply, in the order of places
    public List<Effect<?, ?, ?>> end() {
        rules.keepLife();
        for (var key = keys.first; key != null; key = key.next) {
            if (key.drafts != null) {
                rules.end(key);
            }
        }
        effects = keys.close();
        return effects;
    }

    /// The result of [#end].
    public List<Effect<?, ?, ?>> effects() {
        return effects;
    }

    public List<Announcement> announced() {
        return announced;
    }

    /// The missing rights of each bounded counter from which it tried to spend too much.
    public Map<Location, Long> lacking() {
        return keys.lacking;
    }

    /// The first of its keys, which leads to the others.
    public @Nullable OpenKey firstKey() {
        return keys.first;
    }

    /// Whether other requests may follow in its transaction. [#firstKey] then leads to all keys
    /// that it has read. It always leads to the changed ones.
    public boolean mayBeFollowed() {
        return !isLast && keys.keepsAll();
    }

    /// Whether one of its effects certainly leaves the value of its object as it was before the
    /// request.
    public <S extends Crdt<S, O, E>, O, E> boolean leavesAsItIs(Effect<S, O, E> effect) {
        var key = effect.key();
        return key.type()
                .leavesAsItIs(
                        () -> keys.open(key.bucket(), key.key()).newest.get(key.type()),
                        effect.effect());
    }

    /// The increase of the data's weight.
    public long growth() {
        var growth = 0L;
        for (var key = keys.first; key != null; key = key.next) {
            if (key.after() != key.newest) {
                growth +=
                        key.after().weight(key.location.key())
                                - key.newest.weight(key.location.key());
            }
        }
        return growth;
    }

    /// Whether it only removes content.
    public boolean removes() {
        for (var i = 0; i < effects.size(); i++) {
            if (!effects.get(i).removes()) {
                return false;
            }
        }
        return true;
    }

    /// Applies the request here. If it has a winning deletion, the result differs from the drafts.
    /// An interactive transaction may win or lose against updates that were made since it began.
    public void install(WorkingState state) {
        var differs = deletes || view != null;
        if (differs) {
            state.apply(effects, keys, ChangeListener.NONE);
        }
        for (var key = keys.first; key != null; key = key.next) {
            if (differs) {
                key.reread(state);
            } else {
                key.install(state);
            }
        }
    }
}
