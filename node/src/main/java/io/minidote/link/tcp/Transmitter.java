package io.minidote.link.tcp;

import io.minidote.base.Bytes;
import io.minidote.link.LineOptions;
import io.minidote.link.LineStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Writes to one connection, from its welcome to its end: takes the peer's messages as fast as the
/// window and `peer.max-rate` allow, and compresses them where that pays.
///
/// The link of an edge is *quiet*: it asks for receipts only after data, and not after reports or
/// beats.
///
/// It belongs to the thread that has made it. While that waits, another may [#writeIfIdle].
final class Transmitter implements AutoCloseable {

    private static final long SECOND = 1_000_000_000L;

    /// Leaves room in a frame for its envelope, and for data that grows in compression.
    private static final int LARGEST = LinkFrame.MAX_BYTES - (2 << 10);

    /// Only a whole frame is a sign of life, also after a distant line has become much slower.
    private static final int LARGEST_IF_DISTANT = 32 << 10;

    /// Shorter frames gain nothing by compression.
    private static final int SHORTEST_PACKED = 40;

    /// The same while the line has room to spare, and the [PackingAllowance] is used up. The
    /// headers of a packet outweigh their gain.
    private static final int SHORTEST_PACKED_IF_FLUENT = 512;

    /// Longer frames are bulk data. While the line has room to spare, their compression would be
    /// the limit.
    private static final int BULK_FROM = 16 << 10;

    /// With a limited rate, a frame has the bytes of this time.
    private static final long FRAME_NANOS = SECOND / 50;

    /// Small messages about strong keys may be ahead of the limited rate by this time.
    private static final long CREDIT_NANOS = SECOND / 5;

    /// A frame has at most this many times the bytes that it may take on the line. The next data
    /// may not compress at all.
    private static final int GREATEST_GAIN = 8;

    /// Shorter frames say little about the gain.
    private static final int MEASURED_FROM = 1 << 10;

    /// The length before each frame.
    private static final int PREFIX = 4;

    /// The buffer of a socket takes this number of bytes without blocking, even if the peer is
    /// gone. Linux gives a connection at least 45 KiB, of which its overhead takes a part.
    private static final int SURELY_BUFFERED = 24 << 10;

    /// The longest message of [#writeIfIdle]. It asks for a receipt when only that much room is
    /// left.
    private static final int LONGEST_PROMPT = 8 << 10;

    /// Messages that follow each other more closely are cheaper in a common frame.
    private static final long IDLE_NANOS = 50_000;

    /// Held by the thread that may write. The owner releases it only while it waits.
    private final ReentrantLock writing = new ReentrantLock();

    private final SendingEnd line;
    private final Peer peer;
    private final LineOptions options;
    private final boolean isEncrypted;
    private final boolean isQuiet;
    private final Lanes lanes;
    private final FlowWindow window = new FlowWindow(System.nanoTime());
    private final PackingAllowance allowance = new PackingAllowance(System.nanoTime());

    /// The time from which on the limited rate allows the next frame.
    private long freeAt = System.nanoTime();

    /// The end of the latest write.
    private long wroteAt = freeAt;

    private boolean isClosed;

    /// Whether the latest ping asked for compression.
    private boolean hasAsked;

    /// The factor by which compression has shortened the latest long frame.
    private int gain = 1;

    /// Whether it is known which begun messages continue. The first receipt shows that, because it
    /// follows the peer's report. Only small urgent messages are sent before.
    private boolean hasResumed;

    /// Of a quiet link: the queue's count at the last frame, and whether data has followed the last
    /// ping.
    private long takenData;

    private boolean hasUnpinged;

    private volatile boolean isReceiptDemanded;
    private volatile boolean hasReceipt;
    private volatile boolean isAccepted;
    private volatile long unfinishedBytes;
    private Zstd.@Nullable Packer packer;

    Transmitter(
            SendingEnd line, Peer peer, LineOptions options, boolean isEncrypted, boolean isQuiet) {
        this.line = line;
        this.peer = peer;
        this.options = options;
        this.isEncrypted = isEncrypted;
        this.isQuiet = isQuiet;
        takenData = peer.sendQueue.takenData();
        lanes = new Lanes(peer.sendQueue, peer.unconfirmed);
        line.answers().onReceipt(this::received);
        writing.lock();
    }

