package io.minidote.broadcast;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import java.util.List;

/// The content of a [PeerMessage.Slice]: all transactions in a scope between two clocks, in the
/// order in which the sender has delivered them. The receiver _skips_ the other events.
///
/// @param since the receiver must cover it
/// @param upTo covers `since` and all steps
/// @param runs for each origin that `upTo` advances, in their order, the mark of the run of its
///   last event in `since`
public record SliceContent(
        VectorClock since, List<Step> steps, VectorClock upTo, List<Integer> runs) {

    /// @param before the events that the receiver skips to, before it delivers the transaction.
    ///   They cover its dependencies
    /// @param tagged the transaction, with the bytes of its payload
    public record Step(VectorClock before, Tagged<Bytes> tagged) {

        /// Estimated memory of the objects around the payload, and for each origin in the clocks.
        private static final int OVERHEAD = 256;

        private static final int PER_ORIGIN = 16;

        /// Its bytes in memory. It takes fewer in a message.
        public long weight() {
            return tagged.payload().length() + OVERHEAD + (long) PER_ORIGIN * before.size();
        }
    }

    public SliceContent {
        steps = List.copyOf(steps);
        runs = List.copyOf(runs);
    }
}
