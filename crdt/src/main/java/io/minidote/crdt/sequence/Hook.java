package io.minidote.crdt.sequence;

import io.minidote.base.Weighed;
import java.util.Optional;

/// The parent of an element.
///
/// @param parent another element; empty for the beginning of the sequence
/// @param level greater than the levels of all siblings that the issuer saw; of the children on one
///   side of a parent, the one with the greatest level is closest to the parent
public record Hook(Optional<Position> parent, Side side, long level) implements Weighed {

    /// On which side of another an element hangs: before it or behind it.
    public enum Side {
        LEFT,
        RIGHT
    }

    @Override
    public long weight() {
        return Weighed.object(16)
                + parent.map(position -> Weighed.object(4) + position.weight()).orElse(0L);
    }
}
