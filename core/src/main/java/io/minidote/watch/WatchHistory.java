package io.minidote.watch;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.VectorClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The latest published transactions, in order.
///
/// They are many and rarely read, so they are kept as bytes in pages: as objects they took nearly a
/// third of the time of garbage collection.
final class WatchHistory {

    /// Size of a page: about thirty transactions of one object each. A search reads whole pages.
    private static final int PAGE_BYTES = 1 << 10;

    /// The events after `before`.
    record Stretch(VectorClock before, List<WatchStep.Delivered> steps) {}

    private final long limit;
    private final int pageBytes;
    private final Deque<Bytes> pages = new ArrayDeque<>();

    /// Bytes of the full pages.
    private long weight;

    /// The bytes by which they may exceed the limit for now.
    private long extension;

    /// The page in progress, in a buffer that all pages use.
    private final CausalWriter open;

    /// @param limit maximum bytes of the full pages
    WatchHistory(long limit) {
        this.limit = limit;
        pageBytes = (int) Math.min(PAGE_BYTES, limit / 8);
        open = new CausalWriter(pageBytes);
    }

    void add(WatchStep.Delivered step) {
        write(step, open);
        if (open.length() >= pageBytes) {
            var page = open.toBytes();
            pages.add(page);
            weight += page.weight();
            open.truncate(0, 0);
        }
        while (weight - extension > limit) {
            weight -= pages.remove().weight();
        }
    }

    void extend(long bytes) {
        extension = bytes;
    }

    void clear() {
        pages.clear();
        weight = 0;
        open.truncate(0, 0);
    }

    /// The transactions that `clock` does not cover, and perhaps a few before them.
    ///
    /// @param shown the published clock
    /// @return empty if some of them are no longer remembered
    Optional<Stretch> since(VectorClock clock, VectorClock shown) {
        var before = shown;
        var steps = new ArrayList<WatchStep.Delivered>(); // the latest first
        for (var all = latestFirst(); !clock.covers(before) && all.hasNext(); ) {
            for (var step : read(all.next()).reversed()) {
                before = before.cutTo(step.last().replica(), step.before());
                steps.add(step);
            }
        }
        return clock.covers(before)
                ? Optional.of(new Stretch(before, steps.reversed()))
                : Optional.empty();
    }

    private Iterator<Bytes> latestFirst() {
        return Stream.concat(Stream.of(open.toBytes()), pages.reversed().stream()).iterator();
    }

    private static void write(WatchStep.Delivered step, CausalWriter out) {
        out.writeDot(step.last());
        out.writeVarint(step.last().counter() - step.before());
        out.writeBytes(step.objects().bytes());
    }

    private static List<WatchStep.Delivered> read(Bytes page) {
        var steps = new ArrayList<WatchStep.Delivered>();
        for (var in = new CausalReader(page); in.remaining() > 0; ) {
            steps.add(readStep(in));
        }
        return steps;
    }

    private static WatchStep.Delivered readStep(CausalReader in) {
        var last = in.readDot();
        var before = last.counter() - in.readVarint();
        return new WatchStep.Delivered(last, before, new ChangedObjects(in.readBytes()));
    }
}
