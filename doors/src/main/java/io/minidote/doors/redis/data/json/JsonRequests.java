package io.minidote.doors.redis.data.json;

import io.minidote.base.Bytes;
import io.minidote.crdt.json.path.Budget;
import io.minidote.crdt.json.path.DocumentError;
import io.minidote.crdt.json.path.JsonPath;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.data.ReadWork;
import io.minidote.doors.redis.protocol.Answer;
import java.math.BigInteger;

/// The arguments, errors and facts that the commands on documents share.
final class JsonRequests {

    static final CommandGroup JSON =
            new CommandGroup(
                    "json",
                    Fact.categories("json"),
                    new Fact.OfModule("ReJSON", 80800),
                    Trait.OF_TYPE);

    static final Answer NO_PATH = Answer.error("Path does not exist");

    /// The work of a read that looks up or copies its matches. Only a search takes long.
    static final Fact.Work SEARCH =
            (command, context, request) -> {
                var selectors = searchingSelectors(command, request);
                return selectors == 0 ? 0 : visits(command, context, request, selectors);
            };

    /// The same for a read that visits the values in its matches.
    static final Fact.Work WALK =
            (command, context, request) ->
                    visits(command, context, request, searchingSelectors(command, request));

    private JsonRequests() {}

    /// An estimate from the signs of wildcards, descents, slices, unions and filters.
    private static int searchingSelectors(Command command, Request request) {
        var count = 0;
        for (var i = command.keys().lastOf(request.size()) + 1; i < request.size(); i++) {
            var word = request.word(i);
            for (var at = 0; at < word.length(); at++) {
                var sign = word.at(at);
                var descends = sign == '.' && at > 0 && word.at(at - 1) == '.';
                count += descends || "*:,?~".indexOf(sign) >= 0 ? 1 : 0;
            }
        }
        return count;
    }

    /// Each further selector may visit the values several times.
    private static long visits(
            Command command, ReadContext context, Request request, int selectors) {
        return (1 + ReadWork.ALL_KEYS.elements(command, context, request))
                << Math.min(2 + 2 * selectors, 16);
    }

    /// The same action, which replies with an error where it would throw one.
    static Command.Reading reading(Command.Reading action) {
        return (context, request) -> {
            try {
                return action.answer(context, request);
            } catch (DocumentError error) {
                return Answer.error(error.why());
            }
        };
    }

    /// Many matches need room for the growth of their list, and then for the reply.
    static Budget budget() {
        var memory = Charges.current();
        return new Budget(_ -> memory.measure());
    }

    /// The path in a word; the legacy root if the request is shorter.
    static JsonPath path(Request request, int word) {
        return word < request.size() ? JsonPath.parse(request.word(word)) : JsonPath.LEGACY_ROOT;
    }

    static long integer(Bytes word) {
        return word.integer().orElseThrow(() -> new DocumentError("Couldn't parse as integer"));
    }

    /// @throws DocumentError if a word is an option that only Redis has
    static void refuseMissingOption(Request request, int word) {
        if (request.isKeyword(word, "FORMAT") || request.isKeyword(word, "FPHA")) {
            throw new DocumentError(
                    "the option %s is not supported; leave it out"
                            .formatted(request.keyword(word)));
        }
    }

    static Answer noPathOr(String other) {
        return Answer.error("Path does not exist or " + other);
    }

    static Answer expected(String type) {
        return new Answer.Failure("WRONGTYPE wrong type of path value - expected " + type);
    }

    static Answer number(Number number) {
        if (number instanceof BigInteger great) {
            return new Answer.BigNumber(great);
        }
        return number instanceof Long whole
                ? Answer.number(whole)
                : new Answer.Real(number.doubleValue());
    }
}
