package io.minidote.server;

import static io.minidote.server.RemovalScenario.BUCKET;
import static io.minidote.server.RemovalScenario.SET;
import static io.minidote.server.RemovalScenario.add;
import static io.minidote.server.RemovalScenario.increment;
import static io.minidote.server.RemovalScenario.unshared;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A forgotten node has written a key twice during its time to live. That time has ended before the
/// node returns, and the reissues take longer than the members wait before they remove a key.
class ReissuedExpiryTest {

    private final Cluster cluster = Cluster.marking("a", "c");
    private final Cluster.Machine old = cluster.machine("c");

    @Test
    void aKeyThatWasExtendedInTimeKeepsItsContent() {
        writeTwice(add("second"), expireIn(3_600_000));
        reissueSlowly();
        assertThat(cluster.machine("a").view.read(SET).value())
                .containsExactly(Bytes.of("first"), Bytes.of("second"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLongPauseOrARestartBeforeTheExtensionRemovesNothing(boolean restarts) {
        writeTwice(add("second"), expireIn(3_600_000));
        var updates = comeBack();
        var machine = cluster.machine("c");
        var _ = new Successor(machine).reissueAll(updates.subList(0, updates.size() - 1));
        if (restarts) {
            machine.restart();
        }
        pass(20);
        var _ = new Successor(machine).reissue(updates.getLast());
        pass(1);
        assertThat(cluster.machine("a").view.read(SET).value())
                .containsExactly(Bytes.of("first"), Bytes.of("second"));
    }

    /// The value is new, but older than the end of the life that it meets.
    @Test
    void aLateReissueTakesThePlaceOfNoExpiredContent() {
        cluster.isolate("c");
        var string = new Key<>(BUCKET, SET.key(), StringValue.TYPE);
        old.update(new Change<>(string, new StringValue.Operation.Assign(Bytes.of("first"))));
        old.update(expireIn(3_600_000));
        var updates = comeBack();
        cluster.isolate("c");
        cluster.machine("a").update(add("other"), expireIn(1_000));
        pass(5);
        var _ = new Successor(cluster.machine("c")).reissueAll(updates);
        cluster.heal("c");
        pass(5);

        assertThat(cluster.machine("a").view.read(SET).value()).containsExactly(Bytes.of("other"));
    }

    @Test
    void aKeyThatHasExpiredStaysGone() {
        writeTwice(add("second"));
        reissueSlowly();
        cluster.settle();
        cluster.settle();
        assertThat(cluster.machine("a").view.objects().get(SET).exists()).isFalse();
    }

    @Test
    void theReissuesBecomeStableWhenTheyEndOrAnObstacleLasts() {
        writeTwice(add("second"));
        var updates = comeBack();
        var machine = cluster.machine("c");
        var successor = new Successor(machine);
        var _ = successor.reissue(updates.getFirst());
        var first = machine.view.clock();
        pass(8);
        machine.step(new Input.ReissueWaits(Optional.of("memory")));
        pass(3);
        assertThat(cluster.machine("a").view.stable().covers(first)).isFalse();
        pass(5);
        assertThat(cluster.machine("a").view.stable().covers(first)).isTrue();

        var _ = successor.reissue(updates.get(1));
        machine.step(new Input.ReissueWaits(Optional.empty()));
        var second = machine.view.clock();
        machine.step(new Input.AllReissued());
        pass(8);
        assertThat(cluster.machine("a").view.stable().covers(second)).isTrue();
    }

    private Change<?, ?, ?> expireIn(long millis) {
        return new Change<>(
                new Key<>(BUCKET, SET.key(), Expiry.TYPE),
                new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + millis));
    }

    private void writeTwice(Change<?, ?, ?>... second) {
        cluster.isolate("c");
        old.update(add("first"), expireIn(2_000));
        for (var i = 0; i < 20; i++) {
            old.update(increment(1));
        }
        old.update(second);
    }

    private List<Tagged<Transaction>> comeBack() {
        var written = old.view.clock().get(old.id);
        cluster.settle();
        cluster.machine("a").forgetByForce("c");
        cluster.settle();
        cluster.wipe("c", 33);
        cluster.heal("c");
        cluster.settle();
        cluster.machine("c").atStart = List.of(new Input.Reissuing(Optional.empty()));
        cluster.machine("c").step(new Input.Reissuing(Optional.empty()));
        var cut = cluster.machine("c").view.membership().retired().get(old.id).at();
        return unshared(old, cut).stream()
                .filter(update -> update.first().counter() <= written)
                .flatMap(whole -> Sections.split(whole).stream())
                .toList();
    }

    private void reissueSlowly() {
        var updates = comeBack();
        var successor = new Successor(cluster.machine("c"));
        for (var update : updates) {
            var _ = successor.reissue(update);
            pass(1);
        }
        cluster.machine("c").step(new Input.AllReissued());
        assertThat(successor.listed).isEmpty();
    }

    private void pass(int seconds) {
        for (var i = 0; i < 10 * seconds; i++) {
            cluster.pass(100);
        }
    }
}
