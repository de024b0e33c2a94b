package io.minidote.sim.model;

import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.DataType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A transaction that some log has had.
final class Commit {

    record Change(Place place, DataType<?, ?, ?> type, Update update) {}

    /// Greater than the numbers of all that it has seen.
    final int number;

    final Dot first;
    final Dot last;

    /// Decides which of two assignments is newer. A reissue has the time of its original.
    final HybridTime time;

    /// The numbers of the commits that it had seen, and its own.
    final BitSet past;

    /// The same for the data of its replica, which an interactive transaction may not have seen.
    final BitSet delivered;

    /// Orders it among the edits of equal rank. An imagined commit follows the earlier ones of its
    /// original's replica, and their reissues.
    Dot madeAs;

    /// Who has made it, for messages.
    String author = "its replica";

    /// The format level whose conflict rules it follows.
    int level;

    /// Whether its request has an id.
    boolean hasId;

    /// Whether it is listed for an operator, and so need not be reissued.
    boolean isListed;

    /// Its updates, in their order.
    final List<Change> changes = new ArrayList<>();

    /// The indexes of those that only remove expired or evicted content.
    final BitSet expiries = new BitSet();

    /// The places at which it does so although the life lasts much longer by the right time.
    final Set<Place> tooEarly = new LinkedHashSet<>();

    /// The transaction that it reissues, or itself.
    Commit original = this;

    /// Of an original: itself, and then its reissues.
    final List<Commit> issues = new ArrayList<>(List.of(this));

    private int updates;

    Commit(int number, Dot first, Dot last, HybridTime time, BitSet seen, BitSet delivered) {
        this.number = number;
        this.first = first;
        madeAs = first;
        this.last = last;
        this.time = time;
        past = seen;
        past.set(number);
        this.delivered = delivered;
        delivered.set(number);
    }

    /// Its next update.
    Update update(Object operation, @Nullable Object after) {
        return new Update(this, updates++, operation, after);
    }

    /// The numbers of the commits that it had seen.
    BitSet before() {
        var before = (BitSet) past.clone();
        before.clear(number);
        return before;
    }

    boolean isReissue() {
        return original.number != number;
    }

    /// The keys that it changes.
    Stream<Place> keys() {
        return changes.stream().map(change -> change.place.key()).distinct();
    }

    boolean saw(Commit other) {
        return past.get(other.number);
    }

    @Override
    public String toString() {
        return "%s at %d by %s".formatted(first, time.millis(), author);
    }
}
