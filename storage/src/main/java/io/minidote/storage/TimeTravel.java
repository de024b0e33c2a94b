package io.minidote.storage;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SavedCodec;
import io.minidote.execution.PointInTimeReplay;
import io.minidote.state.LogTimes;
import io.minidote.state.PointInTime;
import io.minidote.state.SavedState;
import io.minidote.state.Scope;
import io.minidote.state.View;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongPredicate;

/// Makes views of earlier moments from the newest snapshot before the moment and the log after
/// that, while both are written and pruned.
///
/// It reaches back as far as the history that [Retention] keeps, and at most to the last merge of
/// another replica's state.
public final class TimeTravel {

    /// Maximum attempts: pruning may delete a file that is being read.
    private static final int TRIES = 5;

    /// The result of a search for an earlier moment.
    public sealed interface Found {

        record Seen(View view) implements Found {}

        /// @param oldest all clocks that cover this one can be read
        /// @param since the time from which on this replica showed it
        record TooEarly(VectorClock oldest, Instant since) implements Found {}

        /// @param why the reason why there never was such a moment
        record Never(String why) implements Found {}

        /// The view would take more memory than allowed.
        record TooLarge() implements Found {}
    }

    private final OperationLog log;
    private final Snapshots snapshots;
    private final LogTimes times;
    private final PointInTime then;
    private final Scope scope;
    private final LongPredicate fits;

    private boolean isTooLarge;

    private TimeTravel(
            OperationLog log,
            Snapshots snapshots,
            LogTimes times,
            PointInTime then,
            Scope scope,
            LongPredicate fits) {
        this.log = log;
        this.snapshots = snapshots;
        this.times = times;
        this.then = then;
        this.scope = scope;
        this.fits = fits;
    }

    /// Searches for a moment. Blocks for as long as a start would take.
    ///
    /// @param then a moment whose events are all persisted here
    /// @param fits whether the view may have this weight
    public static Found to(
            PointInTime then,
            Scope scope,
            OperationLog log,
            Snapshots snapshots,
            LogTimes times,
            LongPredicate fits)
            throws IOException {
        for (var tries = 1; ; tries++) {
            try {
                var found = new TimeTravel(log, snapshots, times, then, scope, fits).begin();
                if (found.isPresent()) {
                    return found.get();
                }
            } catch (UncheckedIOException wrapped) {
                throw Objects.requireNonNull(wrapped.getCause());
            } catch (NoSuchFileException pruned) {
                if (tries == TRIES) {
                    throw pruned;
                }
            }
            if (tries == TRIES) {
                throw new IOException("what is read is pruned again and again");
            }
        }
    }

    /// Makes one attempt. It has no result if its files were pruned meanwhile.
    private Optional<Found> begin() throws IOException {
        var from = log.replayableFrom();
        var oldest = SavedState.NOTHING;
        var damaged = Optional.<CorruptFile>empty();
        for (var stored : snapshots.all()) {
            if (stored.logIndex() < from) {
                break;
            }
            try {
                oldest = stored.summary();
                if (then.follows(oldest, times)) {
                    return read(stored);
                }
            } catch (CorruptFile corrupt) {
                damaged = Optional.of(corrupt);
            }
        }
        if (from == 0) {
            return goOn(SavedState.NOTHING);
        }
        if (damaged.isPresent()) {
            throw damaged.get();
        }
        return Optional.of(new Found.TooEarly(oldest.view().clock(), times.shownAt(oldest)));
    }

    private Optional<Found> read(StoredSnapshot stored) throws IOException {
        var reader = new SavedCodec.Reader(scope);
        try (var chunks = stored.chunks(Progress.SILENT)) {
            while (chunks.into(reader)) {
                if (!fits.test(reader.weight())) {
                    return Optional.of(new Found.TooLarge());
                }
            }
        }
        return goOn(reader.finish());
    }

    private Optional<Found> goOn(SavedState saved) throws IOException {
        var retracing = new PointInTimeReplay(saved, then, scope, times);
        if (!retracing.isDone() && !log.visit(saved.appends(), frame -> visit(retracing, frame))) {
            return Optional.empty();
        }
        if (retracing.refusal().isPresent()) {
            return Optional.of(new Found.Never(retracing.refusal().get()));
        }
        if (isTooLarge) {
            return Optional.of(new Found.TooLarge());
        }
        var lacking = retracing.lacking();
        return lacking.isEmpty()
                ? Optional.of(new Found.Seen(retracing.view()))
                : Optional.of(
                        new Found.Never("the clock has %s, which is not here".formatted(lacking)));
    }

    private boolean visit(PointInTimeReplay retracing, Frame frame) {
        if (retracing.accept(frame) instanceof Decoded.Malformed<Boolean> malformed) {
            throw new UncheckedIOException(
                    new CorruptFile(log.path(), 0, frame.first() + " " + malformed));
        }
        isTooLarge = !fits.test(retracing.weight());
        return !retracing.isDone() && !isTooLarge;
    }
}
