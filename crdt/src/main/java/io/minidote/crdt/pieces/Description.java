package io.minidote.crdt.pieces;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Field;
import io.minidote.crdt.Pieces;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// Lists the pieces of an object, and of the objects in it. As a sink, it collects the operations
/// of a copy.
public final class Description implements Pieces.Sink {

    /// The weight from which a backup or a move divides a collection.
    public static final long PIECE_WEIGHT = 256 << 10;

    private final List<Object> operations = new ArrayList<>();
    private final Pieces.Target target;

    private List<Field<?, ?, ?>> path = List.of();
    private boolean isRefused;

    private Description(int level) {
        target = new Pieces.Target(level, -1);
    }

    /// The pieces of a backup. Each is made when it is requested.
    public static <S extends Crdt<S, O, E>, O, E> Iterator<Piece> of(
            DataType<S, O, E> type, S state) {
        return LazyPieces.of(List.of(), new Field<>(Bytes.EMPTY, type), state);
    }

    /// The operations that give an empty object the value of `state` in one transaction. Empty if
    /// no operations can do so.
    ///
    /// @param level the highest format level that they may use
    @SuppressWarnings("unchecked") // each piece begins at the object of this type
    public static <S extends Crdt<S, O, E>, O, E> Optional<List<O>> copy(
            DataType<S, O, E> type, S state, int level) {
        var all = new Description(level);
        all.add(new Field<>(Bytes.EMPTY, type), state);
        return all.isRefused ? Optional.empty() : Optional.of((List<O>) all.operations);
    }

    @Override
    public void add(Pieces.Verb verb, List<Bytes> words) {
        if (!isRefused) {
            new Piece(path, verb, words)
                    .changes(target)
                    .forEach(change -> operations.add(change.operation()));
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
        return operations.add(Piece.along(path, operation).operation());
    }

    @Override
    public int level() {
        return target.level();
    }

    @Override
    public boolean takesAllVerbs() {
        return path.size() == 1;
    }

    @Override
    public void refuseCopy() {
        isRefused = true;
    }
}
