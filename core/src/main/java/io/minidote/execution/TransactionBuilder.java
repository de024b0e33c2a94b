package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.dots.Stamp;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Intent;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.Writing;
import io.minidote.scope.EdgeScope;
import io.minidote.state.Bucket;
import io.minidote.state.Location;
import io.minidote.state.View;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.RequestRecord;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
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

    /// A request with more changes gets its own transaction, so that it never repeats many.
    private static final int MOST_SHARED = 12;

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
    final BaseState base;

    final Surroundings surroundings;

    /// The view of an interactive transaction; null if the request sees the newest state.
    final @Nullable View view;

    private final HybridTime time;
    final OpenKeys keys;
    final ExpiryRules rules;

    private @Nullable Sharing sharing;
    private @Nullable Step<?, ?, ?> steps;

    /// Whether it deletes a key by a deletion that wins over concurrent updates.
    private boolean deletes;

    /// Whether it has read a whole bucket, or changed the reserved one.
    private boolean isLast;

    // An ordinary write needs none of these, so each is made at its first use.
    private @Nullable StrongWrites strongWrites;
    private @Nullable PartsRules parts;
    private @Nullable RequestConditions conditions;

    private List<Announcement> announced = List.of();
    private List<Effect<?, ?, ?>> effects = List.of();

    /// @param start the stamp of its first change
    /// @param time the time of day, which decides what has expired
    /// @param told the latest time that other replicas may have received
    public TransactionBuilder(
            BaseState base,
            Surroundings surroundings,
            @Nullable View view,
            Stamp start,
            HybridTime time,
            HybridTime told) {
        this.base = base;
        this.surroundings = surroundings;
        this.view = view;
        this.time = time;
        keys = new OpenKeys(base, view, start);
        rules = new ExpiryRules(keys, view, time, told);
    }

    /// Lets the objects that it changes drop their metadata at once, because no event can be
    /// concurrent with its own.
    ///
    /// @param unopposed covers these events
    public void markUnopposed(VectorClock unopposed) {
        keys.unopposed = unopposed;
    }

    /// Has it mark its new values: see [NewValues]. An interactive transaction also lacks the lives
    /// that have arrived since it began.
    public void markNewValues(boolean mayLackLives) {
        if ((mayLackLives || view != null) && Capability.WHOLE_VALUES.isIn(level())) {
            rules.marks = key -> (mayLackLives || key.newest.lives()) && mayBeOpposed(key);
        }
    }

    /// Whether the rules for whole values apply to a key: clients elsewhere may write it meanwhile.
    boolean mayBeOpposed(OpenKey key) {
        var at = key.location;
        return keys.unopposed.isEmpty()
                && !isLoad()
                && !isImport()
                && !base.isFilling()
                && !at.isReserved()
                && !base.strong().covers(at.bucket(), at.key());
    }

    /// Makes it a section of a transaction that has earlier requests.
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

    @Override
    public void copies(long weight) {
        parts().copies(weight);
    }

    public PartsRules parts() {
        if (parts == null) {
            parts = new PartsRules(this);
        }
        return parts;
    }

    public boolean hasParts() {
        return parts != null && parts.hasBegun;
    }

    /// The stamp of its first change.
    public Stamp start() {
        return keys.start();
    }

    /// Runs the intent of an edge's client. It is refused if it reads a key outside the scope.
    public Intent.Outcome runWithin(EdgeScope scope, Intent intent) {
        keys.scope = scope.isAll() ? null : scope;
        var outcome = intent.on(this);
        return keys.foreign == null ? outcome : new Intent.Outcome.Refused(keys.foreign);
    }

    /// Whether [#runWithin] has refused the request.
    public boolean hasLeftScope() {
        return keys.foreign != null;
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
        var scope = keys.scope;
        if (scope != null && conditions().isStrong() && !scope.readsAllOf(bucket)) {
            // The leader has the foreign keys, too.
            keys.foreign = scope.refusal("lists keys in a transaction with strong keys");
        }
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
    public int level() {
        return base.level();
    }

    @Override
    public void changesAll(Bytes bucket) {
        strongWrites().require(bucket);
    }

    @Override
    public RequestConditions conditions() {
        if (conditions == null) {
            conditions = new RequestConditions(this);
        }
        return conditions;
    }

    public boolean wantsGroup() {
        return strongWrites != null && strongWrites.wantsGroup();
    }

    public StrongWrites strongWrites() {
        if (strongWrites == null) {
            strongWrites = new StrongWrites(this);
        }
        return strongWrites;
    }

    /// Whether it has a deletion that wins over concurrent updates.
    public boolean deletes() {
        return deletes;
    }

    @Override
    public boolean isOnlyWriter() {
        return base.strong().group().isEmpty()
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

    public boolean isImport() {
        return conditions != null && conditions.isImport;
    }

    public boolean mayEvict() {
        return conditions == null || !conditions.forbidsEviction;
    }

    public boolean mayUseMargin() {
        return conditions != null && conditions.allowsMargin;
    }

    public boolean isLoad() {
        return conditions != null && conditions.isLoad();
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
        var replaced =
                base.strong().isEmpty() || key.type() == Replacements.TYPE
                        ? null
                        : strongWrites().replace(key, operation);
        if (replaced != null) {
            return replaced;
        }
        var open = keys.open(key.bucket(), key.key());
        if (operation instanceof BoundedCounter.Operation.HandOver) {
            open.isSpared = true;
        } else if (resetsMuch(open, key.type(), operation)) {
            separate(); // a repetition might find less memory
            var instead = new LargeResets(this, open).replace(key.type(), operation);
            if (instead != null) {
                new ReplacementDraft(this, open).follow(key.type(), operation);
                return (Prepared<E>) instead;
            }
        }
        if (sharing != null) {
            var count = steps == null ? 1 : steps.count + 1;
            if (count > MOST_SHARED || sharing.isClosed(key.key())) {
                separate();
            } else {
                steps = new Step<>(key, operation, count, steps);
            }
        }
        if (operation instanceof Replacements.Operation replacement) {
            new ReplacementDraft(this, open).declare(replacement);
            return Prepared.nothing();
        }
        if (open.replacement != null) {
            new ReplacementDraft(this, open).follow(key.type(), operation);
        }
        if (key.type() == JsonDocument.TYPE && open.isBegun && rules.types(open).isEmpty()) {
            open.hasNewDocument = true;
        }
        if (key.type() == Expiry.TYPE) {
            return (Prepared<E>) rules.live(open, (Expiry.Operation) operation);
        }
        // An interactive transaction runs again at its commit, and must have the same result.
        var dated = key.type().dated(operation, view == null ? time : view.time());
        return key.type() == Deletions.TYPE
                ? delete(open, key.type(), operation)
                : rules.update(open, key.type(), dated);
    }

    /// Changes an object of the node itself, in the bucket that is closed to clients.
    public <S extends Crdt<S, O, E>, O, E> Prepared<E> updateReserved(
            Key<S, O, E> key, O operation) {
        separate();
        isLast = true;
        return rules.update(keys.open(key.bucket(), key.key()), key.type(), operation);
    }

    private boolean resetsMuch(OpenKey key, DataType<?, ?, ?> type, Object operation) {
        return (LargeResets.names(operation)
                        || !key.isBegun
                                && rules.isOver(key)
                                && type != Expiry.TYPE
                                && type != Deletions.TYPE)
                && key.newest.isSlowToReset();
    }

    /// Deletes a key by a deletion that wins over concurrent updates. Later changes by the same
    /// request create new content.
    <S extends Crdt<S, O, E>, O, E> Prepared<E> delete(
            OpenKey key, DataType<S, O, E> deletions, O operation) {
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
        var rest = new ArrayList<>(expired);
        for (var each : expired) {
            var key = keys.open(each.location().bucket(), each.location().key());
            if (each.field().isEmpty()
                    && rules.isOver(key)
                    && key.drafts == null
                    && key.newest.isSlowToReset()
                    && new LargeResets(this, key).collectSome()) {
                rest.removeIf(other -> other.location().equals(each.location()));
            }
        }
        rules.collect(rest);
    }

    /// Removes the content of an expired key, in a transaction of the group.
    public void endLife(Location location) {
        rules.endLife(keys.open(location.bucket(), location.key()));
    }

    /// Removes the rest of values that have lost, and spares concurrent updates. It must not share
    /// its transaction.
    public void giveWay(List<NewValues.Loser> losers) {
        for (var loser : losers) {
            var key = keys.open(loser.location().bucket(), loser.location().key());
            switch (loser.rest()) {
                case LIFE -> {
                    var _ = rules.live(key, new Expiry.Operation.Reset());
                }
                case CONTENT -> {
                    key.lifeStays = true;
                    rules.evict(key);
                }
                case ALL -> rules.evict(key);
            }
        }
    }

    /// Removes a key and its time to live. It must not share its transaction.
    public void evict(Location location) {
        var key = keys.open(location.bucket(), location.key());
        if (key.newest.isSlowToReset()) {
            var _ = delete(key, Deletions.TYPE, Deletions.Operation.DELETE);
        }
        rules.evict(key);
    }

    // --- the outcome

    /// Ends the request.
    ///
    /// @return the effects that every replica will apply, in the order of places
    public List<Effect<?, ?, ?>> end() {
        rules.keepLife();
        for (var key = keys.first; key != null; key = key.next) {
            if (key.drafts != null) {
                var draft = new ReplacementDraft(this, key);
                draft.noteEmptyResult();
                draft.amend();
                rules.end(key);
                rules.markIfNew(key);
            }
            if (key.replacement != null) {
                new ReplacementDraft(this, key).end(key.replacement);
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

    /// The record that remembers the answer of the request, which has ended.
    ///
    /// @param before the clock of its replica without the transaction
    public RequestRecord record(NamedRequest request, Bytes answer, VectorClock before) {
        if (!answer.equals(NamedRequest.CLOCK_AS_ANSWER)) {
            return request.record(answer);
        }
        var last = start().first().plus(Effect.dots(effects) - 1L);
        var after = base.membership().abridged(before.join(VectorClock.upTo(last)));
        return request.record(Bytes.of(ClockText.print(after)));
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

    /// See [io.minidote.state.Slot#hides].
    public boolean hides(Effect<?, ?, ?> effect) {
        var key = effect.key();
        return effect.effect() instanceof Expiry.Operation.Reset
                ? keys.open(key.bucket(), key.key()).newest.hides(effect)
                : effect.isRemark();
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
