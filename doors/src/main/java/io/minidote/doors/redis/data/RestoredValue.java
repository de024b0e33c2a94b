package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.budget.Price;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.pieces.BulkState;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.rdb.RedisPayload;
import java.util.ArrayList;
import java.util.List;

/// The decoded payload of RESTORE. It does not depend on the data, so any thread can make it.
///
/// The writer copies the decoded object. In `MULTI` and in scripts it also decodes it. A copy of a
/// key is encoded on the writer: that takes less time than logging it, and a source that is in use
/// would change meanwhile.
sealed interface RestoredValue {

    /// Objects whose values are to be copied.
    record Copied(List<Payload.Item<?, ?, ?>> items) implements RestoredValue {}

    /// The pieces of a value of Redis.
    record FromRedis(List<Piece> pieces) implements RestoredValue {}

    record Invalid(Answer why) implements RestoredValue {}

    RestoredValue BAD_DATA = new Invalid(Answer.error("Bad data format"));

    static RestoredValue of(Bytes payload) {
        if (RedisPayload.isWhole(payload)) {
            return RedisPayload.readValue(payload).map(RestoredValue::ofRedis).orElse(BAD_DATA);
        }
        if (!Payload.isWhole(payload)) {
            return new Invalid(Dumps.NOT_WHOLE);
        }
        // The decoded elements, a text, and long strings that take twice their size.
        Charges.bytes(4L * payload.length());
        return switch (Payload.readValues(payload)) {
            case Decoded.Malformed<List<Payload.Item<?, ?, ?>>> _ -> BAD_DATA;
            case Decoded.Value<List<Payload.Item<?, ?, ?>>>(var items) -> new Copied(items);
        };
    }

    /// The pieces of a large collection are joined: each would copy most leaves of the earlier
    /// ones.
    private static RestoredValue ofRedis(List<Piece> pieces) {
        var last = pieces.getLast();
        if (last.verb() == Pieces.Verb.SKIPPED) {
            return new Invalid(Answer.error("Bad data format: " + last.words().getFirst()));
        }
        if (pieces.size() == 1
                || !BulkState.takes(last.type())
                || last.verb() == Pieces.Verb.EXPIRING_FIELDS) {
            return new FromRedis(pieces);
        }
        var words = new ArrayList<Bytes>();
        pieces.forEach(piece -> words.addAll(piece.words()));
        Charges.report(Price.RESULT, words.size(), words.stream().mapToLong(Bytes::length).sum());
        return new Copied(List.of(item(last.type(), new Piece(last.path(), last.verb(), words))));
    }

    private static <S extends Crdt<S, O, E>, O, E> Payload.Item<S, O, E> item(
            DataType<S, O, E> type, Piece piece) {
        return new Payload.Item<>(type, BulkState.of(type, piece));
    }
}
