package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Beaten;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.entries.EntryCursor;
import io.minidote.crdt.entries.EntryUndo;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The state of one replicated object: an immutable value.
///
/// A type keeps three promises. Effects of concurrent operations commute, so replicas that have
/// applied the same effects hold equal states. [#apply] and [#merge] are total: everything that
/// decodes can be applied. And [#prepare] only reads; nothing has happened until the effect is
/// applied.
///
/// The broadcast keeps two promises in return: every effect is applied exactly once at every
/// replica, and never before an effect it causally depends on.
///
/// @param <S> the state itself
/// @param <O> the operations of clients
/// @param <E> the effects, which every replica applies; often the operations themselves
public interface Crdt<S extends Crdt<S, O, E>, O, E> extends Weighed {

    /// Turns an operation into its effect, once, at the replica that received it. This state is the
    /// one that the client saw, with the transaction's earlier changes.
    ///
    /// @param self the replica that received the operation
    Prepared<E> prepare(O operation, ReplicaId self);

    /// The same with the cheaper effects of a format level, in place of the plain ones.
    ///
    /// @param level the highest one that every member accepts
    default Prepared<E> prepare(O operation, ReplicaId self, int level) {
        return prepare(operation, self);
    }

    /// Gives a prepared or reissued effect the conflict rules of a format level. Unlike [#prepare],
    /// maps pass this call to their fields. This state is the one on which the effect was made.
    ///
    /// @param stamp the one that the effect gets
    default E underRules(E effect, Stamp stamp, int level) {
        return effect;
    }

    /// Whether a reset has to visit each element, because its effect names some.
    default boolean scansToReset() {
        return false;
    }

    /// The number of elements that the effect of a reset names.
    default long namedByReset() {
        return 0;
    }

    /// An estimate of the bytes of memory that a reset takes for them while it runs, without the
    /// times to live of fields.
    default long memoryOfReset() {
        return 0;
    }

    /// The number of depths for [#load].
    int LOADED_DEPTHS = 3;

    /// Reads some of the memory that the next update is likely to need. The result means nothing.
    ///
    /// @param depth from 0; the memory of lesser depths was read before
    default long load(int depth) {
        return depth == 0 ? weight() : 0;
    }

    /// The number of elements that a removal passes in a few milliseconds.
    int SOME = 1_024;

    /// An operation that removes up to `most` elements, for a type whose reset may name too many.
    /// Empty if there are none.
    default Optional<O> removalOfSome(int most) {
        return Optional.empty();
    }

    /// Checks the effect again when the transaction commits. This state is the newest one here,
    /// with the transaction's earlier changes; an interactive transaction was prepared on an older
    /// one. The result may be another effect of the same kind, which [#undoes] must treat alike.
    default Prepared<E> confirm(E effect, ReplicaId self) {
        return Prepared.as(effect);
    }

    /// The same, for a type that needs `seen`, the state on which the effect was prepared. Maps do
    /// not pass it to their fields.
    default Prepared<E> confirm(E effect, S seen, ReplicaId self) {
        return confirm(effect, self);
    }

    /// Selects the effects of the same transaction on this object that `operation` undoes. They are
    /// left out of the transaction. Empty if there are none.
    default Optional<Predicate<E>> undoes(O operation) {
        return Optional.empty();
    }

    /// Whether the content that an operation concerns may have changed since an earlier state. If
    /// not, [#undoes] selects none of the effects since then, and need not be called for each.
    default boolean mayDiffer(S earlier, O operation) {
        return true;
    }

    /// Null for an object without entries. Its effects are undone by applying the others again.
    default @Nullable EntryUndo<S, O, E, ?> entryUndo() {
        return null;
    }

    S apply(E effect, Stamp stamp);

    /// The state after both histories, mine and theirs. A replica merges a whole state if its peers
    /// have pruned the part of the log that it lacks.
    ///
    /// Content that only `other` has was removed here if `mine` covers its dot, and is new here
    /// otherwise. The same holds the other way round.
    S merge(VectorClock mine, S other, VectorClock theirs);

    /// The same for objects that may fill the memory.
    ///
    /// @param room receives an estimate of the bytes before each step that takes them. It may throw
    ///   to end the merge
    default S merge(VectorClock mine, S other, VectorClock theirs, LongConsumer room) {
        room.accept(weight() + other.weight());
        return merge(mine, other, theirs);
    }

    /// The effect that reissues one of a forgotten replica, which will never arrive here. It aims
    /// at the result of the original after a healed partition.
    ///
    /// So a removal takes only the content that the original had seen. An add is left out if the
    /// element has an unseen add, which a later removal could otherwise not spare.
    ///
    /// @return a refusal if no effect has that result
    default Prepared<E> again(E effect, Original original) {
        return Prepared.refused("its type can't repeat it");
    }

