package io.minidote.sim.checker;

/// Watches one promise: is told everything that happens in a run, and stops it when the promise is
/// broken.
///
/// A checker judges by events alone, never by asking the replicas, so it does not share their
/// mistakes.
public abstract class Checker {

    private final String promise;
    private long checks;
    private boolean hasExcused;

    /// @param promise its number and its word, as in docs/consistency.md: `P1 causal`
    protected Checker(String promise) {
        this.promise = promise;
    }

    public final String promise() {
        return promise;
    }

    /// How often something was looked at that could have been wrong.
    public final long checks() {
        return checks;
    }

    /// Whether it has let something pass that it would report without a fault or a stated limit.
    public final boolean hasExcused() {
        return hasExcused;
    }

    public abstract void on(Event event);

    /// Whether its promise also holds while a member is faulty.
    public boolean judgesFaultyMembers() {
        return false;
    }

    /// Whether it can judge while two disks write under one id, so that a dot names two events.
    public boolean judgesForks() {
        return false;
    }

    /// @param message names the thing, the value, and what would have been right
    protected final void check(boolean holds, String message, Object... values) {
        checks++;
        require(holds, message, values);
    }

    /// Counts checks that were made elsewhere, and have held.
    protected final void count(int held) {
        checks += held;
    }

    /// Counts an excuse, as in `check(holds || excused(hasCause), …)`.
    ///
    /// @return its argument
    protected final boolean excused(boolean applies) {
        hasExcused |= applies;
        return applies;
    }

    /// Like [#check], for what is looked at too often to count.
    protected final void require(boolean holds, String message, Object... values) {
        if (!holds) {
            throw new PromiseBroken(promise, message.formatted(values));
        }
    }
}
