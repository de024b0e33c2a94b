package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Status;
import io.minidote.replica.Status.Transfer.Stage;
import io.minidote.server.Cluster.Machine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One of three replicas has lost its disk, and has received half of a state.
@Tag("slow")
class InterruptedTransferTest extends TransferScenario {

    private final Cluster cluster = Cluster.running("a", "b", "c");
    private Machine donor = cluster.machine("a");
    private Machine receiver = cluster.machine("c");
    private long size;

    @BeforeEach
    void receiveHalf() {
        for (var i = 0; i < 30; i++) {
            var key = new Key<>(BUCKET, Bytes.of("k" + i), StringValue.TYPE);
            var value = Bytes.of("x".repeat(100_000));
            donor.update(new Change<>(key, new StringValue.Operation.Assign(value)));
        }
        cluster.settle();
        cluster.chunkBytes = 30_000;
        cluster.wipe("c", 77);
        receiver = cluster.machine("c");
        cluster.fate =
                message -> {
                    if (message.content() instanceof PeerMessage.State state
                            && state.index() >= 50) {
                        donor = cluster.machine(message.from());
                        donor.holdFiles = true;
                    }
                    return List.of(message);
                };
        for (var i = 0; i < 200 && !donor.holdFiles; i++) {
            cluster.pass(100);
        }
        cluster.fate = List::of;
        size = fetching().total();
        assertThat(fetching().percent()).isBetween(40, 90);
    }

    private Status.Transfer fetching() {
        return status(receiver).states().fetching().orElseThrow();
    }

    private void passSeconds(int seconds) {
        for (var i = 0; i < seconds; i++) {
            cluster.pass(1_000);
        }
    }

    private static void releaseFiles(Machine machine) {
        var results = machine.heldResults.toArray(Input[]::new);
        machine.heldResults.clear();
        machine.holdFiles = false;
        machine.step(results);
    }

    private void finish() {
        mend(cluster);
        releaseFiles(donor);
        cluster.settle();
        assertConverged(cluster);
        assertThat(donor.transfers.outgoing).isEmpty();
    }

    private void assertFetched(long bytes) {
        finish();
        assertThat(status(receiver).states().bytesFetched()).isEqualTo(bytes);
    }

    @Test
    void aDonorMayWorkForMinutesOnItsNextChunk() {
        passSeconds(240);
        assertThat(fetching().stage()).isEqualTo(Stage.WAITING);
        assertThat(receiver.notes).anyMatch(it -> it.endsWith("waiting for the donor"));
        assertFetched(size);
    }

    @Test
    void theDonorMayBeAwayForAMinuteAlthoughAnotherIsReachable() {
        cluster.isolate(donor.id.name());
        passSeconds(65);
        assertThat(fetching().stage()).isEqualTo(Stage.INTERRUPTED);
        assertFetched(size);
        assertThat(receiver.notes)
                .anyMatch(it -> it.matches("the transfer .* continues at .* MiB"));
    }

    @Test
    void requestsMayBeLostForAMinute() {
        cluster.cut.add("c" + donor.id.name());
        passSeconds(65);
        assertFetched(size);
    }

    @Test
    void theReceiverMayBeAwayForMinutes() {
        cluster.isolate("c");
        passSeconds(500);
        assertFetched(size);
    }

    /// On a line that has become slow, greetings wait behind the chunks in its buffers.
    @Test
    void chunksCountWhileNoGreetingArrives() {
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.Hello
                                ? List.of()
                                : List.of(message);
        passSeconds(20);
        releaseFiles(donor);
        passSeconds(2);
        assertThat(adopted(receiver)).isTrue();
        assertFetched(size);
    }

    @Test
    void anOutageWhileTheStateIsLoadedCostsNoByte() {
        receiver.holdFiles = true;
        releaseFiles(donor);
        passSeconds(1);
        assertThat(fetching().stage()).isEqualTo(Stage.LOADING);
        cluster.isolate("c");
        passSeconds(65);
        releaseFiles(receiver);
        passSeconds(1);
        assertThat(adopted(receiver)).isTrue();
        assertFetched(size);
    }

    @Test
    void oneNewClusterIsFoundedIfAllMembersLoseTheirDisks() {
        cluster.wipe("a", 78);
        cluster.wipe("b", 79);
        passSeconds(40);
        cluster.machine("a").update(increment(1));
        cluster.settle();
        assertThat(adopted(receiver)).isTrue();
        assertConverged(cluster);
    }

