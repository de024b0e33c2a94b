package io.minidote.sim.checker;

import io.minidote.replica.Faults;

/// The gate passes all that an honest edge sends.
///
/// Looked at: the held origins in each status.
public final class NoHonestExpelled extends Checker {

    public NoHonestExpelled() {
        super("no honest edge expelled");
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Measured measured) {
            var held = measured.status().faults().held();
            check(
                    held.stream().allMatch(Faults.Held::isOfCopy),
                    "%s refuses %s",
                    measured.at(),
                    held);
        }
    }
}
