package io.minidote.budget;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The writer's lack of memory. The writer never waits for a collection or a snapshot: another
/// thread runs that _relief_, and the work is refused for now.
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

    /// Whether a thread was running one in the latest turn.
    public boolean isRelieving;

    private @Nullable Supplier<Fate> withdrawal;
    private @Nullable Fate fate;

    /// Whether a refusal may pass with the end of a relief.
    public boolean mayPass() {
        return isRelieving || relief != null;
    }

    /// Precedes work that can run again.
    ///
    /// @param withdrawal arranges that at its first shortage, if it can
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
