package io.minidote.api;

import io.minidote.replica.Change;
import io.minidote.replica.ChangeSize;
import io.minidote.replica.Intent;
import io.minidote.replica.ValueLimit;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/// Refuses changes that exceed `limit.value` or would fill the heap, before the writer gets them.
///
/// @param room the heap that one request may take now
record Admission(ValueLimit limit, LongSupplier room) {

    /// Changes that need less heap always have room.
    private static final int SMALL = 1 << 20;

    /// The intent that makes all changes or none.
    Intent intent(List<Change<?, ?, ?>> changes) {
        var size = ChangeSize.of(changes);
        var refusal = refusal(size, 0);
        return refusal.isPresent()
                ? _ -> new Intent.Outcome.Refused(refusal.get())
                : Change.all(changes, limit).holding(size.bytes());
    }

    /// @param besides the heap that the request needs in addition to these changes
    Optional<String> refusal(ChangeSize size, long besides) {
        var tooLong = limit.refusal(size.longest());
        var needed = size.heap() + besides;
        if (tooLong.isPresent() || needed < SMALL) {
            return tooLong;
        }
        var free = room.getAsLong();
        return needed <= free
                ? Optional.empty()
                : Optional.of(
                        "the changes need about %d bytes of heap, and %d are free for them: make them in several transactions, or raise -Xmx"
                                .formatted(needed, free));
    }
}
