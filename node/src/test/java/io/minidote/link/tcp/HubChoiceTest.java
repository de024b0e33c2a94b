package io.minidote.link.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Role;
import io.minidote.link.EdgePace;
import io.minidote.link.LineOptions;
import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Standing;
import io.minidote.link.tcp.HubChoice.Candidate;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HubChoiceTest {

    private static final List<PeerAddress> HUBS = PeerAddress.parseList("a@a:1,b@b:1,c@c:1");

    private static HubChoice choice(String name, String site, List<PeerAddress> hubs) {
        var options = LinkOptions.of(new PeerAddress(name, "edge", 1), Role.edge(site), hubs);
        return new HubChoice(
                new LocalPeer(
                        options,
                        LineOptions.USUAL,
                        1,
                        Optional.empty(),
                        Optional.empty(),
                        () -> Standing.NONE));
    }

    @Test
    void edgesSpreadOverTheHubsAndThoseOfASiteMeet() {
        var counts =
                IntStream.range(0, 90)
                        .mapToObj(i -> choice("shop" + i, "", HUBS).preferred().getFirst())
                        .collect(Collectors.groupingBy(Candidate::name, Collectors.counting()));

        assertThat(counts.values()).hasSize(3).allMatch(count -> count >= 15);
        assertThat(choice("till1", "shop", HUBS).preferred())
                .isEqualTo(choice("till2", "shop", HUBS.reversed()).preferred());
    }

    @Test
    void aLastingUplinkComesFirstAndAFailingOneLast() {
        var choice = choice("e", "", HUBS);
        var order = choice.preferred();

        choice.ended(order.get(1), true);
        assertThat(choice.preferred()).containsExactly(order.get(1), order.get(0), order.get(2));
        choice.ended(order.get(1), false);
        assertThat(choice.preferred()).containsExactly(order.get(0), order.get(2), order.get(1));
    }

    @Test
    void learntAddressesTakeTurnsBehindTheConfiguredOnes() {
        var choice = choice("e", "", HUBS);
        var learnt = PeerAddress.parseList("a@a:1,b@10.0.0.2:1,d@10.0.0.4:1");

        assertThat(choice.others(learnt)).extracting(Candidate::name).containsExactly("b", "d");
        assertThat(choice.others(learnt)).extracting(Candidate::name).containsExactly("d", "b");
    }

    @Test
    void pausesAreShortAfterAShortBreakAndGrowToAlmostAMinute() {
        assertThat(pauses(Duration.ZERO).getMin()).isGreaterThan(100);
        assertThat(pauses(Duration.ofSeconds(30)).getMax()).isLessThan(4_000);
        var late = pauses(Duration.ofDays(30));
        assertThat(late.getMin()).isBetween(25_000L, 30_000L);
        assertThat(late.getMax()).isBetween(50_000L, 55_000L);
    }

    private static LongSummaryStatistics pauses(Duration outage) {
        var random = new Random(3);
        return IntStream.range(0, 200)
                .mapToObj(_ -> HubChoice.pause(outage, EdgePace.USUAL.longestPause(), random))
                .mapToLong(Duration::toMillis)
                .summaryStatistics();
    }
}
