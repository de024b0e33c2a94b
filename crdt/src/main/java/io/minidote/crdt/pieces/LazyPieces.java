package io.minidote.crdt.pieces;

import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Field;
import io.minidote.crdt.Pieces;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/// The sink of backups and moves. It runs each step of a loop only when its pieces are requested,
/// so its memory does not depend on the size of the object.
final class LazyPieces implements Pieces.Sink {

    private final List<Field<?, ?, ?>> path;

    /// The output of the running step.
    private List<Iterator<Piece>> output = List.of();

    private LazyPieces(List<Field<?, ?, ?>> path) {
        this.path = path;
    }

    /// @param outer the path of the map that has the field
    static <S extends Crdt<S, O, E>, O, E> Iterator<Piece> of(
            List<Field<?, ?, ?>> outer, Field<S, O, E> field, S object) {
        if (!object.exists()) {
            return Collections.emptyIterator();
        }
        var sink = new LazyPieces(Piece.inside(outer, field));
        return sink.run(() -> field.type().pieces().writer().accept(object, sink));
    }

    private Iterator<Piece> run(Runnable step) {
        output = new ArrayList<>(2);
        step.run();
        return output.size() == 1
                ? output.getFirst()
                : Iterators.flatMap(output.iterator(), each -> each);
    }

    @Override
    public void add(Pieces.Verb verb, List<Bytes> words) {
        output.add(List.of(new Piece(path, verb, words)).iterator());
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> void add(Field<S, O, E> field, S object) {
        output.add(of(path, field, object));
    }

    @Override
    public <T> void forEach(Iterator<T> elements, Consumer<T> step) {
        output.add(Iterators.flatMap(elements, each -> run(() -> step.accept(each))));
    }

    @Override
    public long limit() {
        return Description.PIECE_WEIGHT;
    }

    @Override
    public boolean offer(Object operation) {
        return false;
    }

    @Override
    public boolean takesAllVerbs() {
        return false;
    }

    @Override
    public void refuseCopy() {}
}
