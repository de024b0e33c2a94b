package io.minidote.cli;

import static io.minidote.link.LineOptions.Compression.AUTO;
import static io.minidote.link.LineOptions.Compression.OFF;
import static io.minidote.link.LineOptions.Compression.ON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.link.Bandwidth;
import io.minidote.link.LineOptions;
import io.minidote.link.LineStatus;
import io.minidote.link.Link;
import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Priority;
import io.minidote.link.Recorder;
import io.minidote.link.tcp.JGroupsLink;
import io.minidote.local.FreePorts;
import io.minidote.local.SlowLinks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two links in this process, with relays between them.
@Tag("slow")
class SlowLineTest {

    private static final long MBIT = 125_000;

    private static final class Pair implements AutoCloseable {
        final Recorder atA = new Recorder();
        final Recorder atB = new Recorder();
        final SlowLinks relays;
        final Link a;
        final Link b;

        Pair(int roundTripMillis, long rate, LineOptions ofA, LineOptions ofB) throws IOException {
            relays = new SlowLinks(Duration.ofMillis(roundTripMillis / 2), rate);
            var ports = FreePorts.find(2);
            var toA = new PeerAddress("a", "127.0.0.1", relays.to(ports.get(0)));
            var toB = new PeerAddress("b", "127.0.0.1", relays.to(ports.get(1)));
            a = new JGroupsLink(options(toA, ports.get(0), toB), ofA);
            b = new JGroupsLink(options(toB, ports.get(1), toA), ofB);
            a.start(atA);
            b.start(atB);
            until(() -> !atA.hints().isEmpty() && !atB.hints().isEmpty());
        }

        private static LinkOptions options(PeerAddress self, int port, PeerAddress other) {
            return LinkOptions.of(new PeerAddress(self.name(), self.host(), port), List.of(other))
                    .advertising(self.place())
                    .limited(2, 16 << 20, 128 << 20);
        }

        LineStatus line() {
            return a.status().peers().get("b").line();
        }

        /// The time until a small message has arrived.
        Duration deliver(Priority priority) {
            var before = atB.received().size();
            var began = System.nanoTime();
            a.send("b", Bytes.of("small"), priority);
            until(() -> atB.received().size() > before);
            return Duration.ofNanos(System.nanoTime() - began);
        }

        @Override
        public void close() throws IOException {
            a.close();
            b.close();
            relays.close();
        }
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10)).until(condition);
    }

    private static LineOptions with(LineOptions.Compression compression) {
        return new LineOptions(compression, Bandwidth.UNLIMITED);
    }

    private static Bytes noise(int length) {
        var bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return Bytes.owning(bytes);
    }

    private static Bytes orders(int count) {
        return Bytes.of(
                IntStream.range(0, count)
                        .mapToObj(
                                "{\"order\":%d,\"state\":\"paid\",\"currency\":\"EUR\"}"::formatted)
                        .collect(Collectors.joining()));
    }

    @Test
    @Tag("alone")
    void smallMessagesPassFiveMegabytesAtHalfAMegabit() throws IOException {
        try (var pair = new Pair(200, MBIT / 2, LineOptions.USUAL, LineOptions.USUAL)) {
            var large = noise(5_000_000);
            pair.a.send("b", large);
            pair.b.send("a", large);
            var times = new ArrayList<Duration>();
            for (var i = 0; i < 8; i++) {
                times.add(pair.deliver(Priority.URGENT));
                times.add(pair.deliver(Priority.CONSENSUS));
            }
            assertThat(times).allMatch(time -> time.toMillis() < 1_000);
            assertThat(pair.line().unfinishedBytes()).isBetween(3_000_000L, 4_950_000L);

            pair.relays.change(Duration.ofMillis(10), 0);
            until(() -> pair.atB.received().size() > times.size());
            assertThat(pair.atB.received().getLast().equals(large)).isTrue();
            assertThat(pair.atA.hints()).containsExactly("+b");
            assertThat(pair.atA.losses()).isEmpty();
        }
    }

    @Test
    void eachLaneKeepsItsOrderWhileLargeMessagesInterleave() throws IOException {
        try (var pair = new Pair(10, 100 * MBIT, with(ON), with(ON))) {
            var chance = new Random(3);
            var sent = new ArrayList<Bytes>();
            for (var i = 0; i < 300; i++) {
                var lane = List.of(Priority.values()).get(chance.nextInt(3));
                var length = chance.nextInt(1 << chance.nextInt(19));
                sent.add(Bytes.of("%s %d %s".formatted(lane, i, "x".repeat(length))));
                assertThat(pair.a.send("b", sent.getLast(), lane)).isTrue();
            }
            until(() -> pair.atB.received().size() == sent.size());
            var lanes = Collectors.groupingBy((Bytes message) -> message.at(0));
            assertThat(
                            pair.atB.received().stream()
                                    .collect(lanes)
                                    .equals(sent.stream().collect(lanes)))
                    .isTrue();
        }
    }

    @Test
    void aBacklogFillsALongFastLine() throws IOException {
        try (var pair = new Pair(150, 100 * MBIT, LineOptions.USUAL, LineOptions.USUAL)) {
            var message = noise(1_000_000);
            IntStream.range(0, 100).forEach(_ -> pair.a.send("b", message));
            until(() -> pair.relays.carried() > 10_000_000);
            // The best second counts: on a busy machine the relay itself falls behind.
            var best = 0.0;
            while (pair.relays.carried() < 80_000_000 && best < 0.9) {
                var before = pair.relays.carried();
                var began = System.nanoTime();
                until(() -> pair.relays.carried() > before + 100 * MBIT);
                var seconds = (System.nanoTime() - began) / 1e9;
                best = Math.max(best, (pair.relays.carried() - before) / seconds / (100 * MBIT));
            }
            assertThat(best).isGreaterThan(0.8);
        }
    }

    @Test
    void aDistantPeerGetsCompressedDataUnlessEitherEndRefuses() throws IOException {
        var orders = orders(5_000);
        for (var modes : List.of(List.of(AUTO, AUTO), List.of(OFF, ON), List.of(ON, OFF))) {
            try (var pair = new Pair(20, 0, with(modes.get(0)), with(modes.get(1)))) {
                var compresses = !modes.contains(OFF);
                until(() ->
                        pair.line().roundTrip().isPresent()
                                && pair.line().isCompressed() == compresses);
                pair.a.send("b", orders);
                until(() ->
                        pair.line().plainBytes() > orders.length()
                                && !pair.atB.received().isEmpty());

                assertThat(pair.atB.received().getFirst().equals(orders)).isTrue();
                assertThat(pair.line().roundTrip().orElseThrow().toMillis())
                        .isGreaterThanOrEqualTo(20);
                assertThat(pair.line().wireBytes() < orders.length() / 4).isEqualTo(compresses);
                assertThat(pair.relays.carried() < orders.length() / 4).isEqualTo(compresses);
            }
        }
    }

    @Test
    void aLimitedRateHoldsBackOnlyBulkData() throws IOException {
        var limited = new LineOptions(AUTO, Bandwidth.parse("2mbit"));
        try (var pair = new Pair(0, 0, limited, LineOptions.USUAL)) {
            var began = System.nanoTime();
            pair.a.send("b", noise(500_000));
            until(() -> pair.relays.carried() > 50_000);
            pair.deliver(Priority.CONSENSUS);
            assertThat(pair.atB.received().getFirst().length()).isLessThan(10);
            until(() -> pair.atB.received().size() == 2);
            assertThat((System.nanoTime() - began) / 1e9).isBetween(1.9, 6.0);
        }
    }
}
