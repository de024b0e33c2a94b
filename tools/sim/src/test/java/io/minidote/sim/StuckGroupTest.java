package io.minidote.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.GroupStatus;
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

    private void report(String voters, String pending) {
        var leader = replicas(voters).first();
        groups.reported(
                leader,
                new GroupStatus(
                        GROUP,
                        1,
                        Optional.of(leader),
                        replicas(voters),
                        true,
                        false,
                        replicas(pending)));
    }

    private static SortedSet<ReplicaId> replicas(String names) {
        return new TreeSet<>(
                names.chars()
                        .mapToObj(name -> new ReplicaId(Character.toString(name), 1))
                        .toList());
    }
}
