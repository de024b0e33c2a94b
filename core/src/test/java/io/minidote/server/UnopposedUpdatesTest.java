package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.DisableWinsFlag;
import io.minidote.crdt.Key;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Asked;
import io.minidote.server.Cluster.Machine;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A lone replica drops metadata of its updates at once, unless an interactive transaction may be
/// concurrent with them.
class UnopposedUpdatesTest {

    private static final Key<DisableWinsFlag, DisableWinsFlag.Operation, DisableWinsFlag.Operation>
            FLAG = new Key<>(Bytes.of("b"), Bytes.of("flag"), DisableWinsFlag.TYPE);

    private static final Change<?, ?, ?> ENABLE =
            new Change<>(FLAG, new DisableWinsFlag.Operation.Enable());
    private static final Change<?, ?, ?> DISABLE =
            new Change<>(FLAG, new DisableWinsFlag.Operation.Disable());

    private final Cluster cluster = Cluster.running("a");
    private final Machine a = cluster.machine("a");

    private Input open(CallId id) {
        return new Input.Open(id, VectorClock.EMPTY, cluster.now.plusSeconds(60));
    }

    private Response commit(Response opened, Change<?, ?, ?> change) {
        var number = ((Response.Opened) opened).transaction();
        return a.ask(id -> new Input.Commit(id, number, Change.all(List.of(change))));
    }

    @Test
    void updatesWaitForStabilityWhileATransactionIsOpen() {
        var opened = a.ask(this::open);
        a.update(DISABLE);
        assertThat(commit(opened, ENABLE)).isInstanceOf(Response.Updated.class);
        assertThat(a.value(FLAG)).as("the disable was concurrent, and wins").isEqualTo(false);
    }

    @Test
    void aTransactionBeginsWithTheUpdatesThatAreUnopposed() {
        a.holdDisk = true;
        a.update(DISABLE);
        a.step(open(new Asked("open")));
        a.update(DISABLE);
        assertThat(a.answer("open")).isEqualTo(Cluster.NOT_YET);
        a.holdDisk = false;
        a.persist();
        assertThat(commit(a.answer("open"), ENABLE)).isInstanceOf(Response.Updated.class);
        assertThat(a.value(FLAG)).as("it was enabled after all of that").isEqualTo(true);
    }

    /// Otherwise it may have to wait for ever.
    @Test
    void updatesBehindATransactionThatIsAboutToBeginAreNotUnopposed() {
        a.holdDisk = true;
        a.update(DISABLE);
        a.step(open(new Asked("open")));
        a.synced = a.logFrom + a.log.size();
        a.step(
                new Input.Update(
                        new Asked("late"),
                        VectorClock.EMPTY,
                        cluster.now.plusSeconds(5),
                        Change.all(List.of(DISABLE))));
        assertThat(commit(a.answer("open"), ENABLE)).isEqualTo(Cluster.NOT_YET);
        a.holdDisk = false;
        a.persist();
        assertThat(a.value(FLAG)).as("the late disable was concurrent, and wins").isEqualTo(false);
    }
}
