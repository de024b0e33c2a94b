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
import org.jspecify.annotations.Nullable;

/// Lists the pieces of an object, and of the objects in it.
public final class Description implements Pieces.Sink {

    private final Consumer<Piece> pieces;

    /// Those of a copy; null for a backup.
    private final @Nullable List<Object> operations;

    private List<Field<?, ?, ?>> path = List.of();
    private boolean isRefused;
    private int level;

    private Description(Consumer<Piece> pieces, @Nullable List<Object> operations) {
        this.pieces = pieces;
        this.operations = operations;
    }

    /// The pieces of a backup.
    public static <S extends Crdt<S, O, E>, O, E> void of(
            DataType<S, O, E> type, S state, Consumer<Piece> pieces) {
        new Description(pieces, null).add(new Field<>(Bytes.EMPTY, type), state);
    }

    /// The operations that give an empty object the value of `state` in one transaction. Empty if
    /// no operations can do so.
    ///
    /// @param level the highest format level that they may use
    @SuppressWarnings("unchecked") // each piece begins at the object of this type
    public static <S extends Crdt<S, O, E>, O, E> Optional<List<O>> copy(
            DataType<S, O, E> type, S state, int level) {
        var operations = new ArrayList<Object>();
        var target = new Pieces.Target(level, -1);
        var all =
                new Description(
                        piece ->
                                piece.changes(target)
                                        .forEach(change -> operations.add(change.operation())),
                        operations);
        all.level = level;
        all.add(new Field<>(Bytes.EMPTY, type), state);
        return all.isRefused ? Optional.empty() : Optional.of((List<O>) operations);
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
    public boolean offer(Object operation) {
        return operations != null && operations.add(Piece.along(path, operation).operation());
    }

    @Override
    public int level() {
        return level;
    }

    @Override
    public boolean takesAllVerbs() {
        return operations != null && path.size() == 1;
    }

    @Override
    public void refuseCopy() {
        isRefused = operations != null;
    }
}
