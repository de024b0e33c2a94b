package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class HandshakesTest {

    private long now;
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final Handshakes handshakes = new Handshakes(loop::add, () -> now);
    private final List<String> begun = new ArrayList<>();

    /// Each handshake takes half of a slice.
    private Runnable add(String client) {
        Runnable handshake =
                () -> {
                    begun.add(client);
                    now += Handshakes.SLICE.toNanos() / 2;
                };
        handshakes.add(handshake);
        return handshake;
    }

    @Test
    void fewBeginAtATimeAndClientsThatHaveLeftAreSkipped() {
        add("a");
        add("b");
        var leaving = add("c");
        add("d");
        loop.remove().run();
        assertThat(begun).containsExactly("a", "b");
        handshakes.remove(leaving);
        loop.remove().run();
        assertThat(begun).containsExactly("a", "b", "d");
        assertThat(loop).isEmpty();
    }

    @Test
    void handshakesGetAsMuchTimeAsTheReads() {
        List.of("a", "b", "c", "d", "e").forEach(this::add);
        now += 2 * Handshakes.SLICE.toNanos();
        loop.remove().run();
        assertThat(begun).containsExactly("a", "b", "c", "d");
    }

    @Test
    void newestOfACrowdComesFirst() {
        add("old");
        now += Handshakes.CROWDED.toNanos() + 1;
        add("new");
        loop.remove().run();
        assertThat(begun).containsExactly("new", "old");
    }
}
