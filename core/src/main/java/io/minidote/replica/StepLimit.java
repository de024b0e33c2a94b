package io.minidote.replica;

import io.minidote.budget.Shortage.Fate;

/// Lets the caller of a step withdraw inputs when the step has taken long enough. The step then has
/// the result that it would have had without them.
public interface StepLimit {
    StepLimit NONE = new StepLimit() {};

    /// Whether the input at this index is handled. Asked once for each input, in their order.
    ///
    /// @param lacksRoom whether it is a request that would have to wait for room in the log
    default boolean admits(int index, boolean lacksRoom) {
        return true;
    }

    /// Whether a batch ends after its first `done` updates. Its response has only their results.
    ///
    /// @param done at least 1, and less than the size of the batch
    default boolean cuts(Input.Updates updates, int done, boolean lacksRoom) {
        return false;
    }

    /// Withdraws a request that lacks memory until after the relief, if it can. A batch then ends
    /// after its first `done` updates, and has no response if that is 0.
    default Fate postpone(CallId id, int done) {
        return Fate.REFUSED;
    }

    default boolean isPostponed(CallId id) {
        return false;
    }

    /// Whether another transaction that has waited for others is delivered. The rest follows in
    /// later steps.
    default boolean admitsDelivery() {
        return true;
    }

    /// Whether another call on strong keys runs. The rest follows in later entries.
    default boolean admitsStrongCall() {
        return true;
    }
}
