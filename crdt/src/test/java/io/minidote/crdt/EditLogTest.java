package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EditLogTest {

    private static Edit any(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> new Edit.Append(Bytes.of("not packed"));
            case 1 -> new Edit.SetRange(random.nextInt(1_000), Bytes.of(random.nextInt(99)));
            default -> new Edit.SetBit(random.nextInt(100_000), random.nextBoolean());
        };
    }

    /// Reads leave checkpoints in the blocks. Most begin near the end, as after the edit of a peer.
    @ParameterizedTest
    @ValueSource(longs = {0, EditRanks.TIMED - 300})
    void hasTheEntriesAfterAnyPlaceWhileItGrows(long start) {
        var random = new Random(1);
        var log = EditLog.EMPTY;
        var all = new TreeSet<Edits.Entry>();
        var ranks = new long[] {start + 1, start + 1, start + 1};
        var counters = new long[3];
        for (var i = 0; i < 1_500; i++) {
            var origin = random.nextInt(3);
            ranks[origin] += random.nextInt(3) << (random.nextBoolean() ? EditRanks.TURN_BITS : 0);
            counters[origin] += 1 + random.nextInt(50);
            var dot = new Dot(new ReplicaId("r" + origin, 1), counters[origin]);
            var entry = new Edits.Entry(ranks[origin], dot, any(random), List.of());
            log = log.with(entry);
            all.add(entry);

            var back = random.nextInt(Math.min(all.size(), random.nextInt(9) == 0 ? 400 : 40));
            var from = all.reversed().stream().skip(back).findFirst().orElseThrow();
            assertThat(log.after(from.place())).containsExactlyElementsOf(all.tailSet(from, false));
        }
    }

    /// The lanes have several blocks each, and some entries come from old views.
    @Test
    void everyChangeMatchesThatOfASortedSet() {
        var random = new Random(2);
        var log = EditLog.EMPTY;
        var all = new TreeSet<Edits.Entry>();
        var ids = List.of(new ReplicaId("a", 1), new ReplicaId("b", 1));
        var clock = VectorClock.EMPTY;
        var rank = EditRanks.TIMED + 1_000;
        for (var i = 1; i <= 4_000; i++) {
            var origin = ids.get(random.nextInt(2));
            var first = new Dot(origin, clock.get(origin) + 1);
            rank += random.nextInt(3) == 0 ? random.nextInt(40) : 0;
            var own = random.nextInt(50) == 0 ? rank - random.nextInt(900) : rank;
            var added = new ArrayList<Edits.Entry>();
            for (var left = random.nextInt(9) == 0 ? 3 : 1; left > 0; left--) {
                added.add(new Edits.Entry(own, first.plus(added.size()), any(random), List.of()));
            }
            log = added.size() == 1 ? log.with(added.getFirst()) : log.with(added);
            log = i % 97 == 0 ? log.packed() : log;
            clock = clock.with(added.getLast().dot());
            if (random.nextInt(20) == 0) {
                var raised = ++rank;
                log = log.raised(first, raised);
                added.replaceAll(entry -> entry.withRank(raised));
            }
            all.addAll(added);
            if (i % 400 == 0) {
                var seen = VectorClock.EMPTY.with(origin, clock.get(origin) / 3);
                var dot = new Dot(new ReplicaId("c", 1), i);
                log = log.without(new Stamp(dot, dot, seen, HybridTime.ZERO));
                all.removeIf(entry -> seen.contains(entry.dot()));
                var place = all.stream().skip(30).findFirst().orElseThrow().place();
                log = log.behind(place);
                all.removeIf(place::reaches);

                assertThat(log.toString()).isEqualTo(all.toString());
                assertThat(List.of(log.first(), log.last(), log.size()))
                        .isEqualTo(List.of(all.first().place(), all.last(), all.size()));
            }
        }
    }
}
