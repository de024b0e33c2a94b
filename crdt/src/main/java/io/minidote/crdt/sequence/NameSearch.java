package io.minidote.crdt.sequence;

import io.minidote.crdt.sequence.Runs.Place;
import java.util.function.Predicate;

/// A search for the runs that have some names, as those of their places or of their elements.
///
/// It begins where the sequence was used last, then tries both ends, and passes over nodes by their
/// [RunBounds]. That suffices for lists that grow at their ends. Only after several leaves without
/// a result does it build and use [NameFilter]s, and at once for the elements that moves have
/// brought.
final class NameSearch {

    /// The runs that are sought.
    enum Scope {
        /// Those with these places.
        PLACES,
        /// Those that hold these elements, or held them.
        HOLDING,
        /// Those that show these elements.
        SHOWING
    }

    private static final int MOST_MISSES = 4;

    private final Scope scope;

    private final Names names;
    private final int replica;
    private final long firstKey;
    private final long lastKey;
    private final long near;
    private final Predicate<Place> ends;
    private int misses;

    /// @param replica the number of the replica in `names`
    /// @param near the rank at which the search begins
    /// @param ends receives the first place of each candidate, and tells whether the search ends
    NameSearch(Names names, Scope scope, int replica, long near, Predicate<Place> ends) {
        this.scope = scope;
        this.names = names;
        this.replica = replica;
        this.near = near;
        this.ends = ends;
        var first = names.first();
        firstKey = RunBounds.key(first.counter(), first.offset());
        lastKey = RunBounds.lastKey(names.typed(), first.counter(), first.offset(), names.count());
    }

    long near() {
        return near;
    }

    /// See [RunNode#search].
    boolean visit(RunNode node, long rank, long before) {
        var bounds = scope == Scope.PLACES ? node.placeBounds() : node.bounds;
        if (skips(node.shown) || !RunBounds.mayHave(bounds, replica, firstKey, lastKey)) {
            return false;
        }
        misses += node.height == 0 ? 1 : 0;
        return node.search(this, rank, before);
    }

    /// Whether runs with so many visible elements are of no interest.
    boolean skips(long shown) {
        return shown == 0 && scope == Scope.SHOWING;
    }

    boolean followsMoves() {
        return scope != Scope.PLACES;
    }

    boolean needsFilters() {
        return misses > MOST_MISSES;
    }

    boolean passes(NameFilter filter) {
        return filter.mayHave(names);
    }

    boolean meets(int replica, long firstKey, long lastKey) {
        return replica == this.replica && firstKey <= this.lastKey && lastKey >= this.firstKey;
    }

    boolean meets(Run run) {
        var first = run.first();
        return RunBounds.key(first.counter(), first.offset()) <= lastKey
                && RunBounds.lastKey(run.typed(), first.counter(), first.offset(), run.size())
                        >= firstKey;
    }

    boolean hasElementsOf(Run moved) {
        return moved.names().meets(names);
    }

    boolean offer(Place place) {
        misses = needsFilters() ? misses : 0;
        return ends.test(place);
    }
}
