package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Field;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Key;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.List;

/// Writes the pieces of a value that arrives from elsewhere. Each method returns OK or the reason
/// for a refusal.
public final class Arrivals {

    private Arrivals() {}

    /// Adds a piece of a value of Redis to a key, or replaces the key by a first piece.
    public static Answer fromRedis(
            Writing writing, Bytes bucket, Bytes key, Piece piece, boolean continues) {
        Charges.report(Price.WRITE, piece.words().size(), 0);
        if (piece.type().hasJsonValues()) {
            Charges.report(
                    Price.DOCUMENT, 0, piece.words().stream().mapToLong(Price::inRegions).sum());
        }
        var cleared = continues ? Answer.OK : KeySpace.clear(writing, bucket, key);
        var target = new Pieces.Target(writing.level(), writing.expiredUpTo());
        return cleared instanceof Answer.Failure
                ? cleared
                : run(writing, bucket, key, fromRedis(piece, target));
    }

    /// Redis keeps a HyperLogLog as a string.
    public static List<Field.Change<?, ?, ?>> fromRedis(Piece piece, Pieces.Target target) {
        if (piece.type() == StringValue.TYPE) {
            var registers = RedisHyperLogLog.read(piece.words().getFirst());
            if (registers.isPresent()) {
                var merge = new HyperLogLog.Operation.Merge(registers.get());
                return List.of(new Field<>(Bytes.EMPTY, HyperLogLog.TYPE).change(merge));
            }
        }
        return piece.changes(target);
    }

    /// Updates the objects at a key.
    public static Answer run(
            Writing writing, Bytes bucket, Bytes key, List<Field.Change<?, ?, ?>> changes) {
        for (var change : changes) {
            if (run(writing, bucket, key, change) instanceof Answer.Failure failure) {
                return failure;
            }
        }
        return Answer.OK;
    }

    public static <S extends Crdt<S, O, E>, O, E> Answer run(
            Writing writing, Bytes bucket, Bytes key, Field.Change<S, O, E> change) {
        var object = new Key<>(bucket, key, change.field().type());
        return RedisType.update(writing, object, change.operation());
    }
}
