package io.minidote.server.data;

import io.minidote.budget.Price;
import io.minidote.budget.Reservation;
import io.minidote.clock.Dot;
import java.util.function.LongPredicate;

/// Asks for memory while a peer's frame is decoded. Short elements take many times their bytes, and
/// the origin may have had more room than this replica.
public final class FrameReservation extends Reservation {

    /// Even a full node has room for this many elements. Each takes at least a byte of its frame.
    static final int ALWAYS = 150_000;

    private static final long FREE = Price.WRITE.of(ALWAYS, 0);
    private static final long STRIDE = Price.WRITE.of(20_000, 0);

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

    FrameReservation(Dot frame, LongPredicate fits) {
        super(FREE);
        this.frame = frame;
        this.fits = fits;
    }

    @Override
    protected long grant(long step) {
        if (!fits.test(total - FREE)) {
            throw new Missing(frame);
        }
        return total + Math.max(STRIDE, total / 8);
    }
}
