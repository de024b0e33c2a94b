package io.minidote.doors.redis.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import org.junit.jupiter.api.Test;

class AuthorsTest {

    private final Authors<String> authors = new Authors<>();

    private static Dot dot(long counter) {
        return new Dot(new ReplicaId("a", 1), counter);
    }

    @Test
    void severalAuthorsShareATransaction() {
        authors.note(dot(1), "earlier");
        authors.note(dot(5), "x");
        authors.note(dot(7), "y");
        authors.forgetBefore(dot(5));
        assertThat(authors.of(dot(5), 1)).isEqualTo("x");
        assertThat(authors.of(dot(5), 2)).isEqualTo("y");
        assertThat(authors.of(dot(8), 0)).as("a later transaction").isNull();
        assertThat(authors.of(new Dot(new ReplicaId("b", 1), 5), 0)).isNull();
    }

    @Test
    void theDotsOfARefusedRequestGoToTheNextOne() {
        authors.note(dot(5), "refused");
        authors.note(dot(6), "refused");
        authors.note(dot(5), "next");
        assertThat(authors.of(dot(5), 1)).isEqualTo("next");
    }

    @Test
    void heavyAuthorsOfUnreportedChangesAreDropped() {
        var bounded = new Authors<String>(1000);
        for (var counter = 1; counter <= 20; counter++) {
            bounded.note(dot(counter), "publisher", 100);
        }
        assertThat(bounded.of(dot(9), 0)).isNull();
        assertThat(bounded.of(dot(16), 0)).isEqualTo("publisher");
    }
}
