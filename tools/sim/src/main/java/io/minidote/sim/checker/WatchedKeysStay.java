package io.minidote.sim.checker;

/// A transaction is not committed if a key that it watches has changed at its replica.
///
/// Looked at: the commits that watch the counter of marks, which only grows.
final class WatchedKeysStay extends Checker {

    WatchedKeysStay() {
        super("watched keys stay");
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.WatchPassed(var at, var opened, var asked)) {
            check(
                    asked <= opened,
                    "%s has committed a transaction that watched a counter of %d, which was %d by then",
                    at,
                    opened,
                    asked);
        }
    }
}
