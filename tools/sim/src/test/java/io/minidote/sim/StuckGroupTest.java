package io.minidote.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.StrongStatus;
import io.minidote.sim.checker.Checkers;
import io.minidote.sim.checker.Event;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The excuse for a group that decides nothing.
class StuckGroupTest {

    private static final ReplicaId GROUP = new ReplicaId("strong", 1);

    private final Groups groups = new Run(List.of(), Setup.PLAIN).groups;

    @Test
    void onlyTheLatestCommittedAndPendingVotersCount() {
        report("ab", "");
        report("abc", "");
        assertThat(groups.hasLostMajority(GROUP, replicas("ac"))).isFalse();
        assertThat(groups.hasLostMajority(GROUP, replicas("ad"))).isTrue();

        report("abc", "ab");
        assertThat(groups.hasLostMajority(GROUP, replicas("ac"))).isTrue();
    }

    @Test
    void formerVotersCountOnlyForACommittedEntryThatNoMemberHas() {
        groups.reliedOn(status("abc", ""), 7);
        assertThat(groups.hasLostKeepers(GROUP, replicas("cd"), 5)).isFalse();

        groups.committed(GROUP, 7);
        assertThat(groups.hasLostKeepers(GROUP, replicas("cd"), 5)).isTrue();
        assertThat(groups.hasLostKeepers(GROUP, replicas("bcd"), 5)).isFalse();

        groups.reliedOn(status("cd", ""), 9);
        groups.committed(GROUP, 9);
        assertThat(groups.hasLostKeepers(GROUP, replicas("cd"), 7)).isFalse();
    }

    @Test
    void aMemberWithoutAdviceIsNoticed() {
        var run = new Run(Checkers.all(), Setup.PLAIN);
        run.groups.measured(replicas("a").first(), StrongStatus.NONE);
        var stuck =
                new Event.GroupStuck(GROUP, true, run.groups.withoutAdvice(GROUP, replicas("a")));
        assertThatThrownBy(() -> run.tell(stuck)).hasMessageContaining("[a#1] give no advice");
    }

    private void report(String voters, String pending) {
        groups.reported(replicas(voters).first(), status(voters, pending));
    }

    private static GroupStatus status(String voters, String pending) {
        var leader = replicas(voters).first();
        return new GroupStatus(
                GROUP, 1, Optional.of(leader), replicas(voters), true, false, replicas(pending));
    }

    private static SortedSet<ReplicaId> replicas(String names) {
        return new TreeSet<>(
                names.chars()
                        .mapToObj(name -> new ReplicaId(Character.toString(name), 1))
                        .toList());
    }
}
