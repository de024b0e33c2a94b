package io.minidote.doors.redis.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.util.Optional;

/// The buffer that a connection uses again and again for short replies.
///
/// It saves an allocation, a promise and the accounting of the output for each reply. Its bytes
/// don't count for `limit.output`: it is free only when the socket has taken them, so they never
/// exceed [#CAPACITY]. That does not hold with TLS, which copies the bytes. Runs on the
/// connection's event loop.
final class KeptBuffer {

    static final int CAPACITY = 256;

    private final Channel channel;
    private final boolean isAllowed;
    private ByteBuf kept = Unpooled.EMPTY_BUFFER;

    /// Whether the latest output would have fitted.
    private boolean wasShort;

    KeptBuffer(Channel channel, boolean hasTls) {
        this.channel = channel;
        isAllowed = !hasTls;
    }

    /// The empty buffer, if it is free and the next output is probably short. The caller sends or
    /// releases it like any other.
    Optional<ByteBuf> take() {
        if (!wasShort) {
            return Optional.empty();
        }
        if (kept == Unpooled.EMPTY_BUFFER) {
            kept = channel.alloc().ioBuffer(CAPACITY);
        }
        return kept.refCnt() == 1 ? Optional.of(kept.clear().retain()) : Optional.empty();
    }

    /// Sends the output if it is in the kept buffer, and that has not grown.
    ///
    /// @return whether it was sent
    boolean send(ByteBuf output) {
        wasShort = isAllowed && output.readableBytes() <= CAPACITY;
        if (output != kept) {
            return false;
        }
        if (kept.capacity() > CAPACITY) {
            release();
            return false;
        }
        var _ = channel.writeAndFlush(output, channel.voidPromise());
        return true;
    }

    void release() {
        kept.release();
        kept = Unpooled.EMPTY_BUFFER;
        wasShort = false;
    }
}
