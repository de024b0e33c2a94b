package io.minidote.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import org.junit.jupiter.api.Test;

/// The example of `docs/java.md`. `JavaPageTest` compares the two.
@MinidoteTest(replicas = {"kiel", "oslo"})
class CartTest {
    @Test
    void cartsAreMerged(Minidote kiel, Minidote oslo) {
        var session = kiel.session();
        session.set("shop", "cart").add("milk");
        assertThat(oslo.session(session.clock()).set("shop", "cart").contains("milk")).isTrue();
    }
}
