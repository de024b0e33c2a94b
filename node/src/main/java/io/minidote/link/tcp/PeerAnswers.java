package io.minidote.link.tcp;

import io.minidote.base.Decoded;
import java.io.DataInput;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The frames that come back to a [SendingEnd]: receipts, and the report of kept messages.
final class PeerAnswers {

    private volatile @Nullable Consumer<LinkFrame.Receipt> receipts;
    private volatile LinkFrame.@Nullable Kept kept;
    private volatile AtomicLong receivedBytes = new AtomicLong();

    /// Accepts answers from now on. The listener is called by the thread that reads them.
    void onReceipt(Consumer<LinkFrame.Receipt> listener) {
        receipts = listener;
    }

    /// The peer's answer to [LinkFrame#askForKept].
    Optional<LinkFrame.Kept> kept() {
        return Optional.ofNullable(kept);
    }

    /// Adds the bytes of all further answers to `counter`.
    void count(AtomicLong counter) {
        receivedBytes = counter;
    }

    /// Reads one answer of `length` bytes.
    void read(DataInput in, int length) throws IOException {
        var expecting = receipts;
        if (expecting == null) {
            throw new IOException("expected no answer");
        }
        switch (readFrame(in, length)) {
            case LinkFrame.Receipt receipt -> expecting.accept(receipt);
            case LinkFrame.Kept report -> kept = report;
            default -> throw new IOException("expected a receipt, or the kept messages");
        }
        receivedBytes.addAndGet(Integer.BYTES + (long) length);
    }

    /// Allocates no more for a claimed length than an answer may have.
    static LinkFrame readFrame(DataInput in, int length) throws IOException {
        if (length < 0 || length > LinkFrame.MAX_HELLO_BYTES) {
            throw new IOException("the answer is too long");
        }
        var bytes = new byte[length];
        in.readFully(bytes);
        return switch (LinkFrame.decode(bytes)) {
            case Decoded.Value<LinkFrame>(var frame) -> frame;
            case Decoded.Malformed<LinkFrame> malformed ->
                    throw new IOException("the answer makes no sense " + malformed);
        };
    }
}
