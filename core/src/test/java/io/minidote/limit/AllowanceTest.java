package io.minidote.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class AllowanceTest {

    /// Released programs construct it, call its accessors, and match it by record patterns.
    @Test
    void keepsItsReleasedNameAndComponents() {
        assertThat(Allowance.class.getName()).isEqualTo("io.minidote.limit.Allowance");
        assertThat(Allowance.class.getRecordComponents())
                .extracting(Object::toString)
                .containsExactly(
                        "boolean allowed",
                        "long remaining",
                        Duration.class.getName() + " retryAfter",
                        Duration.class.getName() + " resetAfter",
                        Instant.class.getName() + " window");
    }
}
