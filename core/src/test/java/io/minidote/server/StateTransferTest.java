package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.FailoverSettings.BarrierMode;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.state.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A new replica gets the state of another, not its log.
@InEachLayout
class StateTransferTest extends TransferScenario {

    @Test
    void aFreshReplicaIsGivenTheStateAndNotTheLog() {
        var cluster = Cluster.running("a", "b");
        fill(cluster.machine("a"), "a");
        cluster.settle();
        cluster.wipe("b", 77);
        cluster.settle();
        var b = cluster.machine("b");
        assertThat(adopted(b)).isTrue();
        assertThat(b.log).hasSizeLessThan(10); // joins and departures that came later
        assertThat(b.update(increment(1))).isInstanceOf(Response.Updated.class);
        cluster.settle();
        assertConverged(cluster);
    }

    @Test
    void aFreshReplicaGetsAllDataFromPrunedPeers() {
        var cluster = Cluster.running("a", "b", "c");
        fill(cluster.machine("a"), "a");
        cluster.settle();
        cluster.pruneAll();
        cluster.wipe("c", 77);
        cluster.settle();
        assertThat(cluster.machine("c").update(increment(1))).isInstanceOf(Response.Updated.class);
        cluster.settle();
        assertConverged(cluster);
    }

    @Test
    void aReplicaWithPartOfTheStateServesNoClient() {
        var cluster = Cluster.running("a", "b");
        fill(cluster.machine("a"), "a");
        cluster.settle();
        cluster.chunkBytes = 100;
        cluster.wipe("b", 77);
        var b = cluster.machine("b");
        cluster.fate =
                message ->
                        isChunk(message) && ((PeerMessage.State) message.content()).index() >= 12
                                ? List.of()
                                : List.of(message);
        cluster.settle();
        assertSameContent(b.view, View.EMPTY);
        assertThat(b.update(increment(1))).isInstanceOf(Response.Loading.class);
        cluster.fate = List::of;
        cluster.settle();
        assertThat(b.update(increment(1))).isInstanceOf(Response.Updated.class);
    }

    @Test
    void anIncompleteReplicaReportsItsProgress() {
        var cluster = Cluster.running("a", "b");
        fill(cluster.machine("a"), "a");
        cluster.settle();
        cluster.chunkBytes = 100;
        cluster.wipe("b", 77);
        var progress = new ArrayList<String>();
        cluster.fate =
                message -> {
                    if (message.content() instanceof PeerMessage.AskForState) {
                        progress.add(status(cluster.machine("b")).progress());
                    }
                    return List.of(message);
                };
        cluster.settle();
        assertThat(progress)
                .startsWith("joining the cluster")
                .anyMatch(it ->
                        it.matches(
                                "joining the cluster: [345]\\d % of a's state \\(\\d KiB of \\d+ KiB, copying\\)"));
    }

    @Test
    void theStatusShowsTheProgressOfEachTransfer() {
        var cluster = Cluster.running("a", "b");
        fill(cluster.machine("a"), "a");
        cluster.settle();
        cluster.chunkBytes = 100;
        cluster.wipe("b", 77);
        var before = status(cluster.machine("a")).states();
        var given = new ArrayList<Status.Transfer>();
        var fetched = new ArrayList<Status.Transfer>();
        cluster.fate =
                message -> {
                    if (isChunk(message)) {
                        given.addAll(status(cluster.machine("a")).states().giving());
                        status(cluster.machine("b")).states().fetching().ifPresent(fetched::add);
                    }
                    return List.of(message);
                };
        cluster.settle();
        assertThat(given)
                .allMatch(it -> it.peer().equals(new ReplicaId("b", 77)))
                .anyMatch(it -> it.percent() > 20 && it.percent() < 80)
                .isSortedAccordingTo(Comparator.comparing(Status.Transfer::percent));
        assertThat(fetched)
                .startsWith(
                        new Status.Transfer(
                                new ReplicaId("a", 1), Status.Transfer.Stage.WAITING, 0, 0, 0))
                .isSortedAccordingTo(Comparator.comparing(Status.Transfer::percent));
        var donor = status(cluster.machine("a")).states();
        var asker = status(cluster.machine("b")).states();
        assertThat(donor.giving()).isEmpty();
        assertThat(asker.fetching()).isEmpty();
        assertThat(donor.given()).isEqualTo(before.given() + 1);
        assertThat(asker.fetched()).isOne();
        assertThat(asker.bytesFetched())
                .isEqualTo(donor.bytesGiven() - before.bytesGiven())
                .isGreaterThan(3_000);
    }

    @Test
    void twoReplicasJoinAtOnce() {
        var cluster = Cluster.running("a", "b", "c");
        fill(cluster.machine("a"), "a");
        cluster.settle();
        cluster.chunkBytes = 100;
        cluster.wipe("b", 77);
        cluster.wipe("c", 78);
        cluster.settle();
        assertThat(cluster.machine("b").update(increment(1))).isInstanceOf(Response.Updated.class);
        assertThat(cluster.machine("c").update(increment(2))).isInstanceOf(Response.Updated.class);
        cluster.settle();
        assertConverged(cluster);
        assertThat(cluster.machine("a").value(COUNTER)).isEqualTo(3L);
    }

    @Test
    void moreThanMayBeServedAtATimeWaitTheirTurn() {
        var cluster = Cluster.running("a", "b", "c", "d", "e");
        fill(cluster.machine("a"), "a");
        cluster.settle();
        cluster.chunkBytes = 100;
        var incarnation = 70;
        for (var name : List.of("b", "c", "d", "e")) {
            cluster.wipe(name, incarnation++);
        }
        cluster.settle();
        cluster.settle();
        assertConverged(cluster);
        assertThat(cluster.machine("e").update(increment(1))).isInstanceOf(Response.Updated.class);
        assertThat(cluster.machine("a").transfers.outgoing).isEmpty();
    }

    @Test
    void theDonorGoesOnWorkingAndSendsWhatComesAfterItsState() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        fill(a, "a");
        cluster.settle();
        cluster.chunkBytes = 100;
        cluster.wipe("b", 77);
        cluster.fate =
                message -> {
                    if (isChunk(message)) {
                        a.update(increment(1));
                    }
                    return List.of(message);
                };
        cluster.settle();
        assertThat((long) a.value(COUNTER)).isGreaterThan(20);
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(a.value(COUNTER));
        assertConverged(cluster);
    }

    @Test
    void aMemberThatWaitsForItsTurnNamesTheLimitAndServesNoOldData() {
        var cluster = Cluster.running("a", "b", "c", "d");
        var donor = cluster.machine("a");
        var away = List.of("b", "c", "d");
        away.forEach(name -> cluster.cut("a", name));
        fill(donor, "a");
        cluster.settle();
        donor.prune();
        donor.holdFiles = true;
        mend(cluster);
        for (var name : away) {
            cluster.machine(name).restart();
            cluster.machine(name)
                    .step(
                            new Input.CheckIdentity(Duration.ofSeconds(3)),
                            new Input.CatchUp(
                                    new FailoverSettings(
                                            Duration.ofSeconds(30), BarrierMode.CHANGES, true)));
        }
        cluster.introduce("a", "b", "c", "d");

        for (var i = 0; i < 200; i++) {
            cluster.pass(100);
        }

        assertThat(away)
                .map(cluster::machine)
                .noneMatch(each -> each.replica.isReadable())
                .filteredOn(each -> each.notes.toString().contains("limit.transfers"))
                .hasSize(1);
    }
}