    /// The value for clients, without any metadata of replication: a [Boolean], [Long],
    /// [java.math.BigInteger], [Double], [io.minidote.base.Bytes], or a sorted set, a list or a
    /// sequenced map of those.
    Object value();

    /// The same, perhaps without the elements behind the first `most`.
    default Object value(int most) {
        return value();
    }

    /// Whether [#value(int)] leaves out these elements.
    default boolean readsSome() {
        return false;
    }

    /// The value with only the element of one name, at the cost of that element. Empty if the
    /// elements of this type have no names.
    ///
    /// @param nested gets each object in that element before its value is built
    default Optional<Object> valueOf(Bytes name, Consumer<Crdt<?, ?, ?>> nested) {
        return Optional.empty();
    }

    /// Whether several of its [Extent#elements] may have one name, as the objects of a map may.
    default boolean mayRepeatNames() {
        return false;
    }

    /// Whether clients see an object here: it has an update that was not undone.
    boolean exists();

    /// Drops totals that are completely undone before the reset that undid them is stable.
    ///
    /// Only their origin can still add to them. So it is enough that the origin has seen the reset.
    /// Later effects of replicas that have not seen it then change nothing.
    ///
    /// @param origins the replicas whose totals may be dropped
    /// @param known the events that all these origins have seen, which must include the reset
    @SuppressWarnings("unchecked") // S is this type
    default S withoutUndone(Set<ReplicaId> origins, VectorClock known) {
        return (S) this;
    }

    /// An equal state in which the totals of retired replicas are one. It is this object if there
    /// are none.
    @SuppressWarnings("unchecked") // S is this type
    default S foldTotals(TotalsFold fold) {
        return (S) this;
    }

    /// The same for the next entries of an object that may have millions.
    default S foldTotals(TotalsFold fold, EntryCursor cursor) {
        return foldTotals(fold);
    }

    /// The state that clients see at a time, without the content that has expired. For reading
    /// only: no effect may be applied to it.
    @SuppressWarnings("unchecked") // S is this type
    default S at(HybridTime time) {
        return (S) this;
    }

    /// The effect of `operation` if something in this object has expired: content that it adds
    /// there is new. Called only for objects on which [#at(HybridTime)] has an effect at that time.
    default List<O> at(O operation, HybridTime time) {
        return List.of(operation);
    }

    /// The assignments here that concurrent ones hide. Fast if there are none.
    default List<Beaten> beaten() {
        return List.of();
    }

    /// The same one at a time and in any order, for objects that may have millions.
    default void forEachBeaten(Consumer<Beaten> action) {
        beaten().forEach(action);
    }

    /// The same for the entry that `effect` has changed, for objects with many entries.
    default List<Beaten> beaten(E effect) {
        return beaten();
    }

    /// The time of the newest assignment by `origin` here, if it is known.
    default Optional<HybridTime> assignedAt(ReplicaId origin) {
        return Optional.empty();
    }

    /// Whether `origin` has incremented something here after its first `seen` events.
    default boolean incrementedSince(ReplicaId origin, long seen) {
        return false;
    }

    /// Drops metadata that only served to distinguish events that are now causally stable: no
    /// effect that arrives from now on is concurrent with one in `stable`.
    @SuppressWarnings("unchecked") // S is this type
    default S stabilize(VectorClock stable) {
        return (S) this;
    }

    /// The same for objects that may have millions of elements. If the quota is spent afterwards,
    /// some of that metadata may be left for further calls.
    default S stabilize(VectorClock stable, Quota quota) {
        return stabilize(stable);
    }

    /// The result of [#stabilize(VectorClock)], without a list of all changed elements.
    @SuppressWarnings("unchecked") // S is this type
    default S stabilizeInSteps(VectorClock stable) {
        var rest = (S) this;
        Quota quota;
        do {
            quota = new Quota(SOME);
            rest = rest.stabilize(stable, quota);
        } while (quota.isSpent() && rest.awaitsStability().anyMatch(stable::contains));
        return rest;
    }

    /// An equal state whose unstable metadata takes less memory. That takes time, so it is called
    /// only when the metadata has waited for stability in vain.
    @SuppressWarnings("unchecked") // S is this type
    default S packed() {
        return (S) this;
    }

    /// Applies an effect that is stable at once. The result may lack metadata that [#stabilize]
    /// would drop.
    ///
    /// @param stable covers this and all earlier events
    default S applyStable(E effect, Stamp stamp, VectorClock stable) {
        return apply(effect, stamp);
    }

    /// The first dot of each replica, if any, that must be stable before [#stabilize] can drop
    /// something. Until one of them is, it drops nothing. Call this again after each [#stabilize]:
    /// there may be further dots.
    default DotSet awaitsStability() {
        return DotSet.EMPTY;
    }

    /// Whether there is such a dot. Each write asks this, so a type whose dots take long to find
    /// has a shorter way.
    default boolean isUnstable() {
        return !awaitsStability().isEmpty();
    }
}
