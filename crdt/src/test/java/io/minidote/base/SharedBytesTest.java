package io.minidote.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharedBytesTest {

    @Test
    void similarValuesWithOneHashCodeAreEachShared() {
        var shared = new SharedBytes();
        var first = Stream.of("1v", "38").map(head -> Bytes.of(head + "v".repeat(500))).toList();
        assertThat(first.getFirst()).hasSameHashCodeAs(first.getLast());
        first.forEach(shared::share);

        for (var value : first) {
            assertThat(shared.share(Bytes.copyOf(value.array())).array()).isSameAs(value.array());
        }
    }
}
