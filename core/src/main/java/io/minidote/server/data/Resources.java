package io.minidote.server.data;

import io.minidote.broadcast.ExchangeLimits;
import io.minidote.budget.Shortage;
import io.minidote.replica.StepLimit;

/// The time and the memory that the node grants to the running step.
public final class Resources {

    private final ExchangeLimits limits;
    private final Shortage shortage = new Shortage();

    /// [StepLimit#NONE] between two steps.
    private StepLimit stepLimit = StepLimit.NONE;

    private boolean isShortOfMemory;

    public Resources(ExchangeLimits limits) {
        this.limits = limits;
    }

    public void limit(StepLimit limit) {
        stepLimit = limit;
    }

    public StepLimit stepLimit() {
        return stepLimit;
    }

    public Shortage shortage() {
        return shortage;
    }

    public void shortOfMemory(boolean isShort) {
        isShortOfMemory = isShort;
    }

    public boolean isShortOfMemory() {
        return isShortOfMemory;
    }

    /// `limit.waiting`. While the process is short of memory, it is at most the bytes that one peer
    /// has in flight.
    long waitingLimit() {
        return isShortOfMemory
                ? Math.min(limits.waitingBytes(), limits.windowBytes() + limits.transactionBytes())
                : limits.waitingBytes();
    }
}
