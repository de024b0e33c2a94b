package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import io.minidote.replica.ReadMark;
import io.minidote.state.Bucket;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.StrongKeys;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/// The working state with transactions that are drafted, but not applied. It is valid until the
/// working state changes.
public final class DraftedState implements BaseState {
    /// @param by the last transaction that has changed the key
    private record Changed(Slot slot, Dot by) {}

    private final WorkingState state;
    private final Map<Location, Changed> changed = new LinkedHashMap<>();

    private final Set<Location> read = new HashSet<>(); // never iterated
    private boolean hasReadMore;

    public DraftedState(WorkingState state) {
        this.state = state;
    }

    /// Adds a request that has ended. No other may follow one that
    /// [deletes][TransactionBuilder#deletes].
    public void add(TransactionBuilder request) {
        for (var key = request.firstKey(); key != null; key = key.next) {
            if (key.after() != key.newest) {
                changed.put(key.location, new Changed(key.after(), request.start().first()));
            }
        }
    }

    /// Whether a drafted transaction has changed one of these keys since it was read.
    public boolean touched(List<ReadMark> marks) {
        marks.forEach(mark -> read.add(new Location(mark.bucket(), mark.key())));
        for (var mark : marks) {
            var change = changed.get(new Location(mark.bucket(), mark.key()));
            if (change != null && !mark.since().contains(change.by())) {
                return true;
            }
        }
        return false;
    }

    /// Whether a request has opened this key.
    public boolean hasRead(Location location) {
        return read.contains(location);
    }

    /// Whether a request depends on more than the keys that it has opened.
    public boolean hasReadMoreThanKeys() {
        return hasReadMore;
    }

    /// Notes such a request.
    public void readMoreThanKeys() {
        hasReadMore = true;
    }

    @Override
    public SortedSet<ReplicaId> remaining() {
        readMoreThanKeys();
        return state.remaining();
    }

    @Override
    public Slot slot(Location location) {
        read.add(location);
        var change = changed.get(location);
        return change == null ? state.slot(location) : change.slot();
    }

    @Override
    public Bucket bucket(Bytes bucket, HybridTime time) {
        readMoreThanKeys();
        var drafted = new LinkedHashSet<Bytes>();
        for (var location : changed.keySet()) {
            if (location.bucket().equals(bucket)) {
                drafted.add(location.key());
            }
        }
        return new BucketDraft(
                state.bucket(bucket, time),
                drafted,
                key -> slot(new Location(bucket, key)).types(time));
    }

    @Override
    public Membership membership() {
        return state.membership();
    }

    @Override
    public StrongKeys strong() {
        return state.strong();
    }

    @Override
    public int level() {
        return state.level();
    }
}
