package io.minidote.doors.redis.move;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.crdt.pieces.Piece;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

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
    static List<Cargo> of(View view, Location at, long most) {
        var all = new ArrayList<Cargo>(0);
        Consumer<Piece> add =
                whole -> {
                    for (var piece : whole.divided(most / 4)) {
                        var out = new ByteWriter();
                        piece.write(out);
                        all.add(new Cargo(Cargo.Kind.BAN, at, 0, List.of(out.toBytes())));
                    }
                };
        var found = view.find(at.bucket(), at.key());
        find(Piece.root(TwoPhaseSet.TYPE), found.get(TwoPhaseSet.TYPE), add);
        find(Piece.root(GrowOnlyMap.TYPE), found.get(GrowOnlyMap.TYPE), add);
        find(Piece.root(RecursiveResetMap.TYPE), found.get(RecursiveResetMap.TYPE), add);
        return all;
    }

    private static void find(List<Field<?, ?, ?>> path, Crdt<?, ?, ?> state, Consumer<Piece> add) {
        switch (state) {
            case TwoPhaseSet set when set.removed().size() > 0 -> {
                var elements = new ArrayList<Bytes>();
                set.removed().forEach((element, _) -> elements.add(element));
                add.accept(new Piece(path, Pieces.Verb.ADD, elements));
            }
            case GrowOnlyMap map ->
                    map.names().forEach(it -> find(Piece.inside(path, it), map.get(it), add));
            case RecursiveResetMap map when !map.onlyStrings() ->
                    map.names().forEach(it -> find(Piece.inside(path, it), map.get(it), add));
            default -> {}
        }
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
