package io.minidote.doors.redis.move;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.crdt.pieces.Description;
import io.minidote.crdt.pieces.Piece;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.View;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/// The elements that each `set_2p` at a key has removed for ever. Its value, and so its pieces,
/// lack them.
final class RemovedElements {

    private RemovedElements() {}

    static boolean mayBeIn(Slot slot) {
        return slot.has(TwoPhaseSet.TYPE)
                || slot.has(GrowOnlyMap.TYPE)
                || slot.has(RecursiveResetMap.TYPE);
    }

    /// @param most the maximum size of a cargo
    static Iterator<Cargo> of(View view, Location at, long most) {
        var found = view.find(at.bucket(), at.key());
        var types =
                List.<DataType<?, ?, ?>>of(
                        TwoPhaseSet.TYPE, GrowOnlyMap.TYPE, RecursiveResetMap.TYPE);
        var pieces =
                Iterators.flatMap(
                        types.iterator(), type -> find(Piece.root(type), found.get(type)));
        return Iterators.map(
                Iterators.flatMap(pieces, piece -> piece.divided(most / 4)),
                piece -> {
                    var out = new ByteWriter();
                    piece.write(out);
                    return new Cargo(Cargo.Kind.BAN, at, 0, List.of(out.toBytes()));
                });
    }

    private static Iterator<Piece> find(List<Field<?, ?, ?>> path, Crdt<?, ?, ?> state) {
        return switch (state) {
            case TwoPhaseSet set when set.removed().size() > 0 ->
                    Iterators.map(
                            Iterators.batches(
                                    set.removed().keys(), Bytes::weight, Description.PIECE_WEIGHT),
                            elements -> new Piece(path, Pieces.Verb.ADD, elements));
            case GrowOnlyMap map ->
                    Iterators.flatMap(
                            map.unsortedNames().iterator(),
                            it -> find(Piece.inside(path, it), map.get(it)));
            case RecursiveResetMap map when !map.onlyStrings() ->
                    Iterators.flatMap(
                            map.unsortedNames().iterator(),
                            it -> find(Piece.inside(path, it), map.get(it)));
            default -> Collections.emptyIterator();
        };
    }

    /// Only a present element can be removed. The set refuses to add one that it has banned
    /// already.
    static void apply(Writing writing, Cargo cargo) {
        var piece = Piece.read(new ByteReader(cargo.words().getFirst()));
        for (var element : piece.words()) {
            var add = new TwoPhaseSet.Operation.Add(List.of(element));
            update(writing, cargo.at(), Piece.along(piece.path(), add));
        }
        var remove = new TwoPhaseSet.Operation.Remove(piece.words());
        update(writing, cargo.at(), Piece.along(piece.path(), remove));
    }

    private static <S extends Crdt<S, O, E>, O, E> void update(
            Writing writing, Location at, Field.Change<S, O, E> change) {
        var _ = writing.update(at.object(change.field().type()), change.operation());
    }
}
