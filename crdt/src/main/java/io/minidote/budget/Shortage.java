package io.minidote.budget;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets the writer, the thread that steps the replica, handle a lack of memory without waiting. All
/// clients would wait with it.
///
/// - A _shortage_ is a claim of the writer that does not fit into the [MemoryBudget] now.
/// - A _relief_ is a task that may free memory: it collects garbage, and may wait for the end of a
///   snapshot. That can take seconds, so another thread runs it.
/// - _Work_ is one attempt to run a request, from [#begin] to [#end].
/// - A _withdrawal_ takes the request back, so that it runs again after the relief. It returns the
///   [Fate] of the work.
///
/// Example: an `HSET` needs 50 MB, and garbage fills the heap. The budget refuses the claim, and
/// passes a relief to [#report]. The withdrawal postpones the request. [#end] returns true, so the
/// writer drops the draft and serves other clients. After the turn, another thread runs the relief.
/// Then the `HSET` runs again. If it still does not fit, its client gets the refusal.
///
/// Invariants:
///
/// - Only the writer uses this object.
/// - The first shortage of an attempt decides its fate. The withdrawal runs at most once.
/// - Postponed work has left a [#relief], and its result is dropped. So the work must have no
///   effect outside its draft before [#end].
/// - A shortage outside any work postpones nothing. It only requests a relief.
public final class Shortage {

    /// The consequence of a shortage for the work that has it.
    public enum Fate {
        /// It runs again after the relief.
        POSTPONED,
        /// It is refused, but later work gets the relief.
        REFUSED,
        /// It is refused after a relief, so another is not worth its cost.
        RELIEVED_IN_VAIN
    }

    /// The relief that no thread has taken yet.
    public @Nullable Runnable relief;

    /// Whether a thread was running a relief in the latest turn.
    public boolean isRelieving;

    private @Nullable Supplier<Fate> withdrawal;
    private @Nullable Fate fate;

    /// Whether a refusal may pass with the end of a relief.
    public boolean mayPass() {
        return isRelieving || relief != null;
    }

    /// Precedes work that can run again.
    ///
    /// @param withdrawal runs at the first shortage, and postpones the work if that is possible
    public void begin(Supplier<Fate> withdrawal) {
        this.withdrawal = withdrawal;
    }

    /// Reports a refusal that `cure` may end, and returns whether the work will run again.
    public boolean report(Runnable cure) {
        if (fate == null && withdrawal != null) {
            fate = withdrawal.get();
        }
        if (fate == Fate.POSTPONED || relief == null && fate != Fate.RELIEVED_IN_VAIN) {
            relief = cure;
        }
        return fate == Fate.POSTPONED;
    }

    /// Follows the work, and returns whether it is withdrawn. Then its result must be dropped.
    public boolean end() {
        var was = fate == Fate.POSTPONED;
        withdrawal = null;
        fate = null;
        return was;
    }
}
