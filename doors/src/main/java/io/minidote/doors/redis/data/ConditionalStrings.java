package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.STRING;

import io.minidote.base.Bytes;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.data.Lifetimes.Life;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Commands that set or delete strings under a condition. The condition holds at this replica.
public final class ConditionalStrings {

    private static final String DELETES =
            "compares at this replica, and removes as DEL does: a concurrent SET survives";

    public static final List<Command> COMMANDS =
            List.of(
                    STRING.read(
                            "digest key",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Returns the XXH3 hash of a string.",
                            Strings.KIND.looking((string, _) ->
                                    string.exists()
                                            ? Answer.bulk(ValueCondition.digest(string))
                                            : Answer.NIL),
                            ReadWork.WHOLE),
                    STRING.write(
                            "delex key [" + ValueCondition.USAGE + "]",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(words ->
                                    ValueCondition.isAmong(words, 2)
                                            ? KeyAccess.SHORTENED
                                            : KeyAccess.REMOVED),
                            "Deletes a key if its string meets a condition.",
                            DELETES,
                            ConditionalStrings::deleteIf),
                    STRING.write(
                            "delifeq key value",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.REMOVED),
                            "Valkey's name of DELEX with IFEQ.",
                            DELETES,
                            Strings.KIND.changing(ConditionalStrings::deleteIfEqual)),
                    STRING.write(
                            "msetex numkeys key value [key value …] [NX|XX] [EX seconds | PX milliseconds"
                                    + " | EXAT unix-seconds | PXAT unix-milliseconds | KEEPTTL]",
                            Manner.ADDS,
                            Keys.NONE.andCounted(1, 2).as(KeyAccess.REPLACED),
                            "Sets several strings with one expiry; with NX only if no key exists, with "
                                    + "XX only if all exist.",
                            "for each key the newest assignment wins, with its time to live; NX and XX"
                                    + " look at this replica",
                            ConditionalStrings::setAll,
                            Trait.SMALL,
                            new Fact.Divided(false, ConditionalStrings::singleSets)));

    private ConditionalStrings() {}

    private static Answer deleteIf(Writing writing, Request request) {
        if (request.size() != 2 && request.size() != 4) {
            return Errors.wrongArity("delex");
        }
        if (writing.types(request.bucket(), request.word(1)).isEmpty()) {
            return Answer.ZERO;
        }
        if (request.size() == 2) {
            return delete(writing, request);
        }
        var string = writing.read(Strings.KIND.key(request, 1));
        if (!string.exists()) {
            return Answer.error("Key should be of string type if conditions are specified");
        }
        if (!ValueCondition.OPTIONS.contains(request.keyword(2))) {
            return Answer.error("Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
        }
        var condition = new ValueCondition(request.keyword(2), request.word(3));
        if (!condition.isValid()) {
            return ValueCondition.NO_DIGEST;
        }
        return condition.holds(string) ? delete(writing, request) : Answer.ZERO;
    }

    private static Answer deleteIfEqual(Writing writing, Request request, StringValue string) {
        var condition = new ValueCondition("IFEQ", request.word(2));
        return condition.holds(string) ? delete(writing, request) : Answer.ZERO;
    }

    private static Answer delete(Writing writing, Request request) {
        return Answer.after(
                request.deleting().delete(writing, request.bucket(), request.word(1)), Answer.ONE);
    }

    private static Answer setAll(Writing writing, Request request) {
        var count = request.word(1).integer().orElse(0);
        if (count < 1 || count > Integer.MAX_VALUE) {
            return Answer.error("invalid numkeys value");
        }
        if (2 + 2 * count > request.size()) {
            return Answer.error("wrong number of key-value pairs");
        }
        var end = 2 + 2 * (int) count;
        var options = StringOptions.parse(request, end, true).orElse(null);
        if (options == null || options.getting() || options.condition() != null) {
            return Errors.SYNTAX;
        }
        return options.living(
                "msetex",
                writing.time().millis(),
                life -> setAll(writing, request, end, options, life));
    }

    private static Answer setAll(
            Writing writing, Request request, int end, StringOptions options, Life life) {
        for (var i = 2; i < end; i += 2) {
            if (!options.allows(!writing.types(request.bucket(), request.word(i)).isEmpty())) {
                return Answer.ZERO;
            }
        }
        for (var i = 2; i < end; i += 2) {
            var types = writing.types(request.bucket(), request.word(i));
            var done =
                    Strings.assign(
                            writing,
                            Strings.KIND.key(request, i),
                            types,
                            request.word(i + 1),
                            life);
            if (done instanceof Answer.Failure) {
                return done;
            }
        }
        return Answer.ONE;
    }

    private static List<List<Bytes>> singleSets(List<Bytes> msetex) {
        var end = (int) Math.min(msetex.size(), 2 + 2 * msetex.get(1).integer().orElse(0));
        var sets = new ArrayList<List<Bytes>>();
        for (var at = 2; at + 1 < end; at += 2) {
            var options =
                    msetex.stream().skip(end).filter(word -> !Request.upper(word).matches("NX|XX"));
            sets.add(
                    Stream.concat(
                                    Stream.of(Bytes.of("SET"), msetex.get(at), msetex.get(at + 1)),
                                    options)
                            .toList());
        }
        return sets;
    }
}
