package io.minidote.doors.redis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class KeptBufferTest {

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final KeptBuffer kept = new KeptBuffer(channel, false);

    private static ByteBuf other(int bytes) {
        return Unpooled.wrappedBuffer(new byte[bytes]);
    }

    private ByteBuf takeAfterShortOutput() {
        assertThat(kept.send(other(5))).isFalse();
        return kept.take().orElseThrow();
    }

    @Test
    void itIsUsedAgainOnlyWhenTheSocketHasTakenItsBytes() {
        var buffer = takeAfterShortOutput().writeZero(5);
        assertThat(kept.send(buffer)).isTrue();
        assertThat(kept.take()).isEmpty();

        channel.<ByteBuf>readOutbound().release();
        assertThat(kept.take()).containsSame(buffer);
        assertThat(buffer.readableBytes()).isZero();
    }

    @Test
    void aGrownBufferIsLeftToTheCaller() {
        var buffer = takeAfterShortOutput().writeZero(KeptBuffer.CAPACITY + 1);
        assertThat(kept.send(buffer)).isFalse();
        assertThat(channel.outboundMessages()).isEmpty();
        assertThat(kept.take()).isEmpty();
        assertThat(buffer.release()).as("the last reference").isTrue();
    }

    @Test
    void bytesOnTheirWayOutliveTheConnection() {
        assertThat(kept.send(takeAfterShortOutput().writeZero(5))).isTrue();
        kept.release();
        assertThat(kept.take()).isEmpty();
        assertThat(channel.<ByteBuf>readOutbound().release()).as("the last reference").isTrue();
    }

    @Test
    void itIsNotUsedWithTls() {
        var withTls = new KeptBuffer(channel, true);
        assertThat(withTls.send(other(5))).isFalse();
        assertThat(withTls.take()).isEmpty();
    }
}
