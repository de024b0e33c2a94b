package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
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
import io.minidote.state.Objects;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// The short path for an intent that changes one object, at a key that does not expire.
///
/// It needs none of the collections and rules of a [TransactionBuilder], which are most of the cost
/// of such an update. As soon as the intent does more, a [TransactionBuilder] takes over and
/// repeats the first change. Both paths have the same result, which a test compares.
public final class OneChange implements Writing, TransactionDraft {

    private record Change<S extends Crdt<S, O, E>, O, E>(
            Key<S, O, E> key, O operation, E effect, S before, S after) {

        boolean isOf(Key<?, ?, ?> other) {
            return key.type() == other.type() && isAt(other.bucket(), other.key());
        }

        boolean isAt(Bytes bucket, Bytes name) {
            return key.key().equals(name) && key.bucket().equals(bucket);
        }

        long growth() {
            return after == before ? 0 : Objects.weight(key, after) - Objects.weight(key, before);
        }

        boolean removes() {
            return key.type().removes(effect);
        }

        void draft(TransactionBuilder builder) {
            var _ = builder.update(key, operation);
        }

        void install(WorkingState state) {
            state.install(key, effect, before, after);
        }
    }

    private record Assignment(
            Key<StringValue, StringValue.Operation, StringValue.Effect> key,
            StringValue.Operation.Assign operation,
            StringValue.Effect.Assign effect) {}

    private final WorkingState state;
    private final Stamp stamp;
    private final HybridTime time;
    private final Supplier<TransactionBuilder> newBuilder;

    private Optional<Change<?, ?, ?>> change = Optional.empty();

    /// The change if it assigns a plain string, which needs no object for the state before it.
    /// [#change] is made from it only when it is needed.
    private Optional<Assignment> plain = Optional.empty();

    /// Present once it has taken over.
    private Optional<TransactionBuilder> builder = Optional.empty();

    /// @param stamp of the change, which may join earlier ones of other keys in a transaction
    /// @param time decides what has expired
    /// @param newBuilder makes the builder that takes over, for a transaction of its own
    public OneChange(
            WorkingState state,
            Stamp stamp,
            HybridTime time,
            Supplier<TransactionBuilder> newBuilder) {
        this.state = state;
        this.stamp = stamp;
        this.time = time;
        this.newBuilder = newBuilder;
    }

    /// Lets a [TransactionBuilder] take over, unless it has. It repeats the change made so far.
    public TransactionBuilder builder() {
        if (builder.isEmpty()) {
            var made = newBuilder.get();
            change().ifPresent(done -> done.draft(made));
            builder = Optional.of(made);
        }
        return builder.get();
    }

    private Optional<Change<?, ?, ?>> change() {
        if (change.isEmpty() && plain.isPresent()) {
            change = Optional.of(whole(plain.get()));
        }
        return change;
    }

    private Change<?, ?, ?> whole(Assignment plain) {
        var before = state.get(plain.key());
        var after = state.after(before, plain.effect(), stamp);
        return new Change<>(plain.key(), plain.operation(), plain.effect(), before, after);
    }

    private boolean hasChanged() {
        return change.isPresent() || plain.isPresent();
    }

    @Override
    public boolean isOnlyWriter() {
        return state.membership().isOnlyWriter(self());
    }

