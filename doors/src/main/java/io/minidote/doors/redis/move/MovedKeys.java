package io.minidote.doors.redis.move;

import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.backup.Portion;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.data.Lifetimes;
import io.minidote.doors.redis.data.Payload;
import io.minidote.limit.Limit;
import io.minidote.membership.Upgrade;
import io.minidote.shard.Slots;
import io.minidote.state.ExpiryHold;
import io.minidote.state.Location;
import io.minidote.state.Move;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/// The way that each key takes in a move, and its value as cargo.
final class MovedKeys {

    /// The buckets that describe a cluster, and not its data.
    private static final Set<Bytes> STAYING =
            Set.of(Upgrade.BUCKET, ExpiryHold.KEY.bucket(), Move.POSITIONS);

    private MovedKeys() {}

    /// Whether each key of a bucket goes to one shard.
    static boolean areDivided(Bytes bucket) {
        return Slots.divide(bucket) || bucket.equals(Limit.BUCKET);
    }

    /// Whether all shards get the keys of a bucket, as with users, scripts and functions.
    static boolean areShared(Bytes bucket) {
        return !areDivided(bucket) && !STAYING.contains(bucket);
    }

    /// The weight of a key. An edit can make a string much longer than that.
    static long size(View view, Location at) {
        var found = view.find(at.bucket(), at.key());
        var size = 0L;
        for (var type : found.types()) {
            var state = found.get(type);
            size += state instanceof StringValue string ? string.length() : state.weight();
        }
        return size;
    }

    /// The expiry in milliseconds, or 0.
    static long due(View view, Location at) {
        return Lifetimes.due(ReadContext.atTimeOf(view), at.bucket(), at.key()).orElse(0);
    }

    /// The cargo that deletes a key.
    static Cargo deletion(Location at) {
        return cargo(at, 0, new Portion(false, List.of())).next();
    }

    /// The cargo that gives a key its value in a view, or deletes it. Each item is made when it is
    /// requested.
    ///
    /// @param most the maximum size of a portion
    static Iterator<Cargo> whole(View view, Location at, long most) {
        var found = view.find(at.bucket(), at.key());
        var items = new ArrayList<Payload.Item<?, ?, ?>>();
        found.types().forEach(type -> items.add(item(view, at, type)));
        var due = items.isEmpty() ? 0 : due(view, at);
        var portions = Portion.of(items, at.bucket().length() + at.key().length(), most);
        return Iterators.concat(
                Iterators.flatMap(portions, portion -> cargo(at, due, portion)),
                RemovedElements.of(view, at, most));
    }

    private static Iterator<Cargo> cargo(Location at, long due, Portion portion) {
        var pieces = portion.pieces();
        Charges.bytes(2 * pieces.stream().mapToLong(Piece::copiedBytes).sum());
        var first =
                pieces.stream().map(each -> each.isConcurrent() ? each.singles().getFirst() : each);
        var data = new Portion(portion.continues(), first.toList()).writeParts();
        var all = new ArrayList<>(List.of(new Cargo(Cargo.Kind.PORTION, at, due, data)));
        for (var piece : pieces) {
            if (piece.isConcurrent()) {
                all.add(new Cargo(Cargo.Kind.CONCURRENT, at, due, singles(piece)));
            }
        }
        return all.iterator();
    }

    private static List<Bytes> singles(Piece piece) {
        Charges.bytes(piece.bytes());
        return piece.singles().stream()
                .map(one -> new Portion(true, List.of(one)).write())
                .toList();
    }

    private static <S extends Crdt<S, O, E>, O, E> Payload.Item<S, O, E> item(
            View view, Location at, DataType<S, O, E> type) {
        return new Payload.Item<>(type, view.read(at.object(type)));
    }
}
