package io.minidote.budget;

/// The memory of one request, frame or job. For one thread at a time.
///
/// The work reports elements and bytes before it allocates them. A charge within the granted amount
/// costs an addition and a comparison. Beyond it, the kind of work decides in [#grant].
public abstract class Reservation {

    /// The sum of the charges.
    protected long total;

    /// The sum up to which charges need no decision.
    protected long granted;

    protected Reservation(long free) {
        granted = free;
    }

    /// @param bytes negative for memory that is free again
    public final void charge(Price price, long elements, long bytes) {
        var step = price.of(elements, bytes);
        total += step;
        if (total > granted) {
            granted = grant(step);
        }
    }

    public final long total() {
        return total;
    }

    /// Returns the new [#granted] amount. If that is less than [#total], the work must end: most
    /// kinds throw the error of their door.
    ///
    /// @param step the latest charge: the part of [#total] that is not allocated yet
    protected abstract long grant(long step);
}
