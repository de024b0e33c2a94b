package io.minidote.transaction;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;

/// The division of a transaction among the requests that share it.
///
/// The effects of a section are applied as if they were a transaction of their own: they have seen
/// the earlier sections, and have a later time. So any request may follow any other at one key,
/// while clocks, frames and log entries are paid once.
///
/// The last section has the time of the transaction. Each section before it is one count of the
/// hybrid time earlier.
public final class Sections {

    public static final Sections ONE = new Sections(new int[0]);

    private final int[] starts;

    private Sections(int[] starts) {
        this.starts = starts;
    }

    /// @param starts the places at which the sections after the first begin, ascending from 1
    /// @param count the number of these
    public static Sections beginningAt(int[] starts, int count) {
        return count == 0 ? ONE : new Sections(Arrays.copyOf(starts, count));
    }

    public int size() {
        return starts.length + 1;
    }

    /// The place of the first dot of a section.
    public int start(int section) {
        return section == 0 ? 0 : starts[section - 1];
    }

    /// The stamps of the places of a transaction, which must be requested in ascending order.
    public IntFunction<Stamp> stamps(Dot first, VectorClock seen, HybridTime time) {
        return new IntFunction<>() {
            private int section;
            private Stamp start = stamp(0, first, seen, time);

            @Override
            public Stamp apply(int place) {
                var before = section;
                while (section < starts.length && starts[section] <= place) {
                    section++;
                }
                if (section != before) {
                    start = stamp(section, first, seen, time);
                }
                return start.plus(place - start(section));
            }
        };
    }

    private Stamp stamp(int section, Dot first, VectorClock seen, HybridTime time) {
        var dot = first.plus(start(section));
        return new Stamp(
                dot,
                dot,
                section == 0 ? seen : seen.with(dot.replica(), dot.counter() - 1),
                new HybridTime(Math.max(0, time.packed() - (starts.length - section))));
    }

    /// The sections of a transaction as transactions of their own. The last has all messages.
    public static List<Tagged<Transaction>> split(Tagged<Transaction> whole) {
        var sections = whole.payload().sections();
        if (sections.size() == 1) {
            return List.of(whole);
        }
        var all = new ArrayList<Tagged<Transaction>>(sections.size());
        var effects = whole.payload().effects();
        var next = 0;
        for (var i = 0; i < sections.size(); i++) {
            var isLast = i == sections.size() - 1;
            var from = sections.start(i);
            var to = isLast ? whole.dots() : sections.start(i + 1);
            var own = new ArrayList<Effect<?, ?, ?>>(2);
            while (next < effects.size() && effects.get(next).offset() < to) {
                own.add(effects.get(next++).movedBy(-from));
            }
            var start = sections.stamp(i, whole.first(), whole.seen(), whole.time());
            all.add(
                    new Tagged<>(
                            start.dot(),
                            to - from,
                            whole.after().with(start.dot().replica(), start.dot().counter() - 1),
                            start.seen(),
                            start.time(),
                            new Transaction.Changes(
                                    own,
                                    whole.payload().once(),
                                    isLast ? whole.payload().announced() : List.of())));
        }
        return all;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Sections that && Arrays.equals(starts, that.starts);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(starts);
    }

    @Override
    public String toString() {
        return Arrays.toString(starts);
    }
}
