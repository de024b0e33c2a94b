package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.HYPERLOGLOG;

import io.minidote.base.Bytes;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.HyperLogLog.Operation;
import io.minidote.crdt.Registers;
import io.minidote.crdt.StringValue;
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
import io.minidote.doors.redis.types.HyperLogLogKeys;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.doors.redis.types.RedisTypes;
import io.minidote.replica.Writing;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Commands that count distinct elements, on objects of the type `hyperloglog`. In Redis these are
/// strings. Here they are a type of their own, which string commands refuse. A string with a
/// HyperLogLog of Redis can be counted, and its first update converts it.
public final class HyperLogLogs {

    static final RedisType<HyperLogLog, Operation, HyperLogLog.Effect> KIND = HyperLogLogKeys.KIND;

    public static final List<Command> COMMANDS =
            List.of(
                    HYPERLOGLOG.write(
                            "pfadd key [element …]",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.EXTENDED),
                            "Adds elements to a HyperLogLog; 1 if the estimate may have changed.",
                            "all of them count, also against a concurrent DEL; the reply refers to this replica",
                            HyperLogLogs::add),
                    HYPERLOGLOG.read(
                            "pfcount key …",
                            Manner.READS,
                            Keys.ALL.as(KeyAccess.READ_AND_CACHED),
                            "Estimates the number of different elements in one or several keys; the "
                                    + "standard error is 0.81 %.",
                            HyperLogLogs::count,
                            Fact.Work.SHORT,
                            Trait.PAUSES_WITH_WRITES),
                    HYPERLOGLOG.write(
                            "pfmerge destination [source …]",
                            Manner.ADDS,
                            Keys.ALL.as(KeyAccess.READ_AND_EXTENDED, KeyAccess.READ),
                            "Merges several HyperLogLogs into one.",
                            "adds what this replica has seen, as PFADD does",
                            HyperLogLogs::merge));

    private static final Answer NOT_A_HYPERLOGLOG =
            new Answer.Failure("WRONGTYPE Key is not a valid HyperLogLog string value.");

    private HyperLogLogs() {}

    /// The error of Redis, which distinguishes a string from another type.
    private static Answer wrongType(ReadContext context, Bytes bucket, Bytes key) {
        return RedisTypes.fits(context.types(bucket, key), StringValue.TYPE)
                ? NOT_A_HYPERLOGLOG
                : Errors.WRONG_TYPE;
    }

    private static Answer add(Writing writing, Request request) {
        var context = ReadContext.of(writing);
        var found = KIND.find(context, request.bucket(), request.word(1));
        if (found.isEmpty()) {
            return convert(writing, request) instanceof Answer.Failure failure
                    ? failure
                    : add(writing, request);
        }
        var added = Registers.of(request.from(2));
        var before = found.get();
        var changes = !before.exists() || !before.covers(added);
        return RedisType.update(
                writing, KIND.key(request, 1), new Operation.Merge(added), Answer.flag(changes));
    }

    private static Answer count(ReadContext context, Request request) {
        return together(
                context,
                request.bucket(),
                request.from(1),
                registers -> Answer.number(registers.estimate()));
    }

    private static Answer merge(Writing writing, Request request) {
        var context = ReadContext.of(writing);
        var isOther = KIND.find(context, request.bucket(), request.word(1)).isEmpty();
        return together(
                context,
                request.bucket(),
                request.from(isOther ? 1 : 2),
                registers ->
                        isOther && convert(writing, request) instanceof Answer.Failure failure
                                ? failure
                                : merge(writing, request, registers));
    }

    /// Adds registers to the key in word 1. Returns OK or the reason for a refusal.
    static Answer merge(Writing writing, Request request, Registers registers) {
        return RedisType.update(writing, KIND.key(request, 1), new Operation.Merge(registers));
    }

    /// Replaces the string at the key in word 1. The key is never empty, so it keeps its expiry.
    private static Answer convert(Writing writing, Request request) {
        var context = ReadContext.of(writing);
        var bucket = request.bucket();
        var key = request.word(1);
        var merged =
                inString(context, bucket, key)
                        .map(registers -> merge(writing, request, registers))
                        .orElseGet(() -> wrongType(context, bucket, key));
        return merged instanceof Answer.Failure
                ? merged
                : KeySpace.clear(
                        writing, bucket, key, writing.types(bucket, key), HyperLogLog.TYPE);
    }

    private static Optional<Registers> inString(ReadContext context, Bytes bucket, Bytes key) {
        return Strings.KIND
                .find(context, bucket, key)
                .flatMap(string -> RedisHyperLogLog.read(string.value()));
    }

    /// Makes a reply from the union of several keys.
    private static Answer together(
            ReadContext context,
            Bytes bucket,
            List<Bytes> keys,
            Function<Registers, Answer> answer) {
        var registers = Registers.NONE;
        for (var key : keys) {
            var found =
                    KIND.find(context, bucket, key)
                            .map(HyperLogLog::registers)
                            .or(() -> inString(context, bucket, key));
            if (found.isEmpty()) {
                return wrongType(context, bucket, key);
            }
            registers = registers.with(found.get());
        }
        return answer.apply(registers);
    }
}
