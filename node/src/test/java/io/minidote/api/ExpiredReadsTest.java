package io.minidote.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ExpiredReadsTest {

    @Test
    void aKeyIsGoneAtItsTimeAlsoInANewTransaction() {
        try (var db = Minidote.inMemory()) {
            for (var round = 0; round < 20; round++) {
                db.set("b", "k").add("x");
                var end = Instant.now().plusMillis(3);
                db.lifetime("b", "k").expireAt(end);
                while (Instant.now().isBefore(end)) {
                    Thread.onSpinWait();
                }
                assertThat(db.set("b", "k").size()).isZero();
                try (var transaction = db.transaction()) {
                    assertThat(transaction.set("b", "k").size()).isZero();
                }
            }
        }
    }
}
