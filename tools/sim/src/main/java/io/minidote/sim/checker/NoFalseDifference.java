package io.minidote.sim.checker;

import io.minidote.broadcast.ComparisonMessage;
import io.minidote.broadcast.PeerMessage;

/// A comparison of members that work correctly finds no difference.
///
/// Looked at: all findings that a replica sends.
final class NoFalseDifference extends Checker {

    NoFalseDifference() {
        super("no false difference");
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Sent(var at, var envelope)
                && envelope.message()
                        instanceof PeerMessage.Compare(ComparisonMessage.Found(var findings))) {
            check(
                    findings.differences().isEmpty(),
                    "%s reports the differences %s",
                    at,
                    findings.differences());
        }
    }
}
