package io.minidote.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// ByteCopies and comparisons that go word by word, at each length around their limits.
class ByteCopiesTest {

    private static final int LONGEST = 50;
    private static final int OFFSET = 3;

    private final SplittableRandom random = new SplittableRandom(1);

    private byte[] random(int length) {
        var bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void exactlyTheWantedBytesAreCopiedInEitherByteOrder() {
        for (var order : List.of(ByteOrder.BIG_ENDIAN, ByteOrder.LITTLE_ENDIAN)) {
            for (var length = 0; length < LONGEST; length++) {
                var source = random(LONGEST);
                var buffer = ByteBuffer.allocate(OFFSET + LONGEST).order(order);
                ByteCopies.put(source, buffer, OFFSET, length);
                var expected = new byte[OFFSET + LONGEST];
                System.arraycopy(source, 0, expected, OFFSET, length);
                assertThat(buffer.array()).isEqualTo(expected);

                var back = new byte[LONGEST];
                ByteCopies.get(buffer.put(OFFSET, source), OFFSET, back, length);
                assertThat(back).isEqualTo(Arrays.copyOf(Arrays.copyOf(source, length), LONGEST));
            }
        }
    }

    @Test
    void eachByteOfAKeyIsCompared() {
        for (var length = 0; length < LONGEST; length++) {
            var key = Bytes.owning(random(length));
            var buffer = ByteBuffer.allocate(OFFSET + length).order(ByteOrder.nativeOrder());
            key.copyTo(buffer, OFFSET);
            assertThat(key.standsIn(buffer, OFFSET)).isTrue();
            for (var i = 0; i < length; i++) {
                buffer.put(OFFSET + i, (byte) ~key.at(i));
                assertThat(key.standsIn(buffer, OFFSET)).isFalse();
                buffer.put(OFFSET + i, key.at(i));
            }
        }
    }
}
