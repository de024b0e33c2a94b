package io.minidote.node.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import io.minidote.replica.Faults;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class FaultsReportTest {

    @Test
    void twoHistoriesOfAForgottenReplicaNeedNoExpulsion() {
        var origin = new ReplicaId("till", 1);
        var hub = new ReplicaId("hub", 2);
        var fork = new Faults.Fork(new Dot(origin, 3), hub);
        var retired =
                new Membership(
                        1,
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(
                                Map.of(origin, new Membership.Retirement(3, new Dot(hub, 9)))),
                        new TreeMap<>(),
                        new TreeSet<>(),
                        new TreeMap<>());

        assertThat(FaultsReport.text(fork, Membership.NONE)).contains("expel", "rebuild");
        assertThat(FaultsReport.text(fork, retired)).contains("rebuild").doesNotContain("expel");
    }

    @Test
    void aCopiedDiskNeedsTheRebuildOfOneSide() {
        var fork =
                new Faults.Fork(
                        new Dot(new ReplicaId("till", 1), 3), new ReplicaId("hub", 2), true);

        assertThat(FaultsReport.text(fork, Membership.NONE))
                .contains("hub has another history of till", "minidote rebuild", "one side")
                .doesNotContain("expel");
    }

    @Test
    void thePeerWithTheOtherHistoryOfACopyIsNotToBeExpelled() {
        var peer = new ReplicaId("a", 1);
        var other = new ReplicaId("c", 3);
        var fork = new Faults.Fork(new Dot(new ReplicaId("b", 2), 3), peer, true);
        var faults = new Faults(List.of(), List.of(fork), List.of(), new TreeSet<>());

        assertThat(FaultsReport.isAboutCopy(new Faults.Dispute(peer, "", List.of(other)), faults))
                .isTrue();
        assertThat(FaultsReport.isAboutCopy(new Faults.Dispute(other, "", List.of(peer)), faults))
                .isFalse();
    }
}
