package io.minidote.link.tcp;

import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The pieces of one large message that have arrived so far.
final class Assembly {

    /// The number that its sender has given it; 0 if it ends with its connection.
    final long number;

    private final List<Bytes> pieces = new ArrayList<>();
    private int length;

    Assembly(long number) {
        this.number = number;
    }

    int length() {
        return length;
    }

    void add(Bytes piece) {
        pieces.add(piece);
        length += piece.length();
    }

    /// Releases the pieces, so that a large message is not held twice while it is decoded.
    Bytes join() {
        var whole = new byte[length];
        var at = 0;
        for (var piece : pieces) {
            piece.copyTo(whole, at);
            at += piece.length();
        }
        pieces.clear();
        return Bytes.owning(whole);
    }
}
