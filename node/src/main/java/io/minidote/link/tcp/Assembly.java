package io.minidote.link.tcp;

import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The pieces of one large message that have arrived so far.
final class Assembly {

    private final List<Bytes> pieces = new ArrayList<>();
    private int length;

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
