package io.minidote.torture.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SearchComparisonTest {

    private static Reply many(Object... parts) {
        return new Reply.Many(
                Stream.of(parts)
                        .map(part ->
                                switch (part) {
                                    case Reply reply -> reply;
                                    case Integer number -> new Reply.Number(number);
                                    default -> new Reply.Text(part.toString());
                                })
                        .toList());
    }

    /// The scan has one red key.
    private static Verdict judge(Reply search, String count) {
        var replies =
                new ArrayList<>(
                        List.of(
                                search,
                                many(1, many("t", "red", "count", count)),
                                many("red", "3")));
        replies.addAll(
                Collections.nCopies(
                        SearchComparison.KEYS - 1, many(new Reply.Nil(), new Reply.Nil())));
        var comparison = new SearchComparison();
        comparison.compare("n1", "red", 3, replies);
        return comparison.judge();
    }

    @Test
    void eachDifferenceFromTheScanIsAFinding() {
        assertThat(judge(many(1, "found:0"), "1").text()).startsWith("✓");
        assertThat(judge(new Reply.Failure("TRYAGAIN later"), "1").unseen()).isTrue();
        assertThat(
                        List.of(
                                judge(many(0), "1"),
                                judge(many(1, "found:1"), "1"),
                                judge(many(2, "found:0"), "1"),
                                judge(many(1, "found:0"), "2"),
                                judge(new Reply.Failure("found: no such index"), "1")))
                .noneMatch(Verdict::held);
    }
}
