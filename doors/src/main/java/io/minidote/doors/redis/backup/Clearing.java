package io.minidote.doors.redis.backup;

import io.minidote.base.Bytes;
import io.minidote.budget.HeapFull;
import io.minidote.budget.Price;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.Key;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.crdt.dots.Sums;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.data.Arrivals;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.RefusalCode;
import io.minidote.replica.Writing;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.StreamSupport;

/// Empties the objects at a key so that they can take any value again, also those that DEL refuses.
///
/// - A `counter_b` is changed by the difference, for which this replica needs the rights.
/// - A `map_go` is emptied field by field.
/// - A reset would ban the elements of a `set_2p` for ever. A winning deletion does not.
/// - Nothing empties a `set_go`, or a `set_2p` in a `map_go`, which no deletion reaches.
final class Clearing {

    private final Writing writing;
    private final Bytes bucket;
    private final Bytes key;

    /// The bytes that further resets may take in the transaction.
    private long room;

    private Answer outcome = Answer.OK;

    Clearing(Writing writing, Bytes bucket, Bytes key, long room) {
        this.writing = writing;
        this.bucket = bucket;
        this.key = key;
        this.room = room;
    }

    /// Returns OK, [RestoreCommands#MORE] if the room did not suffice, or the reason for a refusal.
    ///
    /// @param bounded the new value of the `counter_b`
    /// @param wins whether to use a winning deletion, whose size does not depend on the content
    Answer clear(BigInteger bounded, boolean wins) {
        if (room == Long.MAX_VALUE && !fitsHeap(read(GrowOnlyMap.TYPE))) {
            return Answer.error(
                    RefusalCode.TOOLARGE.mark(
                            "the map_go has too many fields for one transaction: repeat MINIDOTE.CLEAR with a number of bytes"));
        }
        if (adjust(bounded) instanceof Answer.Failure failure) {
            return failure;
        }
        if (wins || bans(read(TwoPhaseSet.TYPE)) || bans(read(RecursiveResetMap.TYPE))) {
            var _ =
                    writing.update(
                            new Key<>(bucket, key, Deletions.TYPE), Deletions.Operation.DELETE);
        }
        for (var type : writing.types(bucket, key)) {
            empty(Piece.root(type), read(type));
        }
        return outcome;
    }

    private <S extends Crdt<S, O, E>, O, E> S read(DataType<S, O, E> type) {
        return writing.read(new Key<>(bucket, key, type));
    }

    private static boolean fitsHeap(GrowOnlyMap map) {
        try {
            Charges.report(Price.LEAF, map.size(), 0);
            return true;
        } catch (HeapFull _) {
            return false;
        }
    }

    /// A refused decrement makes the replica request the missing rights from the others.
    private Answer adjust(BigInteger value) {
        var difference = value.subtract(Sums.wide(read(BoundedCounter.TYPE).value()));
        if (difference.signum() == 0) {
            return Answer.OK;
        }
        for (var n : Pieces.summands(difference)) {
            var prepared =
                    writing.update(
                            new Key<>(bucket, key, BoundedCounter.TYPE),
                            n > 0
                                    ? new BoundedCounter.Operation.Increment(n)
                                    : new BoundedCounter.Operation.Decrement(-n));
            if (prepared instanceof Prepared.Refused<?>(var why)) {
                return Answer.error(
                        RefusalCode.NORIGHTS.mark(
                                "lowering the counter_b needs rights of other replicas: " + why));
            }
        }
        return Answer.OK;
    }

    /// Whether an object is or contains a `set_2p` with present or removed elements.
    private static boolean bans(Crdt<?, ?, ?> state) {
        return switch (state) {
            case TwoPhaseSet set -> set.exists() || set.removed().size() > 0;
            case RecursiveResetMap map ->
                    !map.onlyStrings()
                            && StreamSupport.stream(map.unsortedNames().spliterator(), false)
                                    .filter(field ->
                                            field.type() != StringValue.TYPE
                                                    && field.type() != Expiry.TYPE)
                                    .anyMatch(field -> bans(map.get(field)));
            default -> false;
        };
    }

    private void empty(List<Field<?, ?, ?>> path, Crdt<?, ?, ?> state) {
        if (!state.exists() || !outcome.equals(Answer.OK)) {
            return;
        }
        switch (state) {
            case TwoPhaseSet _ -> {}
            case GrowOnlyMap map ->
                    map.unsortedNames()
                            .forEach(field -> empty(Piece.inside(path, field), map.get(field)));
            case RecursiveResetMap map when path.size() > 1 || bans(map) ->
                    map.unsortedNames()
                            .forEach(field -> empty(Piece.inside(path, field), map.get(field)));
            default -> path.getLast().type().reset().ifPresent(reset -> reset(path, reset));
        }
    }

    private void reset(List<Field<?, ?, ?>> path, Object reset) {
        outcome =
                room > 0
                        ? Arrivals.run(writing, bucket, key, Piece.along(path, reset))
                        : RestoreCommands.MORE;
        room -= bucket.length() + key.length() + Piece.bytes(path);
    }
}
