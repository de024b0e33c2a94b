package io.minidote.crdt.pieces;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Field;
import io.minidote.crdt.Pieces;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Lists the pieces of an object, and of the objects in it.
public final class Description implements Pieces.Sink {

    private final Consumer<Piece> pieces;
    private final boolean isCopy;
    private List<Field<?, ?, ?>> path = List.of();
    private boolean isRefused;

    private Description(Consumer<Piece> pieces, boolean isCopy) {
        this.pieces = pieces;
        this.isCopy = isCopy;
    }

    /// The pieces of a backup.
    public static <S extends Crdt<S, O, E>, O, E> void of(
            DataType<S, O, E> type, S state, Consumer<Piece> pieces) {
        new Description(pieces, false).add(new Field<>(Bytes.EMPTY, type), state);
    }

    /// The operations that give an empty object the value of `state` in one transaction. Empty if
    /// no operations can do so.
    ///
    /// @param level the highest format level that they may use
    @SuppressWarnings("unchecked") // each piece begins at the object of this type
    public static <S extends Crdt<S, O, E>, O, E> Optional<List<O>> copy(
            DataType<S, O, E> type, S state, int level) {
        var operations = new ArrayList<O>();
        var target = new Pieces.Target(level, -1);
        var all =
                new Description(
                        piece ->
                                piece.changes(target)
                                        .forEach(change -> operations.add((O) change.operation())),
                        true);
        all.add(new Field<>(Bytes.EMPTY, type), state);
        return all.isRefused ? Optional.empty() : Optional.of(operations);
    }

    @Override
    public void add(Pieces.Verb verb, List<Bytes> words) {
        if (!isRefused) {
            pieces.accept(new Piece(path, verb, words));
        }
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> void add(Field<S, O, E> field, S object) {
        if (object.exists()) {
            var outer = path;
            path = Piece.inside(outer, field);
            field.type().pieces().writer().accept(object, this);
            path = outer;
        }
    }

    @Override
    public boolean takesAllVerbs() {
        return isCopy && path.size() == 1;
    }

    @Override
    public void refuseCopy() {
        isRefused = isCopy;
    }
}
