package io.minidote.doors.redis.ingest;

import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.json.path.Budget;
import io.minidote.crdt.json.path.DocumentError;
import io.minidote.crdt.json.path.JsonPath;
import io.minidote.crdt.json.path.JsonValues;
import io.minidote.crdt.json.path.Match;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Clears and calculates as the JSON module of Valkey does, for the paths that a [JsonDialect] has
/// marked.
final class ValkeyScalars {

    /// Valkey prints a whole sum below this number without a point.
    private static final double PRINTED_WHOLE = 1e17;

    private ValkeyScalars() {}

    /// @param arithmetic null for JSON.CLEAR
    static Command.Changing of(@Nullable Arithmetic arithmetic, Command.Changing usual) {
        return (writing, request) -> {
            var mark =
                    request.size() > 2 && request.word(2).length() > 0 ? request.word(2).at(0) : 0;
            if (mark != JsonDialect.VALKEY_MARK && mark != JsonDialect.UNKNOWN_MARK) {
                return usual.answer(writing, request);
            }
            var words = new ArrayList<>(request.from(0));
            words.set(2, request.word(2).slice(1, request.word(2).length()));
            try {
                var plain = request.with(words);
                var own = answer(writing, plain, arithmetic, mark == JsonDialect.VALKEY_MARK);
                return own != null ? own : usual.answer(writing, plain);
            } catch (DocumentError error) {
                return Answer.error(error.why());
            }
        };
    }

    /// Null if Redis has the same result.
    private static @Nullable Answer answer(
            Writing writing, Request request, @Nullable Arithmetic arithmetic, boolean isValkey) {
        var key = new Key<>(request.bucket(), request.word(1), JsonDocument.TYPE);
        var root = writing.read(key).root();
        var matches =
                root == null
                        ? List.<Match>of()
                        : JsonPath.parse(request.word(2)).select(root, new Budget(), 2, _ -> true);
        if (matches.size() != 1) {
            return null;
        }
        var match = matches.getFirst();
        var other =
                arithmetic == null
                        ? cleared(match.value())
                        : calculated(
                                match.value(),
                                arithmetic,
                                JsonValues.parse(request.word(3)).value());
        if (other == null) {
            return null;
        }
        return isValkey
                ? Replay.update(
                        writing, key, List.of(new JsonOperation.Assign(match.place(), other)))
                : Answer.error(
                        "Redis and Valkey have different results, and the file does not name its server; "
                                + JsonDialect.NAME_IT);
    }

    private static @Nullable JsonText cleared(JsonValue value) {
        return switch (value.kind()) {
            case BOOLEAN -> value.isTrue() ? JsonText.of("false") : null;
            case STRING -> value.stringLength() > 0 ? JsonText.of("\"\"") : null;
            case NUMBER ->
                    value.exactNumber() instanceof Double real && real != 0
                            ? JsonText.of("0.0")
                            : null;
            case NULL, INTEGER, ARRAY, OBJECT -> null;
        };
    }

    /// Valkey uses doubles, except for a sum of integers that has 64 bits with a sign.
    private static @Nullable JsonText calculated(
            JsonValue value, Arithmetic arithmetic, JsonValue operand) {
        if (!value.kind().isNumber() || !operand.kind().isNumber()) {
            return null;
        }
        var adds = arithmetic == Arithmetic.ADD;
        var result = arithmetic.apply(value.number(), operand.number());
        if (!(adds && result instanceof Long)) {
            result = arithmetic.apply(value.number().doubleValue(), operand.number());
        }
        if (result instanceof Double real
                && real == Math.rint(real)
                && (adds
                        ? Math.abs(real) < PRINTED_WHOLE && !real.equals(-0.0)
                        : real >= -0x1p63 && real < 0x1p63)) {
            result = real.longValue();
        }
        return result == null
                        || result.equals(
                                arithmetic.apply(value.exactNumber(), operand.exactNumber()))
                ? null
                : JsonText.of(result);
    }
}
