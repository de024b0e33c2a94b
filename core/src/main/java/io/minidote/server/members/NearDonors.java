package io.minidote.server.members;

import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;

/// The preference of a replica without data for donors at its own site.
///
/// It asks other sites if no member of its site connects within five greetings, or none answers.
final class NearDonors {
    /// After this number of unanswered requests, distant members are asked too.
    private static final int MOST_ATTEMPTS = 10;

    private final String name;
    private final Duration patience;

    private String site = "";
    private List<ReplicaId> members = List.of();
    private Instant awaitedUntil = Instant.MIN;
    private int attempts;

    /// @param patience the wait for the first greeting of a near member
    NearDonors(ReplicaId self, Duration patience) {
        name = self.name();
        this.patience = patience;
    }

    /// A member has sent the sites of all members.
    void told(SortedMap<ReplicaId, String> sites, String own, Instant now) {
        site = own;
        members =
                sites.keySet().stream()
                        .filter(it -> own.equals(sites.get(it)) && !it.name().equals(name))
                        .toList();
        if (awaitedUntil.equals(Instant.MIN)) {
            awaitedUntil = now.plus(patience);
        }
    }

    String site() {
        return site;
    }

    /// The members to ask in turn; none while a near one may still connect.
    ///
    /// @param takesState whether a donor has answered
    List<ReplicaId> among(List<ReplicaId> complete, boolean takesState, Instant now) {
        var near = complete.stream().filter(members::contains).toList();
        if (near.isEmpty()) {
            return members.isEmpty() || takesState || !now.isBefore(awaitedUntil) ? complete : near;
        }
        attempts += takesState || now.isBefore(awaitedUntil) ? 0 : 1;
        return attempts <= MOST_ATTEMPTS ? near : complete;
    }
}
