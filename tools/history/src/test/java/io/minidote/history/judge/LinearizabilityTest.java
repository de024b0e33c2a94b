package io.minidote.history.judge;

import static io.minidote.history.judge.Linearizability.UNANSWERED;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.history.judge.Linearizability.Call;
import io.minidote.history.judge.Linearizability.Result;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Increments of a counter. An operation is the answer, or 0 without one.
class LinearizabilityTest {
    private static Result judge(List<Call<Integer>> calls) {
        return Linearizability.check(
                        calls,
                        0,
                        (count, answer) ->
                                Optional.of(count + 1)
                                        .filter(next -> answer == 0 || answer.equals(next)),
                        100)
                .result();
    }

    @Test
    void onlyOverlappingCallsMayChangePlaces() {
        assertThat(judge(List.of(new Call<>(2, 0, 3), new Call<>(1, 2, 4))))
                .isEqualTo(Result.HOLDS);
        assertThat(judge(List.of(new Call<>(2, 0, 1), new Call<>(1, 2, 4))))
                .isEqualTo(Result.BROKEN);
        assertThat(judge(List.of(new Call<>(1, 0, 3), new Call<>(1, 2, 4))))
                .isEqualTo(Result.BROKEN);
    }

    @Test
    void unansweredCallHappensLaterOrNever() {
        var open = new Call<>(0, 2, UNANSWERED);
        assertThat(judge(List.of(open, new Call<>(1, 3, 4)))).isEqualTo(Result.HOLDS);
        assertThat(judge(List.of(open, new Call<>(1, 3, 4), new Call<>(3, 5, 6))))
                .isEqualTo(Result.HOLDS);
        assertThat(judge(List.of(open, new Call<>(2, 0, 1)))).isEqualTo(Result.BROKEN);
        assertThat(judge(List.of(open, new Call<>(3, 3, 4)))).isEqualTo(Result.BROKEN);
    }

    @Test
    void searchEndsAtItsLimit() {
        assertThat(judge(IntStream.range(1, 200).mapToObj(i -> new Call<>(i, i, i)).toList()))
                .isEqualTo(Result.UNDECIDED);
    }
}