    @Override
    @SuppressWarnings("unchecked") // the change of a key has a state of its type
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        if (builder.isPresent() || !state.expiryIndex().isLasting(key.bucket(), key.key())) {
            return builder().read(key);
        }
        return change().isPresent() && change.get().isOf(key)
                ? ((S) change.get().after()).at(time)
                : state.get(key).at(time);
    }

    @Override
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
        return builder.isPresent()
                        || hasChanged() && change().orElseThrow().isAt(bucket, key)
                        || !state.expiryIndex().isLasting(bucket, key)
                ? builder().types(bucket, key)
                : state.types(new Location(bucket, key), false, time);
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> Prepared<E> update(Key<S, O, E> key, O operation) {
        if (builder.isPresent() || !state.expiryIndex().isLasting(key.bucket(), key.key())) {
            return builder().update(key, operation);
        }
        if (operation instanceof Expiry.Operation.Reset && !Upgrade.isAnnouncement(key)) {
            return Prepared.nothing(); // it does not expire anyway
        }
        if (hasChanged() || !isUsual(key, operation)) {
            return builder().update(key, operation);
        }
        if (operation instanceof StringValue.Operation.Assign assign
                && state.builder().takesPlainString(key.bucket(), key.key(), assign.bytes())) {
            return assign(key, assign);
        }
        return switch (key.type().among(operation, state::remaining)) {
            case Prepared.Effect<O>(var named) -> change(key, operation, named);
            case Prepared.Nothing<O> _ -> Prepared.nothing();
            case Prepared.Refused<O>(var why) -> Prepared.refused(why);
        };
    }

    @SuppressWarnings("unchecked") // only strings have this operation
    private <S extends Crdt<S, O, E>, O, E> Prepared<E> assign(
            Key<S, O, E> key, StringValue.Operation.Assign operation) {
        var effect = new StringValue.Effect.Assign(operation.bytes(), List.of());
        plain =
                Optional.of(
                        new Assignment(
                                (Key<StringValue, StringValue.Operation, StringValue.Effect>)
                                        (Key<?, ?, ?>) key,
                                operation,
                                effect));
        return (Prepared<E>) Prepared.as((StringValue.Effect) effect);
    }

    private static boolean isUsual(Key<?, ?, ?> key, Object operation) {
        return key.type() != Deletions.TYPE
                && key.type() != BoundedCounter.TYPE
                && key.type() != Expiry.TYPE
                && !Upgrade.isAnnouncement(key)
                && !(operation instanceof RecursiveResetMap.Operation.Update(var inner)
                        && inner.operation() instanceof Expiry.Operation);
    }

    private <S extends Crdt<S, O, E>, O, E> Prepared<E> change(
            Key<S, O, E> key, O operation, O named) {
        var before = state.get(key);
        var prepared = before.prepare(named, self());
        if (!(prepared instanceof Prepared.Effect<E>(var effect))) {
            return prepared;
        }
        if (!(before.confirm(effect, self()) instanceof Prepared.Effect<E>(var confirmed)
                && confirmed.equals(effect))) {
            return builder().update(key, operation);
        }
        var after = state.after(before, effect, stamp);
        change = Optional.of(new Change<>(key, operation, effect, before, after));
        return prepared;
    }

    private ReplicaId self() {
        return stamp.dot().replica();
    }

    @Override
    public HybridTime time() {
        return time;
    }

    @Override
    public Dot next() {
        return builder.isPresent() ? builder.get().next() : stamp.dot().plus(hasChanged() ? 1 : 0);
    }

    @Override
    public int level() {
        return state.level();
    }

    @Override
    public Bucket bucket(Bytes bucket) {
        return builder().bucket(bucket);
    }

    @Override
    public void announce(Announcement announcement) {
        builder().announce(announcement);
    }

    @Override
    public boolean touched(List<ReadMark> looks) {
        return builder().touched(looks);
    }

    public boolean hasBuilder() {
        return builder.isPresent();
    }

    // --- the outcome

    @Override
    public List<Announcement> announced() {
        return builder.isPresent() ? builder.get().announced() : List.of();
    }

    @Override
    public VectorClock seen() {
        return builder.isPresent() ? builder.get().seen() : stamp.seen();
    }

    @Override
    public HybridTime stamped() {
        return builder.isPresent() ? builder.get().stamped() : stamp.time();
    }

    @Override
    public Map<Location, Long> lacking() {
        return builder.isPresent() ? builder.get().lacking() : Collections.emptyMap();
    }

    @Override
    public List<Effect<?, ?, ?>> end() {
        if (builder.isPresent()) {
            return builder.get().end();
        }
        if (plain.isPresent()) {
            return List.of(new Effect<>(offset(), plain.get().key(), plain.get().effect()));
        }
        return change.isPresent() ? List.of(effect(change.get())) : List.of();
    }

    private <S extends Crdt<S, O, E>, O, E> Effect<S, O, E> effect(Change<S, O, E> change) {
        return new Effect<>(offset(), change.key(), change.effect());
    }

    /// The place of the change in its transaction.
    private int offset() {
        return (int) (stamp.dot().counter() - stamp.first().counter());
    }

    @Override
    public long growth() {
        if (builder.isPresent()) {
            return builder.get().growth();
        }
        return change().isPresent() ? change.get().growth() : 0;
    }

    /// An upper bound of [#growth] that does not read the state before the change.
    public long growthAtMost() {
        return builder.isEmpty() && plain.isPresent()
                ? Objects.plainWeight(plain.get().key(), plain.get().effect().bytes())
                : growth();
    }

    @Override
    public boolean removes() {
        return builder.isPresent()
                ? builder.get().removes()
                : !hasChanged() || change.isPresent() && change.get().removes();
    }

    @Override
    public void install(WorkingState state, Tagged<Transaction> tagged) {
        if (builder.isPresent()) {
            builder.get().install(state, tagged);
        } else {
            install();
            state.remember(tagged);
        }
    }

    /// Applies the change as a part of a shared transaction, which is still open.
    public void install() {
        if (plain.isPresent()) {
            var key = plain.get().key();
            var string = plain.get().effect().bytes();
            state.noteName(key, state.builder().assign(key.bucket(), key.key(), string, stamp));
        } else if (change.isPresent()) {
            change.get().install(state);
        }
    }
}
