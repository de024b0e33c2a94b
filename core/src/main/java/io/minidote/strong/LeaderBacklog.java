package io.minidote.strong;

import io.minidote.clock.VectorClock;
import io.minidote.execution.DraftedState;
import io.minidote.membership.Upgrade;
import java.util.Collection;
import java.util.Optional;

/// The updates that the leader has and a majority lacks, because a link is slow.
///
/// An entry usually depends on all updates of the leader, so it waits for them. During a backlog it
/// depends only on the updates that its callers have seen. That is correct if the other updates
/// have changed nothing that the calls read: the calls then have the same results without them.
///
/// A backlog begins when a majority still lacks updates after a second. The history of watches
/// shows which keys these have changed.
final class LeaderBacklog {
    private final Host host;
    private final Quorum quorum;

    /// The dependencies of the entry that has waited too long, until a majority has them.
    private Optional<VectorClock> awaited = Optional.empty();

    LeaderBacklog(Host host, Quorum quorum) {
        this.host = host;
        this.quorum = quorum;
    }

    void begin(VectorClock lacking) {
        awaited = Optional.of(lacking);
    }

    boolean exists() {
        awaited = awaited.filter(clock -> !quorum.majorityHas(clock));
        return awaited.isPresent();
    }

    /// The dependencies of an entry that leaves the backlog out.
    VectorClock without(Collection<ForwardedCalls> askers, OwnCalls own) {
        var head = host.head(quorum.group);
        var after =
                head.after()
                        .join(host.stability().stable())
                        .join(own.seen(quorum::majorityHas))
                        .with(quorum.group, head.counter());
        for (var asker : askers) {
            after = after.join(asker.seen());
        }
        return after;
    }

    /// Whether the calls of a draft have read nothing that updates beyond `after` have changed.
    boolean isUntouched(DraftedState read, VectorClock after) {
        return !read.hasReadMoreThanKeys()
                && !host.hasChanged(
                        after, key -> read.hasRead(key) || key.bucket().equals(Upgrade.BUCKET));
    }
}
