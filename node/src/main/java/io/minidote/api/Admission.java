package io.minidote.api;

import io.minidote.memory.ProcessMemory;
import io.minidote.replica.Change;
import io.minidote.replica.ChangeSize;
import io.minidote.replica.Intent;
import io.minidote.replica.ValueLimit;
import java.util.List;
import java.util.Optional;

/// Refuses changes that exceed `limit.value` or would fill the heap, before the writer gets them.
record Admission(ValueLimit limit) {

    /// The intent that makes all changes or none.
    Intent intent(List<Change<?, ?, ?>> changes) {
        var size = ChangeSize.of(changes);
        var refusal = refusal(size, 0);
        return refusal.isPresent()
                ? _ -> new Intent.Outcome.Refused(refusal.get())
                : Change.all(changes, limit).holding(size.bytes());
    }

    /// @param besides the heap that a transaction needs in addition: half of it is taken already
    Optional<String> refusal(ChangeSize size, long besides) {
        var tooLong = limit.refusal(size.longest());
        var needed = size.heap() + besides;
        var free = ProcessMemory.BUDGET.roomForRequest(needed, besides / 2);
        return tooLong.isPresent() || needed <= free
                ? tooLong
                : Optional.of(
                        "the changes need about %d bytes of heap, and %d are free for them: make them in several transactions, or raise -Xmx"
                                .formatted(needed, free));
    }
}
