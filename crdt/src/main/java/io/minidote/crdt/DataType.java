package io.minidote.crdt;

import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Supplier;

/// A data type as the rest of the system sees it: its name, its empty state, its operations for
/// clients, and the codecs of effects and states.
///
/// Equal states are written as equal bytes: collections without an order are written sorted.
public interface DataType<S extends Crdt<S, O, E>, O, E> {

    /// Antidote's name, if Antidote has the type: `set_aw`, `register_mv`.
    String name();

    /// One sentence on its behaviour for clients, including concurrent updates.
    String meaning();

    S empty();

    Pieces<S, O> pieces();

    Extent<S> extent();

    /// The operations that clients can call by name.
    List<Syntax<O>> operations();

    /// The operation that undoes all updates it has seen; empty if the type has none.
    Optional<O> reset();

    /// Whether the bytes of its values are JSON text.
    default boolean hasJsonValues() {
        return false;
    }

    /// Whether maps may hold objects of this type.
    default boolean inMaps() {
        return true;
    }

    /// If the operation names a member of the cluster, the same operation with that member's full
    /// name, or a refusal if there is no such member.
    default Prepared<O> among(O operation, Supplier<SortedSet<ReplicaId>> members) {
        return Prepared.as(operation);
    }

    /// The same operation with the present time, if it needs one and its client has given none.
    default O dated(O operation, HybridTime now) {
        return operation;
    }

    /// Whether an effect only removes content. It can add nothing to a state except the record of
    /// the removal.
    boolean removes(E effect);

    /// The number of elements that an effect changes one by one, as a measure of its work. A run of
    /// a list counts once.
    default int changedElements(E effect) {
        return 1;
    }

    /// The length of the value after an operation that makes it longer, for `limit.value`. Any
    /// number up to `limit` will do if the value stays within that.
    default long reach(O operation, Supplier<S> state, long limit) {
        return 0;
    }

    /// The operations that replace one whose effect later ones can't [undo][Crdt#undoes], though
    /// they could undo its steps. Empty for all others.
    default List<O> split(O operation) {
        return List.of();
    }

    /// Whether an effect leaves the value for clients unchanged, if that can be told without
    /// applying it.
    ///
    /// @param state the object it is applied to, for types that need it
    default boolean leavesAsItIs(Supplier<S> state, E effect) {
        return false;
    }

    /// The format level that the effect needs, or 0 if the previous release has it. It is written
    /// only once every member accepts that level.
    default int effectLevel(E effect) {
        return 0;
    }

    /// The same for the bytes of [#writeState]. The empty state has level 0.
    default int stateLevel(S state) {
        return 0;
    }

    /// The greatest length at which a state is kept in memory as bytes, which each use decodes;
    /// longer ones are kept as objects. As objects a state takes up to thirty times as much memory.
    default int longestKept(S state) {
        return state.weight() <= 5_000 ? 1_024 : 0;
    }

    void writeEffect(E effect, CausalWriter out);

    E readEffect(CausalReader in);

    void writeState(S state, CausalWriter out);

    /// Writes a state as it is after [Crdt#foldTotals], [Crdt#stabilize] and [Crdt#withoutUndone],
    /// for a digest. A collection does so without a changed copy of itself.
    ///
    /// @return false if that state is the empty one
    default boolean writeStable(
            S state,
            VectorClock stable,
            Set<ReplicaId> origins,
            VectorClock known,
            TotalsFold fold,
            CausalWriter out) {
        var folded = fold.isEmpty() ? state : state.foldTotals(fold);
        var rest = folded.stabilizeInSteps(stable).withoutUndone(origins, known);
        writeState(rest, out);
        return !rest.equals(empty());
    }

    S readState(CausalReader in);

    /// Writes a state in the form in which it is kept in memory as bytes. Other objects of the key
    /// may follow it. Snapshots contain these bytes, so they are a stored format.
    default void writeKept(S state, CausalWriter out) {
        writeState(state, out);
    }

    /// Reads what [#writeKept] wrote. The state may refer to these bytes and decode them only when
    /// they are used.
    default S readKept(CausalReader in) {
        return readState(in);
    }

    /// Writes a state for a snapshot. A type whose states can outgrow a single value must write
    /// many items.
    default void writeImage(S state, ImageWriter image) {
        writeState(state, image.item());
    }

    default S readImage(ImageReader image) {
        return readState(image.item());
    }
}
