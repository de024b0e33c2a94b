package io.minidote.api;

import io.minidote.budget.Price;
import io.minidote.budget.Reservation;
import io.minidote.memory.ProcessMemory;
import io.minidote.replica.Change;
import io.minidote.replica.ChangeSize;
import io.minidote.replica.Intent;
import io.minidote.replica.ValueLimit;
import java.util.List;
import java.util.Optional;

/// The memory for the changes of one request or transaction, before the writer gets them.
final class ChangeReservation extends Reservation {

    ChangeReservation() {
        super(0);
    }

    /// The intent that makes all changes or none.
    static Intent intent(List<Change<?, ?, ?>> changes, ValueLimit limit) {
        var size = ChangeSize.of(changes);
        var refusal = refusal(size, limit);
        return refusal.isPresent()
                ? _ -> new Intent.Outcome.Refused(refusal.get())
                : Change.all(changes, limit).holding(size.bytes());
    }

    /// The reason if the changes of a request exceed `limit.value` or would fill the heap.
    static Optional<String> refusal(ChangeSize size, ValueLimit limit) {
        return limit.refusal(size.longest()).or(() -> new ChangeReservation().add(size.heap()));
    }

    /// @return the reason if there is no room
    Optional<String> add(long bytes) {
        charge(Price.COPY, 0, bytes);
        if (total <= granted) {
            return Optional.empty();
        }
        var needed = total;
        total -= bytes;
        return Optional.of(
                "the changes need about %d bytes of heap, and %d are free for them: make them in several transactions, or raise -Xmx"
                        .formatted(needed, granted));
    }

    /// Half of the earlier charges is for the commit, and not allocated yet.
    @Override
    protected long grant(long step) {
        return Math.min(total, ProcessMemory.BUDGET.roomForRequest(total, (total - step) / 2));
    }
}
