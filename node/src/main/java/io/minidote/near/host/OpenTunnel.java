package io.minidote.near.host;

import io.minidote.base.Bytes;
import io.minidote.near.NearMessage;
import io.minidote.near.Tunnel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One end of a tunnel. Its pieces are numbered, so the other end notices a loss.
final class OpenTunnel implements Tunnel {

    /// The bytes that may be sent and not consumed.
    static final int WINDOW = 256 << 10;

    /// Longer pieces would delay other tunnels.
    static final int PIECE = 32 << 10;

    /// The kind of a piece that only carries the numbers.
    private static final int EMPTY = 0;

    private static final class Unsent {
        final int kind;
        final Bytes bytes;
        int position;

        Unsent(int kind, Bytes bytes) {
            this.kind = kind;
            this.bytes = bytes;
        }
    }

    final long id;
    final String member;
    final String via;
    private final Predicate<NearMessage.OfTunnel> link;
    private final Runnable forget;
    private final Deque<Unsent> unsent = new ArrayDeque<>();
    private @Nullable Listener listener;

    /// Present until the link has taken it.
    private NearMessage.@Nullable Open opening;

    private long sentPieces;
    private long receivedPieces;
    private long sent;

    /// The part of [#sent] that the other end has consumed.
    private long credited;

    private long consumed;

    /// The part of [#consumed] that the other end knows.
    private long told;

    /// The number of pieces at the latest [#checkIfIdle].
    private long checkedPieces;

    private boolean isCheckDue;
    private boolean isAwaited;
    private boolean isFinishing;
    private boolean isClosed;

    /// @param link sends a message, and returns whether that was taken
    /// @param forget runs when it closes
    OpenTunnel(
            long id,
            String member,
            String via,
            Predicate<NearMessage.OfTunnel> link,
            Runnable forget) {
        this.id = id;
        this.member = member;
        this.via = via;
        this.link = link;
        this.forget = forget;
    }

    synchronized void listen(Listener end) {
        listener = end;
    }

    /// Lets the first piece follow a request to open the other end.
    synchronized void openAt(long run) {
        opening = new NearMessage.Open(id, run);
    }

    @Override
    public synchronized void send(int kind, Bytes bytes) {
        if (!isClosed) {
            unsent.add(new Unsent(kind, bytes));
            flush();
        }
    }

    @Override
    public synchronized boolean hasRoom() {
        return unsent.isEmpty();
    }

    @Override
    public synchronized void consumed(int bytes) {
        consumed += bytes;
        flush();
    }

    /// Sends as much as the window and the queue of the link allow.
    synchronized void flush() {
        if (isClosed) {
            return;
        }
        if (opening != null && link.test(opening)) {
            opening = null;
        }
        while (opening == null && !unsent.isEmpty() && sendPiece(unsent.element())) {
            if (unsent.element().position == unsent.element().bytes.length()) {
                unsent.remove();
            }
        }
        if (opening == null && (isCheckDue || consumed - told >= WINDOW / 4)) {
            var _ = sendPiece(EMPTY, Bytes.EMPTY);
        }
        if (isAwaited && unsent.isEmpty() && listener != null) {
            listener.hasRoom();
        }
        isAwaited = !unsent.isEmpty();
        if (isFinishing && unsent.isEmpty()) {
            close();
        }
    }

    private boolean sendPiece(Unsent next) {
        var left = next.bytes.length() - next.position;
        var length = Math.min(left, PIECE);
        if (sent + length - credited > WINDOW) {
            return false;
        }
        var piece =
                length == next.bytes.length()
                        ? next.bytes
                        : next.bytes.slice(next.position, next.position + length);
        if (!sendPiece(next.kind, piece)) {
            return false;
        }
        next.position += length;
        sent += length;
        return true;
    }

    private boolean sendPiece(int kind, Bytes bytes) {
        if (!link.test(new NearMessage.Piece(id, sentPieces, consumed, kind, bytes))) {
            return false;
        }
        sentPieces++;
        told = consumed;
        isCheckDue = false;
        return true;
    }

    synchronized void received(NearMessage.Piece piece) {
        if (isClosed) {
            return;
        }
        if (piece.number() != receivedPieces++) {
            fail();
            return;
        }
        credited = piece.consumed();
        if (piece.kind() != EMPTY) {
            Objects.requireNonNull(listener).received(piece.kind(), piece.bytes());
        }
        flush();
    }

    /// Sends a piece, by which the other end notices a loss, or this one that the other is gone.
    synchronized void check() {
        isCheckDue = true;
        flush();
    }

    /// The same unless a piece was sent since the last call.
    synchronized void checkIfIdle() {
        if (sentPieces == checkedPieces) {
            check();
        }
        checkedPieces = sentPieces;
    }

    @Override
    public synchronized void close() {
        if (end()) {
            var _ = link.test(new NearMessage.Close(id));
        }
    }

    @Override
    public synchronized void finish() {
        isFinishing = true;
        flush();
    }

    /// Closes both ends.
    synchronized void fail() {
        if (!isClosed) {
            close();
            tellClosed();
        }
    }

    synchronized void closedByMember() {
        if (end()) {
            tellClosed();
        }
    }

    private void tellClosed() {
        if (listener != null) {
            listener.closed();
        }
    }

    /// @return whether it was open
    private boolean end() {
        if (isClosed) {
            return false;
        }
        isClosed = true;
        unsent.clear();
        forget.run();
        return true;
    }
}
