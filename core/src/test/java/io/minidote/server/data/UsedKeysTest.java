package io.minidote.server.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UsedKeysTest {

    private static final int MOST = 700;

    /// About a hundred of these share a bit with a used key.
    private static final int KEYS = 10_000;

    @Test
    void itContainsExactlyTheKeysSinceTheLastClear() {
        var used = new UsedKeys(MOST);
        for (var from = 0; from < 3 * MOST; from += MOST) {
            assertThat(used.isFull()).isFalse();
            IntStream.range(from, from + MOST).forEach(i -> used.add(Bytes.of(i)));

            assertThat(used.isClosed(Bytes.of(from))).isFalse();
            used.close();
            assertThat(used.isFull()).isTrue();
            assertThat(IntStream.range(0, KEYS).filter(i -> used.isClosed(Bytes.of(i))).toArray())
                    .isEqualTo(IntStream.range(from, from + MOST).toArray());
            used.clear();
        }
    }
}
