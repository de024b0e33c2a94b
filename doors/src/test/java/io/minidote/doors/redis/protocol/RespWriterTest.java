package io.minidote.doors.redis.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class RespWriterTest {

    /// Counts how often it is copied to a larger place.
    private static final class Growing extends UnpooledHeapByteBuf {

        private int times;

        Growing() {
            super(UnpooledByteBufAllocator.DEFAULT, 1024, Integer.MAX_VALUE);
        }

        @Override
        public ByteBuf capacity(int capacity) {
            times++;
            return super.capacity(capacity);
        }
    }

    @Test
    void aLongAnswerIsCopiedAFewTimesOnly() {
        var elements = Collections.nCopies(64 << 10, Answer.bulk("x".repeat(1024)));
        var out = new Growing();
        new RespWriter(256L << 20).write(new Answer.Many(elements), RespWriter.RESP2, out);
        assertThat(out.readableBytes()).isGreaterThan(64 << 20);
        assertThat(out.times).as("doubled from 1 KiB to 128 MiB").isLessThanOrEqualTo(18);
        out.release();
    }

    @Test
    void partsOfAnyLengthKeepTheirOrder() {
        var writer = new RespWriter(1 << 20);
        for (var length = 0; length < 2_100; length++) {
            var text = "x".repeat(length);
            var out = Unpooled.buffer();
            writer.write(
                    new Answer.Many(
                            List.of(
                                    Answer.bulk(text),
                                    Answer.number(Long.MIN_VALUE),
                                    new Answer.Real(-10),
                                    new Answer.Real(0.001),
                                    Answer.ZERO,
                                    Answer.OK)),
                    RespWriter.RESP2,
                    out);
            assertThat(out.toString(StandardCharsets.US_ASCII).split("\r\n", -1))
                    .containsExactly(
                            "*6",
                            "$" + length,
                            text,
                            ":" + Long.MIN_VALUE,
                            "$3",
                            "-10",
                            "$5",
                            "0.001",
                            ":0",
                            "+OK",
                            "");
        }
    }
}
