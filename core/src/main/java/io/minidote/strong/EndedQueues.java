package io.minidote.strong;

import io.minidote.base.Bytes;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.execution.ExpiryIndex;
import io.minidote.execution.StrongWrites;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.server.data.GroupLag;
import io.minidote.state.ExpiryFront;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// The leader removes expired strong lists and streams at once, without waiting for the members. So
/// a later addition at a member that is cut off is concurrent with the removal, and outlives the
/// old content.
///
/// If every member knew the life and none can have collected it, the removal leaves it behind. An
/// addition before the end then expires, as its client has seen. An addition after the end has
/// dropped the life: see [StrongWrites].
final class EndedQueues {
    /// Maximum removals of one entry.
    private static final int MOST = 256;

    private final Host host;

    /// A key stays here until an entry with its removal has counted.
    private final SequencedSet<Location> due = new LinkedHashSet<>();

    /// The keys that have expired up to this front are known.
    private ExpiryFront known;

    EndedQueues(Host host, ReplicaId group) {
        this.host = host;
        known = ExpiryFront.at(GroupLag.passed(host.head(group)).millis());
    }

    /// Adds the removals to a draft that has no calls yet.
    void removeOn(EntryDraft draft, HybridTime now) {
        var state = host.state();
        known =
                state.expiryIndex()
                        .keys()
                        .advance(
                                known,
                                now.millis(),
                                ExpiryIndex.STEP,
                                (key, slot) -> {
                                    if (state.strong().covers(key.bucket(), key.key())
                                            && hasEnded(slot, now)) {
                                        due.add(key);
                                    }
                                });
        var keys = due.iterator();
        for (var left = MOST; left > 0 && keys.hasNext(); ) {
            var key = keys.next();
            if (!hasEnded(state.slot(key), now)) {
                keys.remove();
                continue;
            }
            if (!draft.state().slot(key).lives()) {
                continue; // this draft has collected it
            }
            var result = draft.run(removal(key));
            if (result instanceof Response) {
                keys.remove(); // it is too long, or has no room: see ExpiredKeys
            }
            left = result == null ? 0 : left - 1;
        }
    }

    private static boolean hasEnded(Slot slot, HybridTime now) {
        return slot.isOver(now) && StrongWrites.isQueue(slot);
    }

    private static Intent removal(Location key) {
        return writing -> {
            ((TransactionBuilder) writing).endLife(key);
            return new Intent.Outcome.Done(Bytes.EMPTY);
        };
    }
}
