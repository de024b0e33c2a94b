package io.minidote.execution;

import io.minidote.broadcast.Frame;
import io.minidote.crdt.dots.Stamp;

/// Decides whether a request becomes a transaction in [Parts], and leaves the dots for them.
public final class PartsRules {

    /// A copy of this weight is made for parts at once, so that it need not be made twice.
    private static final long LARGE_COPY = 16 << 20;

    private final TransactionBuilder request;
    private boolean isCopy;
    boolean hasBegun;

    PartsRules(TransactionBuilder request) {
        this.request = request;
    }

    /// Leaves the next dots to the parts, before the first change of the request.
    public void begin() {
        request.separate();
        var start = request.start();
        var first = start.first().plus(Parts.DOTS);
        var seen =
                request.view == null
                        ? start.seen().with(first.replica(), first.counter() - 1)
                        : start.seen();
        request.keys.restart(new Stamp(first, first, seen, start.time()));
        request.keys.mostChanges = Frame.MAX_DOTS_IN_PARTS;
        hasBegun = true;
    }

    void copies(long weight) {
        isCopy = true;
        if (!hasBegun && request.surroundings.allowsParts().getAsBoolean()) {
            request.keys.mostChanges = Frame.MAX_DOTS_IN_PARTS;
            if (weight > LARGE_COPY && request.next().equals(request.start().dot())) {
                begin();
            }
        }
    }

    /// Whether the request copies stored data.
    public boolean isCopy() {
        return isCopy;
    }
}
