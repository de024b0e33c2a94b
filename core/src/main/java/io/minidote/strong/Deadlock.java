package io.minidote.strong;

import io.minidote.base.Durations;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Action;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Notices that a group can't elect a leader without an operator, and words the remedy.
final class Deadlock {
    /// The greetings within which newer voters become known: from other members, or after a start
    /// from the first commit.
    private static final int FOR_NEWS = 5;

    /// The greetings within which voters that reach each other elect a leader.
    private static final int FOR_ELECTION = 15;

    private static final String RESTART = "run minidote strong restart --force at one node";

    private final Host host;
    private final Quorum quorum;

    /// The start of the time without a reachable leader; null while there is one.
    private @Nullable Instant leaderless;

    /// The latest time at which a member was unreachable, or there was a leader.
    private Instant incomplete = Instant.MIN;

    private boolean isNoted;

    Deadlock(Host host, Quorum quorum) {
        this.host = host;
        this.quorum = quorum;
    }

    void step() {
        if (quorum.status.leader().filter(quorum.routes::reaches).isPresent() && !quorum.isLost()) {
            leaderless = null;
            isNoted = false;
            return;
        }
        if (leaderless == null || !unreachable().isEmpty()) {
            incomplete = host.now();
        }
        leaderless = leaderless == null ? host.now() : leaderless;
        var advice = advice();
        if (advice.isPresent() && !isNoted) {
            isNoted = true;
            host.emit(new Action.Note("strong writes are refused: " + advice.get()));
        }
    }

    /// The cause and the remedy, if waiting won't help.
    Optional<String> advice() {
        if (leaderless == null) {
            return Optional.empty();
        }
        var membership = host.state().membership();
        var voters = quorum.status.effectiveVoters();
        var forgotten = voters.stream().filter(membership::isForgotten).toList();
        var expectsNews = membership.remaining().size() > 1 || voters.contains(host.self());
        if (!forgotten.isEmpty()
                && 2 * forgotten.size() >= voters.size()
                && (!expectsNews || hasLasted(leaderless, FOR_NEWS))) {
            var cause = "no majority is left without the forgotten voters " + names(forgotten);
            var absent = unreachable();
            // They may have a group with newer voters.
            return Optional.of(
                    absent.isEmpty()
                            ? cause + ": " + RESTART
                            : "%s: bring back %s, or stop them and %s"
                                    .formatted(cause, names(absent), RESTART));
        }
        return hasLasted(incomplete, FOR_ELECTION)
                ? Optional.of(
                        "all members are reachable, but they elect no leader: if voters have lost log/strong.raft, "
                                + RESTART)
                : Optional.empty();
    }

    private boolean hasLasted(Instant since, int greetings) {
        var time = Durations.times(host.settings().limits().helloEvery(), greetings);
        return !host.now().isBefore(since.plus(time));
    }

    private List<ReplicaId> unreachable() {
        return host.state().membership().remaining().stream()
                .filter(member -> !quorum.routes.reaches(member))
                .toList();
    }

    private static String names(List<ReplicaId> replicas) {
        return String.join(", ", replicas.stream().map(ReplicaId::toString).toList());
    }
}
