package io.minidote.doors.redis.backpressure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LargeRequestsTest {

    private boolean isCrowded = true;
    private long now;
    private final LargeRequests requests =
            new LargeRequests(() -> false, () -> isCrowded, () -> now);
    private final List<Integer> woken = new ArrayList<>();
    private final List<Runnable> clients =
            IntStream.range(0, 100).<Runnable>mapToObj(i -> () -> woken.add(i)).toList();

    private long admitted() {
        return clients.stream().filter(client -> requests.admits(client, false)).count();
    }

    private void passTurns(int count) {
        for (var i = 0; i < count; i++) {
            now += LargeRequests.TURN.toNanos() + 1;
            requests.check();
        }
    }

    @Test
    void clientsTakeTurnsOnlyWhileInputIsCrowded() {
        assertThat(admitted()).isOne();
        requests.leave(clients.getFirst(), true);
        assertThat(woken).containsExactly(1);
        isCrowded = false;
        requests.check();
        assertThat(woken).contains(99);
        assertThat(admitted()).isEqualTo(100);
    }

    @Test
    void stalledClientsDelayOthersBriefly() {
        assertThat(admitted()).isOne();
        passTurns(4);
        assertThat(admitted()).isEqualTo(100);
    }

    @Test
    void turnLastsWhileItsRequestAdvancesOrWaitsForTheNode() {
        assertThat(admitted()).isOne();
        now += 2 * LargeRequests.TURN.toNanos();
        requests.admits(clients.getFirst(), true);
        requests.check();
        requests.awaitsNode(clients.getFirst());
        passTurns(7);
        assertThat(admitted()).isOne();
    }
}
