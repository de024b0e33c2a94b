package io.minidote.sim.checker;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.replica.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Without a faulty member no origin is held, and no hash chains differ. A claim is disputed only
/// while honest members disagree: its sender has really forgotten replicas.
///
/// A finding of a restored disk must be true: its origin has replaced a lost replica, and has
/// written without events that were stable. The only hub does that on an earlier copy of its disk.
final class NoFalseAlarm extends Checker {

    private final Map<ReplicaId, Membership> memberships = new HashMap<>();

    private final Set<String> lostDisks = new HashSet<>();
    private final Set<ReplicaId> behindStable = new HashSet<>();
    private VectorClock stable = VectorClock.EMPTY;

    NoFalseAlarm() {
        super("no false alarm");
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Published(var at, var view)) {
            memberships.put(at, view.membership());
            stable = stable.join(view.stable());
        } else if (event instanceof Event.Lost(var replica, _)) {
            lostDisks.add(replica.name());
        } else if (event instanceof Event.Appended(var at, var tagged)) {
            if (tagged.first().equals(new Dot(at, 1))
                    && lostDisks.contains(at.name())
                    && !tagged.seen().covers(stable)) {
                behindStable.add(at);
            }
        } else if (event instanceof Event.Measured measured) {
            judge(measured.status());
        }
    }

    private boolean isTrue(Dot refused) {
        return behindStable.contains(refused.replica());
    }

    private void judge(Status status) {
        var faults = status.faults();
        check(
                faults.held().stream().allMatch(it -> it.isOfCopy() && isTrue(it.update()))
                        && faults.forks().stream()
                                .allMatch(it -> it.isOfCopy() && isTrue(it.upTo())),
                "%s reports %s",
                status.self(),
                faults);
        for (var dispute : faults.disputes()) {
            var theirs = memberships.getOrDefault(dispute.peer(), Membership.NONE);
            require(
                    theirs.isForgotten(status.self())
                            || theirs.cutOff(status.delivered()).isPresent(),
                    "%s reports %s",
                    status.self(),
                    dispute);
        }
    }
}
