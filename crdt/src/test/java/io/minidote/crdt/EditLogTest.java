package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class EditLogTest {

    private static Edit any(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> new Edit.Append(Bytes.of("not packed"));
            case 1 -> new Edit.SetRange(random.nextInt(1_000), Bytes.of(random.nextInt(99)));
            default -> new Edit.SetBit(random.nextInt(100_000), random.nextBoolean());
        };
    }

    /// Reads leave checkpoints in the blocks. Most begin near the end, as after the edit of a peer.
    @Test
    void hasTheEntriesAfterAnyPlaceWhileItGrows() {
        var random = new Random(1);
        var log = EditLog.EMPTY;
        var all = new TreeSet<Edits.Entry>();
        var ranks = new long[3];
        var counters = new long[3];
        for (var i = 0; i < 1_500; i++) {
            var origin = random.nextInt(3);
            ranks[origin] += 1 + random.nextInt(3);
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
}
