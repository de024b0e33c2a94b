package io.minidote.torture.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.Reply;
import io.minidote.torture.verdict.StrongHistory.Verb;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StrongHistoryTest {
    private final StrongHistory history = new StrongHistory();
    private Duration now = Duration.ZERO;

    @Test
    void secondHolderOfALockIsFoundUnlessAnUnclearReleaseExplainsIt() {
        add(Verb.LOCK, new Reply.Nil());
        add(Verb.UNLOCK, null);
        add(Verb.LOCK, new Reply.Nil());
        breaks(Verb.LOCK, new Reply.Nil());
    }

    @Test
    void numberThatIsGivenTwiceIsFound() {
        add(Verb.COUNT, null);
        add(Verb.COUNT, new Reply.Number(2));
        breaks(Verb.COUNT, new Reply.Number(2));
    }

    @Test
    void jobThatIsTakenTwiceIsFound() {
        add(Verb.OFFER, new Reply.Number(1));
        add(Verb.TAKE, new Reply.Text("v"));
        breaks(Verb.TAKE, new Reply.Text("v"));
    }

    private void breaks(Verb verb, Reply reply) {
        assertThat(history.judge().findings()).isEmpty();
        add(verb, reply);
        assertThat(history.judge().findings())
                .singleElement()
                .asString()
                .startsWith("no order explains");
    }

    private void add(Verb verb, @Nullable Reply reply) {
        now = now.plusSeconds(1);
        history.add(
                "n1",
                "k",
                new StrongHistory.Command(verb, "v", Optional.ofNullable(reply)),
                now,
                now);
    }
}
