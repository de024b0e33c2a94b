package io.minidote.execution;

import io.minidote.base.Iterators;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.pieces.Description;
import io.minidote.crdt.pieces.Piece;
import java.util.Iterator;

/// Tells whether two versions of an object show the same value.
final class SameValue {

    /// From this weight on, values are compared in pieces: their copies could fill the heap.
    private static final long LARGE = 1 << 20;

    private SameValue() {}

    static <S extends Crdt<S, O, E>, O, E> boolean of(DataType<S, O, E> type, S one, S other) {
        if (one == other) {
            return true;
        }
        if (Math.max(one.weight(), other.weight()) < LARGE) {
            return one.value().equals(other.value());
        }
        var pieces = ofValue(Description.of(type, one));
        var others = ofValue(Description.of(type, other));
        while (pieces.hasNext() && others.hasNext()) {
            if (!pieces.next().equals(others.next())) {
                return false;
            }
        }
        return pieces.hasNext() == others.hasNext();
    }

    /// The groups of a stream are no part of its value.
    private static Iterator<Piece> ofValue(Iterator<Piece> all) {
        return Iterators.until(() -> {
            while (all.hasNext()) {
                var piece = all.next();
                if (piece.type() != EntryStream.TYPE || piece.verb() == Pieces.Verb.ENTRY) {
                    return piece;
                }
            }
            return null;
        });
    }
}
