package io.minidote.doors.heap;

import io.minidote.budget.MemoryBudget;

/// Ends a request for which the heap has no room. Its transaction must not be committed.
public final class HeapFull extends RuntimeException {

    public static final String WHY = MemoryBudget.NO_ROOM;

    private static final long serialVersionUID = 1;

    HeapFull() {
        super(WHY, null, false, false);
    }
}
