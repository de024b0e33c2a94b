package io.minidote.engine.context;

import io.minidote.budget.MemoryBudget;
import io.minidote.clock.Dot;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;

/// Asks for memory while a peer's frame is decoded. Short elements take many times their bytes, and
/// the origin may have had more room than this replica.
public final class FrameRoom implements IntConsumer {

    /// Even a full node has room for this many elements. Each takes at least a byte of its frame.
    static final int ALWAYS = 150_000;

    private static final int STRIDE = 20_000;

    /// The heap of an element in its effect and in the changed object.
    private static final long ELEMENT = MemoryBudget.ELEMENT * 3 / 2;

    /// Ends the decoding.
    public static final class Missing extends RuntimeException {
        private static final long serialVersionUID = 1;

        public final transient Dot frame;

        private Missing(Dot frame) {
            super(null, null, false, false);
            this.frame = frame;
        }
    }

    private final Dot frame;
    private final LongPredicate fits;
    private long elements;
    private long granted = ALWAYS;

    FrameRoom(Dot frame, LongPredicate fits) {
        this.frame = frame;
        this.fits = fits;
    }

    @Override
    public void accept(int count) {
        elements += count;
        if (elements > granted) {
            granted = elements + Math.max(STRIDE, elements / 8);
            if (!fits.test((elements - ALWAYS) * ELEMENT)) {
                throw new Missing(frame);
            }
        }
    }
}