    /// Whether the peer has ignored the request for its kept messages. It gets no data then.
    boolean isPeerTooOld() {
        return hasReceipt && line.answers().kept().isEmpty();
    }

    private void received(LinkFrame.Receipt receipt) {
        isAccepted = receipt.acceptsPacked();
        hasReceipt = true;
        var isAwaited = window.receipt(System.nanoTime());
        peer.unconfirmed.confirmed(window.confirmed());
        if (isAwaited) {
            peer.sendQueue.nudge();
        }
    }

    /// Sends the next frame of messages, or else waits for a reason to try again.
    ///
    /// @param nanos the longest wait
    /// @return whether it has sent messages
    boolean transmit(long nanos) throws Exception {
        var now = System.nanoTime();
        pingIfDue(now);
        if (!hasResumed && hasReceipt && !isPeerTooOld()) {
            hasResumed = true;
            lanes.resume(line.answers().kept().orElseThrow());
        }
        var early = options.maxRate().isLimited() ? freeAt - now : 0;
        var room = hasResumed ? room(early) : Lanes.Room.URGENT_MESSAGES;
        var frame = lanes.next(room, frameSize());
        if (frame.isEmpty()) {
            var longest = hasUnpinged ? Math.min(SECOND / 2, nanos) : nanos;
            writing.unlock();
            try {
                lanes.await(room, early > 0 ? Math.min(early, longest) : longest);
            } finally {
                writing.lock();
            }
            return false;
        }
        if (isQuiet) {
            var taken = peer.sendQueue.takenData();
            hasUnpinged |= taken != takenData || frame.get() instanceof LinkFrame.Piece;
            takenData = taken;
        }
        unfinishedBytes = lanes.unfinishedBytes();
        switch (frame.get()) {
            case LinkFrame.Messages(var messages) -> {
                var bytes = 0;
                for (var message : messages) {
                    bytes += message.length();
                }
                send(frame.get(), messages.size(), bytes);
            }
            case LinkFrame.Piece(_, var number, _, var piece, var last) -> {
                send(frame.get(), last ? 1 : 0, piece.length());
                if (last) {
                    peer.unconfirmed.ended(number, window.position());
                }
            }
            default -> throw new IllegalStateException("no frame of messages: " + frame.get());
        }
        return true;
    }

    /// Writes a message on the caller's thread, if no other waits and the write can't block.
    ///
    /// @return false if the message has to be queued
    boolean writeIfIdle(Bytes message) {
        if (message.length() > LONGEST_PROMPT
                || writing.isHeldByCurrentThread()
                || !writing.tryLock()) {
            return false;
        }
        try {
            if (!isIdle()) {
                return false;
            }
            if (window.unpinged() >= SURELY_BUFFERED - LONGEST_PROMPT) {
                isReceiptDemanded = true; // the queued message wakes the owner
                return false;
            }
            if (window.inFlight() + message.length() > SURELY_BUFFERED) {
                return false;
            }
            send(new LinkFrame.Messages(List.of(message)), 1, message.length());
        } catch (Exception _) {
            line.abandon(); // the owner reports the loss
            peer.sendQueue.nudge();
        } finally {
            writing.unlock();
        }
        return true;
    }

    /// Frames that are compressed, paced or counted for an edge are left to the owner.
    private boolean isIdle() {
        return hasResumed
                && !isClosed
                && !isQuiet
                && !hasAsked
                && !options.maxRate().isLimited()
                && System.nanoTime() - wroteAt >= IDLE_NANOS
                && lanes.isEmpty();
    }

    private void pingIfDue(long now) throws Exception {
        var asks = pays(now) && Zstd.isAvailable();
        var isDue =
                isQuiet
                        ? window.wantsPing(now, hasUnpinged ? SECOND : Long.MAX_VALUE)
                        : window.wantsPing(now);
        if (isDue || isReceiptDemanded || asks != hasAsked) {
            isReceiptDemanded = false;
            hasUnpinged = false;
            hasAsked = asks;
            window.pinging(System.nanoTime());
            say(new LinkFrame.Ping(asks), 1);
        }
    }

    /// Causes a ping; any thread may call it.
    void demandReceipt() {
        isReceiptDemanded = true;
        peer.sendQueue.nudge();
    }

    /// Any thread may read its measurements.
    FlowWindow window() {
        return window;
    }

