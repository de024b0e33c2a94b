package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.limit.Allowance;
import io.minidote.limit.Limit;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Location;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// One limit for three replicas.
class LenderTest {

    private static final long DAY = 86_400_000;
    private static final Location NAME = new Location(Bytes.of("0"), Bytes.of("api"));

    private final Cluster cluster = Cluster.running("a", "b", "c");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");
    private final Machine c = cluster.machine("c");
    private Limit limit = new Limit(NAME, 60, DAY);

    private Allowance take(Machine at, long cost) {
        return (Allowance)
                ((Response.Updated) at.update(VectorClock.EMPTY, limit.take(cost))).result();
    }

    /// The rights that a patient client gets.
    private long drain(Machine at, long cost) {
        var taken = 0L;
        for (var i = 0; i < limit.most() / cost + 10; i++) {
            taken += take(at, cost).allowed() ? cost : 0;
            cluster.pass(100);
        }
        return taken;
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "61, 1", "60, 60", "100, 7"})
    void oneReplicaCanUseTheWholeLimit(long most, long cost) {
        limit = new Limit(NAME, most, DAY);
        assertThat(drain(c, cost)).isEqualTo(most - most % cost);
        assertThat(drain(a, 1)).isEqualTo(most % cost);
        var refused = take(b, 1);
        assertThat(refused.remaining()).isZero();
        assertThat(refused.retryAfter()).isPositive().isEqualTo(refused.resetAfter());
    }

    @Test
    void rightsArriveBeforeTheyAreNeeded() {
        for (var i = 0; i < 55; i++) {
            assertThat(take(b, 1).allowed()).as("request %d", i).isTrue();
            cluster.pass(10);
        }
    }

    @Test
    void eachSideOfACutHasItsSharesAlsoAfterARestart() {
        take(a, 1);
        cluster.settle();
        cluster.cutOff("c");
        c.restart();
        cluster.settle();
        assertThat(drain(a, 1)).isEqualTo(39);
        assertThat(drain(c, 1)).isEqualTo(20);
        c.restart();
        cluster.heal("c");
        cluster.settle();
        assertThat(drain(b, 1) + drain(c, 1)).isZero();
    }

    @Test
    void lentRightsReturnWithTheNextWindowAndOldWindowsAreFreed() {
        assertThat(drain(a, 1)).isEqualTo(60);
        cluster.cutOff("c");
        cluster.pass(DAY);
        assertThat(drain(c, 1)).isEqualTo(20);
        cluster.heal("c");
        cluster.pass(2 * DAY);
        cluster.settle();
        cluster.settle();
        assertThat(a.view.objects().entries(Limit.BUCKET))
                .allMatch(entry -> entry.key().key().text().startsWith("known "));
    }

    @Test
    void refusalsDoNotFillTheLog() {
        cluster.cutOff("c");
        take(c, 20);
        take(c, 1);
        var frames = c.log.size();
        assertThat(take(c, 1).retryAfter()).hasMillis(100);
        assertThat(take(c, 0).remaining()).isEqualTo(40);
        assertThat(c.log).hasSize(frames);
    }

    @Test
    void theShareOfAForgottenMemberGoesToTheOthers() {
        cluster.cutOff("c");
        RemovalScenario.forget(a, "c");
        cluster.settle();
        assertThat(drain(b, 1)).isEqualTo(60);
    }

    /// b still divides by two, while the others divide by three.
    @Test
    void aJoinDuringACutAddsNoRights() {
        cluster.cutOff("c");
        RemovalScenario.forget(a, "c");
        cluster.settle();
        cluster.wipe("c", 33);
        cluster.heal("c");
        cluster.cutOff("b").settle();
        var joined = cluster.machine("c");

        assertThat(drain(b, 1)).isEqualTo(30);
        assertThat(drain(joined, 1) + drain(a, 1)).isEqualTo(20);
        cluster.heal("b");
        cluster.settle();
        cluster.cutOff("c");
        assertThat(drain(joined, 1)).isEqualTo(10);
    }
}
