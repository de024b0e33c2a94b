package io.minidote.strong;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.Action;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Notices that a group can't continue without an operator, and words the remedy.
final class Deadlock {
    /// The greetings within which newer voters become known: from other members, or after a start
    /// from the first commit.
    private static final int FOR_NEWS = 5;

    /// The greetings within which voters that reach each other elect a leader.
    private static final int FOR_ELECTION = 15;

    private static final String RESTART = "run minidote strong restart --force at one node";

    private final Host host;
    private final Quorum quorum;
    private final LostEntries lostEntries;

    /// The start of the time without a reachable leader that can have a majority; null while there
    /// is one.
    private @Nullable Instant leaderless;

    /// The latest time at which a member was unreachable, or there was a leader.
    private Instant incomplete = Instant.MIN;

    private boolean isNoted;

    Deadlock(Host host, Quorum quorum, LostEntries lostEntries) {
        this.host = host;
        this.quorum = quorum;
        this.lostEntries = lostEntries;
    }

    void step() {
        if (quorum.status.leader().filter(quorum.routes::reaches).isPresent()
                && !quorum.isLost()
                && !isHalfForgotten()) {
            leaderless = null;
            isNoted &= lostEntries.exist();
        } else {
            if (leaderless == null || !unreachable().isEmpty()) {
                incomplete = host.now();
            }
            leaderless = leaderless == null ? host.now() : leaderless;
        }
        var advice = advice();
        if (advice.isPresent() && !isNoted) {
            isNoted = true;
            host.emit(new Action.Note("strong writes are refused: " + advice.get()));
        }
    }

    /// The cause and the remedy, if waiting won't help.
    Optional<String> advice() {
        if (lostEntries.exist()) {
            return withRemedy(
                    "the newest strong writes need data that no reachable member has",
                    lostEntries.areCutOff() ? List.of() : unreachable());
        }
        if (leaderless == null) {
            return Optional.empty();
        }
        var membership = host.state().membership();
        var voters = quorum.status.effectiveVoters();
        var expectsNews = membership.hubs().size() > 1 || voters.contains(host.self());
        if (isHalfForgotten() && (!expectsNews || host.hasLasted(leaderless, FOR_NEWS))) {
            var forgotten = voters.stream().filter(membership::isForgotten).toList();
            var cause = "no majority is left without the forgotten voters " + names(forgotten);
            // Unreachable members may have a group with newer voters.
            return withRemedy(cause, unreachable());
        }
        return host.hasLasted(incomplete, FOR_ELECTION)
                ? Optional.of(
                        "all members are reachable, but they elect no leader: if voters have lost log/strong.raft, "
                                + RESTART)
                : Optional.empty();
    }

    /// Forgotten voters may still run. Then their leader stays, but it proposes nothing.
    private boolean isHalfForgotten() {
        var voters = quorum.status.effectiveVoters();
        var forgotten = 0;
        for (var voter : voters) {
            forgotten += host.state().membership().isForgotten(voter) ? 1 : 0;
        }
        return forgotten > 0 && 2 * forgotten >= voters.size();
    }

    private static Optional<String> withRemedy(String cause, List<ReplicaId> absent) {
        return Optional.of(
                absent.isEmpty()
                        ? cause + ": " + RESTART
                        : "%s: bring back %s, or stop them and %s"
                                .formatted(cause, names(absent), RESTART));
    }

    private List<ReplicaId> unreachable() {
        return host.state().membership().hubs().stream()
                .filter(member -> !quorum.routes.reaches(member))
                .toList();
    }

    private static String names(List<ReplicaId> replicas) {
        return String.join(", ", replicas.stream().map(ReplicaId::toString).toList());
    }
}
