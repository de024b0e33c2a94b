package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.membership.Grants;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import io.minidote.scope.EdgeScope;
import io.minidote.scope.FirstGrants;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;

/// The state that one read sees: exactly the events in `clock`, all of them on disk. It is
/// immutable, and any thread may read it.
///
/// @param stable the stable clock up to which its objects have dropped metadata
/// @param time the time that decides which content has expired. Each event of its replica that
///   `clock` does not cover is later
/// @param answers the remembered answers to requests with ids
/// @param level the highest format level that every member accepts
/// @param nextExpiry no further content expires before this time, in milliseconds since 1970
/// @param strong the rules of strong keys
/// @param move the part of this cluster in a move to another database
/// @param returns counts how often expired content has returned since the start of the replica,
///   because its time went back
public record View(
        VectorClock clock,
        VectorClock stable,
        HybridTime time,
        Objects objects,
        Membership membership,
        RememberedReplies answers,
        int level,
        long nextExpiry,
        StrongKeys strong,
        Move move,
        long returns) {

    /// The [#nextExpiry] of a view in which no further content expires.
    public static final long NEVER = Long.MAX_VALUE;

    public static final View EMPTY =
            new View(
                    VectorClock.EMPTY,
                    VectorClock.EMPTY,
                    HybridTime.ZERO,
                    Objects.NONE,
                    Membership.NONE,
                    RememberedReplies.NONE);

    /// A view that derives the strong keys and the move from its objects.
    public View(
            VectorClock clock,
            VectorClock stable,
            HybridTime time,
            Objects objects,
            Membership membership,
            RememberedReplies answers,
            int level,
            long nextExpiry) {
        this(
                clock,
                stable,
                time,
                objects,
                membership,
                answers,
                level,
                nextExpiry,
                StrongKeys.of(objects.get(StrongKeys.KEY)),
                Move.of(objects.get(Move.KEY)),
                0);
    }

    /// A view that derives the format level from its objects.
    public View(
            VectorClock clock,
            VectorClock stable,
            HybridTime time,
            Objects objects,
            Membership membership,
            RememberedReplies answers) {
        this(
                clock,
                stable,
                time,
                objects,
                membership,
                answers,
                Upgrade.of(membership, objects::get).level(),
                NEVER);
    }

    /// The same for a reader from which its objects may be [taken back][Objects#takeBack].
    public View lend() {
        return new View(
                clock,
                stable,
                time,
                objects.lend(),
                membership,
                answers,
                level,
                nextExpiry,
                strong,
                move,
                returns);
    }

    /// Whether content may have expired since this view was made.
    public boolean isOutdated(InstantSource now) {
        return nextExpiry != NEVER && now.millis() >= nextExpiry;
    }

    /// The same without the content that has expired since. Its counts of keys still include that
    /// content, and its time may be later than events that are not on disk yet. So it is only for
    /// reads.
    public View at(InstantSource now) {
        if (!isOutdated(now)) {
            return this;
        }
        return withTime(time.max(HybridTime.at(now.instant())));
    }

    /// The same at the time up to which listeners have got the expiries of a key. That is earlier
    /// than [#time] while many keys expire together, because each view reports only a part of them.
    /// A copy that follows the reports may still have the content that this shows.
    public View asReported(Location key) {
        var front = objects.counted();
        return front.isPaused() ? withTime(front.timeOf(key.bucket(), key.key())) : this;
    }

    private View withTime(HybridTime other) {
        return new View(
                clock,
                stable,
                other,
                objects,
                membership,
                answers,
                level,
                nextExpiry,
                strong,
                move,
                returns);
    }

    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        return objects.get(key, time);
    }

    /// The objects that clients see at a key, found by one search.
    public Objects.Found find(Bytes bucket, Bytes key) {
        return objects.find(bucket, key, time);
    }

    /// The types of the objects that clients see at this key, in the order of
    /// [io.minidote.crdt.DataTypes].
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
        return objects.types(bucket, key, time);
    }

    /// Visits the keys of a bucket that clients see, in any order.
    public void forEachKey(Bytes bucket, Consumer<Bytes> action) {
        objects.forEachKey(bucket, time, action);
    }

    /// See [Grants#all].
    public SortedMap<String, EdgeScope> grants(FirstGrants settings) {
        var keys = new ArrayList<Bytes>();
        forEachKey(Upgrade.BUCKET, keys::add);
        return Grants.all(keys, this::read, settings, membership);
    }

    public Bucket bucket(Bytes bucket) {
        return objects.bucket(bucket, time);
    }

    /// A clock that can be covered, for one that may name updates beyond the cut of a forgotten
    /// replica. If these have been reissued or listed, the clock of this view takes their place.
    public VectorClock withReissues(VectorClock wanted) {
        if (membership.reissued().isEmpty()) {
            return wanted; // nearly always
        }
        var result = wanted;
        for (var reissued : membership.reissued().entrySet()) {
            var origin = reissued.getKey();
            var counter = wanted.get(origin);
            if (counter > clock.get(origin) && counter <= reissued.getValue()) {
                result = result.cutTo(origin, 0).join(clock);
            }
        }
        return result;
    }
}
