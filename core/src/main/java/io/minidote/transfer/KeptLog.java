package io.minidote.transfer;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.state.SavedState;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The log that a donor keeps for the receivers of its states, beyond its usual limits. Without it,
/// a long transfer would be followed by the next one.
final class KeptLog {

    /// The bound of the additional log, as a multiple of the state's weight.
    private static final int STATES = 2;

    private static final class Need {
        final Action.KeepLog log;

        /// The clock of the state; once the receiver has merged it, the donor's clock of that time.
        VectorClock target;

        boolean isMerged;

        /// Null while the state is being sent.
        @Nullable Instant until;

        Need(SavedState saved) {
            log = new Action.KeepLog(saved.appends(), STATES * saved.view().objects().weight());
            target = saved.view().clock();
        }
    }

    private final Map<ReplicaId, Need> needs = new TreeMap<>();
    private final TransferContext context;

    KeptLog(TransferContext context) {
        this.context = context;
    }

    void begin(ReplicaId receiver, SavedState saved) {
        needs.put(receiver, new Need(saved));
        tell();
    }

    /// @param until the end of the time for the receiver to merge the state and catch up
    void sent(ReplicaId receiver, Instant until) {
        var need = needs.get(receiver);
        if (need != null) {
            need.until = until;
        }
    }

    void abandon(ReplicaId receiver) {
        needs.remove(receiver);
        tell();
    }

    void tick(Instant now) {
        if (!needs.isEmpty()
                && needs.entrySet().removeIf(each -> isOver(each.getKey(), each.getValue(), now))) {
            tell();
        }
    }

    private boolean isOver(ReplicaId receiver, Need need, Instant now) {
        var until = need.until;
        if (until == null) {
            return false;
        }
        var reported = context.reportedBy(receiver);
        if (!need.isMerged && reported.covers(need.target)) {
            need.isMerged = true;
            need.target = context.delivered();
        }
        return reported.covers(need.target) || now.isAfter(until) || context.isForgotten(receiver);
    }

    private void tell() {
        var all = Action.KeepLog.NOTHING;
        for (var need : needs.values()) {
            all =
                    new Action.KeepLog(
                            Math.min(all.from(), need.log.from()),
                            Math.max(all.bytes(), need.log.bytes()));
        }
        context.emit(all);
    }
}
