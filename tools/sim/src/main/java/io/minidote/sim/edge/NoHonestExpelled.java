package io.minidote.sim.edge;

import io.minidote.replica.Faults;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;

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