    @Test
    void theReceiverContinuesAfterARestart() {
        var before = fetching().bytes();
        receiver.restart();
        assertFetched(size - before);
    }

    @Test
    void bothFilesGoAfterTenSilentMinutes() {
        cluster.isolate("c");
        passSeconds(610);
        assertThat(donor.transfers.outgoing).isEmpty();
        assertThat(receiver.transfers.received).isEmpty();
        assertThat(keptLog()).isEqualTo(Action.KeepLog.NOTHING);
        finish();
    }

    @Test
    void aDonorThatStaysSilentIsReplaced() {
        cluster.isolate(donor.id.name());
        passSeconds(85);
        assertThat(adopted(receiver)).isTrue();
        assertFailure("the donor is silent");
    }

    @Test
    void aDonorWhoseProcessHasEndedIsReplacedSoon() {
        cluster.isolate(donor.id.name());
        for (var i = 0; i < 15; i++) {
            receiver.step(new Input.DonorDown(donor.id));
            passSeconds(1);
        }
        assertThat(adopted(receiver)).isTrue();
    }

    @Test
    void aRestartOfTheDonorIsNamed() {
        donor.restart();
        finish();
        assertFailure("it no longer has the file");
    }

    @Test
    void aFailedFileIsNamedAtBothEnds() {
        var number = donor.transfers.outgoing.keySet().iterator().next();
        donor.step(new Input.SendFailed(number, "the disk is full"));
        finish();
        assertFailure("the donor reports: the disk is full");
        assertThat(donor.notes).anyMatch(it -> it.endsWith("the disk is full"));
    }

    private void assertFailure(String reason) {
        assertThat(status(receiver).states().failure().orElseThrow()).contains(reason);
        assertThat(receiver.notes).anyMatch(it -> it.contains(reason));
    }

    /// A receiver that has missed the announcement does so after three silent requests.
    @Test
    void aReceiverThatBeginsAgainGetsTheSameFile() {
        donor.wanted.clear();
        receiver.transfers.drop();
        receiver.restart();
        cluster.cut(donor.id.name().equals("a") ? "b" : "a", "c");
        passSeconds(4);
        assertFetched(size);
        assertThat(donor.wanted).noneMatch(Action.WriteState.class::isInstance);
    }

    @Test
    void theDonorKeepsItsLogUntilTheReceiverHasCaughtUp() {
        donor.update(increment(1));
        assertThat(keptLog().from()).isLessThan(donor.synced);
        assertThat(keptLog().bytes()).isBetween(size, 3 * size);
        finish();
        assertThat(keptLog()).isEqualTo(Action.KeepLog.NOTHING);
    }

    @Test
    void thePrunedLogOfAThirdMemberCausesNoSecondTransfer() {
        var third = cluster.machine(donor.id.name().equals("a") ? "b" : "a");
        third.update(increment(1));
        passSeconds(1);
        third.prune();
        passSeconds(1);
        assertFetched(size);
    }

    @Test
    void thePrunedLogOfAThirdMemberSendsTheRequestToTheDonor() {
        finish();
        var third = cluster.machine(donor.id.name().equals("a") ? "b" : "a");
        var asked = new ArrayList<String>();
        cluster.fate =
                message -> {
                    if (message.content() instanceof PeerMessage.Pull) {
                        asked.add(message.to());
                    }
                    return message.content() instanceof PeerMessage.Updates
                                    && message.to().equals("c")
                            ? List.of()
                            : List.of(message);
                };
        third.update(increment(1));
        cluster.pass(100);
        cluster.pass(100);
        assertThat(asked).doesNotContain(donor.id.name());

        var pruned = new PeerMessage.Pruned(third.id, 1_000);
        var id = third.view.membership().cluster();
        receiver.step(new Input.Received(new Envelope(third.id, id, pruned)));
        assertThat(asked).contains(donor.id.name());
        cluster.fate = List::of;
        passSeconds(3);
        assertFetched(size);
    }

    private Action.KeepLog keptLog() {
        return (Action.KeepLog)
                donor.wanted.stream().filter(Action.KeepLog.class::isInstance).toList().getLast();
    }

    @Test
    void theStatusHasTheRateAndTheTimeLeft() {
        cluster.pass(1_000);
        assertThat(fetching().text()).matches("[12]\\.\\d MiB of 2\\.9 MiB, .*iB/s, \\d s left");
    }
}
