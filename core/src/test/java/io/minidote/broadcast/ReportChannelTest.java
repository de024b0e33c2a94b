package io.minidote.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ReportChannelTest {
    private static final List<ReplicaId> IDS =
            List.of(new ReplicaId("a", 1), new ReplicaId("b", 2), new ReplicaId("c", 3));
    private static final Optional<PeerMessage.TimeOfDay> GREETING =
            Optional.of(new PeerMessage.TimeOfDay(Instant.EPOCH, Optional.empty()));

    private record Sent(int to, PeerMessage.Report report, ReportState state) {}

    private final SplittableRandom random = new SplittableRandom(1);

    private ReportChannel channel() {
        return new ReportChannel(IDS.getFirst(), random.nextInt());
    }

    private VectorClock clock() {
        var clock = VectorClock.EMPTY;
        for (var id : IDS) {
            clock = clock.with(id, random.nextInt(3));
        }
        return clock;
    }

    private ReportChannel.Content content(boolean forwards) {
        var clock = clock();
        var some = new TreeSet<>(clock().replicas());
        return new ReportChannel.Content(
                new ReportState(
                        clock,
                        clock.meet(clock()),
                        some,
                        random.nextBoolean() ? Optional.of(clock()) : Optional.empty()),
                HybridTime.ZERO,
                new Routing(some, some, some, forwards));
    }

    @Test
    void reportsAreReadAsWrittenDespiteLossesReorderingAndRestarts() {
        var ends = new ReportChannel[] {channel(), channel()};
        var underWay = new ArrayList<Sent>();
        var changes = 0;
        for (var i = 0; i < 10_000; i++) {
            var from = random.nextInt(2);
            ends[from] = random.nextInt(200) == 0 ? channel() : ends[from];
            var content = content(true);
            underWay.add(
                    new Sent(
                            1 - from,
                            ends[from].write(
                                    content, GREETING.filter(_ -> random.nextInt(4) == 0), true),
                            content.state()));
            if (underWay.size() > 3) {
                var sent = underWay.remove(random.nextInt(4));
                var read =
                        random.nextInt(5) == 0
                                ? Optional.<ReportChannel.Content>empty()
                                : ends[sent.to()].read(sent.report());
                read.ifPresent(it -> assertThat(it.state()).isEqualTo(sent.state()));
                changes += read.isPresent() && sent.report().base() != 0 ? 1 : 0;
            }
        }
        assertThat(changes).isGreaterThan(5_000);
    }

    @Test
    void anOvertakenReportDoesNotChangeTheRouting() {
        var sender = new ReportChannel(IDS.getFirst(), -2);
        var receiver = channel();
        var first = sender.write(content(true), GREETING, true);
        var second = content(false);
        assertThat(receiver.read(sender.write(second, GREETING, true))).contains(second);
        assertThat(receiver.read(first).orElseThrow().routing()).isEqualTo(second.routing());
    }
}
