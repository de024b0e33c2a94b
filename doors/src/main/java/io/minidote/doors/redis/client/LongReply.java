package io.minidote.doors.redis.client;

import io.minidote.budget.HeapFull;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.function.Supplier;

/// A reply that another thread makes and encodes, because it would delay the other clients of the
/// event loop. Its bytes count as untaken as soon as they are encoded.
final class LongReply implements Pending, Runnable {

    private final Client client;
    private final Outgoing outgoing;
    private final int protocol;
    private final Supplier<Answer> reading;

    private boolean done;
    private boolean dropped;
    private boolean isTooLong;
    private ByteBuf written = Unpooled.EMPTY_BUFFER;

    /// @param reading called once, on any thread
    LongReply(Client client, Outgoing outgoing, int protocol, Supplier<Answer> reading) {
        this.client = client;
        this.outgoing = outgoing;
        this.protocol = protocol;
        this.reading = reading;
    }

    @Override
    public void run() {
        if (isDropped()) {
            return;
        }
        try {
            var answer = reading.get();
            client.door().commandStats().answered(answer);
            write(answer, outgoing.newBuffer());
        } catch (HeapFull full) {
            write(Errors.HEAP_FULL, outgoing.newBuffer());
        } catch (RuntimeException | OutOfMemoryError broken) { // the latter for direct buffers
            client.fail(broken);
        }
    }

    private void write(Answer answer, ByteBuf out) {
        var isWritten = false;
        try {
            new RespWriter(client.door().options().limits().clientOutput())
                    .write(answer, protocol, out);
            isWritten = true;
            finish(out, false);
        } catch (RespWriter.TooLong tooLong) {
            finish(Unpooled.EMPTY_BUFFER, true);
        } finally {
            if (!isWritten) {
                out.release();
            }
        }
    }

    private synchronized boolean isDropped() {
        return dropped;
    }

    private void finish(ByteBuf out, boolean tooLong) {
        outgoing.prepared(out.readableBytes());
        synchronized (this) {
            written = out;
            isTooLong = tooLong;
            done = true;
        }
        if (isDropped()) {
            drop();
        } else {
            client.wake();
        }
    }

    /// Sends it, in its turn. On the event loop.
    void send() {
        if (isTooLong()) {
            outgoing.endTooLong();
        } else {
            outgoing.sendPrepared(take());
        }
    }

    private synchronized boolean isTooLong() {
        return isTooLong;
    }

    private synchronized ByteBuf take() {
        var taken = written;
        written = Unpooled.EMPTY_BUFFER;
        return taken;
    }

    @Override
    public void drop() {
        synchronized (this) {
            dropped = true;
        }
        var unsent = take();
        outgoing.discarded(unsent.readableBytes());
        unsent.release();
    }

    @Override
    public int protocol() {
        return protocol;
    }

    @Override
    public synchronized boolean ready() {
        return done;
    }

    @Override
    public Answer answer() {
        throw new IllegalStateException("the reply is already encoded");
    }
}
