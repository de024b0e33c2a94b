package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.STRING;

import io.minidote.base.Bytes;
import io.minidote.base.PatchedBytes;
import io.minidote.crdt.Edit;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.StringValue.Operation;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.List;

/// Commands on ranges of strings.
public final class Substrings {

    private static final String EDITS =
            "all edits are applied, also to a concurrent assignment; the appends of each replica"
                    + " stay together, and of overlapping ranges the newest wins";

    public static final List<Command> COMMANDS =
            List.of(
                    STRING.write(
                            "append key value",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.EXTENDED),
                            "Adds bytes at the end.",
                            EDITS,
                            Substrings::append),
                    STRING.write(
                            "setrange key offset value",
                            Manner.ADDS,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Overwrites bytes from an offset on.",
                            EDITS,
                            Substrings::setRange,
                            Trait.SMALL),
                    STRING.read(
                            "getrange key start end",
                            Manner.READS,
                            Keys.ONE,
                            "Returns the bytes from start to end.",
                            Substrings::getRange,
                            Fact.Work.SHORT),
                    STRING.read(
                            "substr key start end",
                            Manner.READS,
                            Keys.ONE,
                            "The older name of GETRANGE.",
                            Substrings::getRange,
                            Fact.Work.SHORT),
                    STRING.read(
                            "strlen key",
                            Manner.READS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.LOOKED_AT),
                            "Returns the length of a string in bytes.",
                            Strings.KIND.looking((string, _) -> Answer.number(string.length()))),
                    STRING.read(
                            "lcs key1 key2 [LEN] [IDX] [MINMATCHLEN n] [WITHMATCHLEN]",
                            Manner.READS,
                            Keys.TWO,
                            "Returns the longest common subsequence of two strings.",
                            CommonSubsequence::answer,
                            ReadWork.PRODUCT));

    private Substrings() {}

    private static Answer append(Writing writing, Request request) {
        var more = request.word(2);
        return Strings.KIND.change(
                writing,
                request,
                (key, string) -> {
                    if (string.length() + (long) more.length() > request.longest()) {
                        return Errors.TOO_LONG;
                    }
                    return edit(
                            writing,
                            key,
                            string.exists() || more.length() > 0
                                    ? new Edit.Append(more)
                                    : new Operation.Assign(more));
                });
    }

    private static Answer setRange(Writing writing, Request request) {
        var offset = request.word(2).integer();
        if (offset.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        if (offset.getAsLong() < 0) {
            return Errors.OFFSET_OUT_OF_RANGE;
        }
        var range = new Edit.SetRange(offset.getAsLong(), request.word(3));
        return Strings.KIND.change(
                writing,
                request,
                (key, _) ->
                        !range.isEmpty() && range.reaches() > request.longest()
                                ? Errors.TOO_LONG
                                : edit(writing, key, range));
    }

    private static Answer edit(
            Writing writing,
            Key<StringValue, Operation, StringValue.Effect> key,
            Operation operation) {
        return RedisType.update(
                writing, key, operation, () -> Answer.number(writing.read(key).length()));
    }

    private static Answer getRange(ReadContext context, Request request) {
        var start = request.word(2).integer();
        var end = request.word(3).integer();
        if (start.isEmpty() || end.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        return Strings.KIND.look(
                context,
                request,
                string -> {
                    var bytes = string.bytes();
                    return new Answer.Bulk(
                            Range.ofBytes(start.getAsLong(), end.getAsLong(), bytes.length())
                                    .map(range -> copy(bytes, range))
                                    .orElse(Bytes.EMPTY));
                });
    }

    private static Bytes copy(PatchedBytes bytes, Range range) {
        Charges.bytes(range.to() - range.from());
        return bytes.slice((int) range.from(), (int) range.to());
    }
}