    /// Compressed lengths confirm guesses about other clients' values, which encryption is meant to
    /// hide. One message can carry many requests, so a history for each message would not help.
    private boolean pays(long now) {
        return switch (options.compression()) {
            case ON -> true;
            case OFF -> false;
            case AUTO ->
                    !isEncrypted
                            && (options.maxRate().isLimited()
                                    || window.isDistant()
                                    || window.isSlow(now));
        };
    }

    /// @param early the time until the limited rate allows a frame
    private Lanes.Room room(long early) {
        if (early <= 0 && window.hasRoom()) {
            return Lanes.Room.ANYTHING;
        }
        return early <= CREDIT_NANOS && window.hasReserve()
                ? Lanes.Room.SMALL_MESSAGES
                : Lanes.Room.URGENT_MESSAGES;
    }

    /// Window and rate count compressed bytes. Each frame costs a system call, and its compression
    /// has a fixed cost too.
    private int frameSize() {
        var largest = window.isDistant() ? LARGEST_IF_DISTANT : LARGEST;
        long size = window.step();
        var rate = options.maxRate().bytesPerSecond();
        if (rate > 0) {
            size = Math.clamp(rate / (SECOND / FRAME_NANOS), 1 << 10, size);
        }
        return (int) Math.min(size * gain, largest);
    }

    /// @param messages the number of messages that end in this frame
    private void send(LinkFrame frame, int messages, int bytes) throws Exception {
        try {
            say(frame, bytes + 5 * messages + 5);
        } catch (Exception broken) {
            peer.lost.addAndGet(messages);
            throw broken;
        }
        peer.sent.addAndGet(messages);
        peer.sentBytes.addAndGet(bytes);
    }

    /// Sends a frame at once, regardless of window and rate.
    void say(LinkFrame frame, int sizeHint) throws Exception {
        var plain = frame.encode(sizeHint);
        var wire = hasAsked && isAccepted && isWorthPacking(plain.length) ? pack(plain) : plain;
        if (plain.length >= MEASURED_FROM) {
            gain = Math.clamp(plain.length / wire.length, 1, GREATEST_GAIN);
        }
        var now = System.nanoTime();
        window.sent(PREFIX + wire.length, now);
        var rate = options.maxRate().bytesPerSecond();
        if (rate > 0) {
            var unused = Math.max(0, now - FRAME_NANOS - freeAt);
            freeAt += unused + (PREFIX + wire.length) * SECOND / rate;
        }
        line.write(wire);
        wroteAt = System.nanoTime();
        peer.plainBytes.addAndGet(PREFIX + plain.length);
        peer.wireBytes.addAndGet(PREFIX + wire.length);
    }

    private boolean isWorthPacking(int bytes) {
        var now = System.nanoTime();
        if (options.compression() == LineOptions.Compression.ON || options.maxRate().isLimited()) {
            return bytes >= SHORTEST_PACKED;
        }
        var gainsTime =
                bytes >= BULK_FROM
                        ? !window.isAmple(now)
                        : bytes >= SHORTEST_PACKED_IF_FLUENT || window.isSlow(now);
        return bytes >= SHORTEST_PACKED && (gainsTime || allowance.take(bytes, now));
    }

    private byte[] pack(byte[] frame) throws IOException {
        if (packer == null) {
            packer = new Zstd.Packer();
        }
        var packed = packer.pack(frame);
        return packed.encode(packed.bytes().length() + 5);
    }

    boolean hasUnfinished() {
        return unfinishedBytes > 0;
    }

    /// The status of a peer's line; any thread may ask for it.
    static LineStatus status(Peer peer) {
        var open = Optional.ofNullable(peer.transmitter);
        return new LineStatus(
                open.flatMap(each -> each.window.roundTrip()),
                open.filter(each -> each.isAccepted).isPresent(),
                peer.plainBytes.get(),
                peer.wireBytes.get(),
                peer.receivedWireBytes.get(),
                open.map(each -> each.unfinishedBytes).orElse(0L),
                peer.throughput.bytesPerSecond(),
                peer.unconfirmed.bytes() + peer.incomplete.bytes(),
                peer.unconfirmed.resumedBytes());
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        writing.unlock();
        peer.lost.addAndGet(lanes.endingWithConnection());
        if (packer != null) {
            packer.close();
        }
    }
}
