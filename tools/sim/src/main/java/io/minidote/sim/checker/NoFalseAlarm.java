package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import io.minidote.replica.Status;
import java.util.HashMap;
import java.util.Map;

/// Without a faulty member no origin is held, and no hash chains differ. A claim is disputed only
/// while honest members disagree: its sender has really forgotten replicas.
final class NoFalseAlarm extends Checker {

    private final Map<ReplicaId, Membership> memberships = new HashMap<>();

    NoFalseAlarm() {
        super("no false alarm");
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Published(var at, var view)) {
            memberships.put(at, view.membership());
        } else if (event instanceof Event.Measured measured) {
            judge(measured.status());
        }
    }

    private void judge(Status status) {
        var faults = status.faults();
        check(
                faults.held().isEmpty() && faults.forks().isEmpty(),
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
