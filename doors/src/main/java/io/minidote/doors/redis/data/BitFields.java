package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.BITMAP;

import io.minidote.base.Bytes;
import io.minidote.base.PatchedBytes;
import io.minidote.crdt.BitField;
import io.minidote.crdt.BitField.Overflow;
import io.minidote.crdt.Edit;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// BITFIELD: integers of a few bits each, at any offset in a string.
public final class BitFields {

    public static final List<Command> COMMANDS =
            List.of(
                    BITMAP.write(
                            "bitfield key [[GET bits place] [OVERFLOW WRAP|SAT|FAIL] [SET bits place"
                                    + " n] [INCRBY bits place n] …]",
                            Manner.ADDS,
                            Keys.ONE.as(BitFields::access),
                            "Reads and writes numbers of a few bits: u1 to u63, and i1 to i64 with a"
                                    + " sign, at an offset in bits, or at #n behind n others of"
                                    + " their size.",
                            "all increments count; overflows and assignments of the same bits are"
                                    + " resolved in one order everywhere, in which the last"
                                    + " assignment wins",
                            BitFields::change),
                    BITMAP.read(
                            "bitfield_ro key [GET bits place …]",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Reads numbers of a few bits.",
                            BitFields::look));

    private enum What {
        GET,
        SET,
        INCRBY
    }

    /// One operation on one integer.
    ///
    /// @param n the operand of SET or INCRBY
    private record Step(What what, BitField field, long n, Overflow overflow) {

        boolean writes() {
            return what != What.GET;
        }

        /// The new value; empty if the operation overflows and must fail.
        OptionalLong after(long before) {
            return switch (what) {
                case GET -> OptionalLong.of(before);
                case SET -> field.assigned(n, overflow);
                case INCRBY -> field.plus(before, n, overflow);
            };
        }
    }

    /// The operations of a request.
    private sealed interface Plan {
        record Steps(List<Step> steps) implements Plan {}

        record Malformed(Answer why) implements Plan {}
    }

    private BitFields() {}

    /// @param longest the maximum length of a string in bytes
    private static Plan plan(Request request, int longest) {
        var steps = new ArrayList<Step>();
        var overflow = Overflow.WRAP;
        var at = 2;
        while (at < request.size()) {
            var word = request.keyword(at);
            var left = request.size() - at - 1;
            if (word.equals("OVERFLOW") && left >= 1) {
                var named = overflow(request.keyword(at + 1));
                if (named.isEmpty()) {
                    return new Plan.Malformed(Answer.error("Invalid OVERFLOW type specified"));
                }
                overflow = named.get();
                at += 2;
                continue;
            }
            var what = what(word);
            var words = what.isPresent() && what.get() == What.GET ? 2 : 3;
            if (what.isEmpty() || left < words) {
                return new Plan.Malformed(Errors.SYNTAX);
            }
            var field = BitField.of(request.word(at + 1).text(), 0);
            if (field.isEmpty()) {
                return new Plan.Malformed(
                        Answer.error(
                                "Invalid bitfield type. Use something like i16 u8. Note that u64 is"
                                        + " not supported but i64 is."));
            }
            var placed = placed(field.get(), request.word(at + 2), longest);
            if (placed.isEmpty()) {
                return new Plan.Malformed(Bits.BAD_OFFSET);
            }
            var n = words == 3 ? request.word(at + 3).integer() : OptionalLong.of(0);
            if (n.isEmpty()) {
                return new Plan.Malformed(Errors.NOT_AN_INTEGER);
            }
            steps.add(new Step(what.get(), placed.get(), n.getAsLong(), overflow));
            at += 1 + words;
        }
        return new Plan.Steps(steps);
    }

    private static Optional<Overflow> overflow(String word) {
        return switch (word) {
            case "WRAP" -> Optional.of(Overflow.WRAP);
            case "SAT" -> Optional.of(Overflow.SATURATE);
            case "FAIL" -> Optional.of(Overflow.FAIL);
            default -> Optional.empty();
        };
    }

    private static Optional<What> what(String word) {
        return switch (word) {
            case "GET" -> Optional.of(What.GET);
            case "SET" -> Optional.of(What.SET);
            case "INCRBY" -> Optional.of(What.INCRBY);
            default -> Optional.empty();
        };
    }

    /// The field at an offset in bits, or in fields of this size after a `#`.
    private static Optional<BitField> placed(BitField field, Bytes word, int longest) {
        var counts = word.length() > 0 && word.at(0) == '#';
        var n = (counts ? word.slice(1, word.length()) : word).integer();
        var most = longest * (long) Byte.SIZE - field.width();
        if (n.isEmpty()
                || n.getAsLong() < 0
                || n.getAsLong() > (counts ? most / field.width() : most)) {
            return Optional.empty();
        }
        var offset = counts ? n.getAsLong() * field.width() : n.getAsLong();
        return Optional.of(new BitField(field.signed(), field.width(), offset));
    }

    private static Answer look(ReadContext context, Request request) {
        return switch (plan(request, request.longest(true))) {
            case Plan.Malformed(var why) -> why;
            case Plan.Steps(var steps) ->
                    steps.stream().anyMatch(Step::writes)
                            ? Answer.error("BITFIELD_RO only supports the GET subcommand")
                            : Strings.KIND.look(
                                    context, request, string -> numbers(string.bytes(), steps));
        };
    }

    private static Answer numbers(PatchedBytes bytes, List<Step> steps) {
        var numbers = new ArrayList<Answer>(steps.size());
        for (var step : steps) {
            numbers.add(Answer.number(step.field().read(bytes::at)));
        }
        return new Answer.Many(numbers);
    }

    private static Answer change(Writing writing, Request request) {
        return switch (plan(request, request.longest(writing.isUpgraded()))) {
            case Plan.Malformed(var why) -> why;
            case Plan.Steps(var steps) ->
                    Strings.KIND.change(
                            writing,
                            request,
                            (key, string) ->
                                    steps.stream().anyMatch(Step::writes)
                                            ? change(writing, key, string.length(), steps)
                                            : numbers(string.bytes(), steps));
        };
    }

    /// Failed operations extend the string too, as in Redis.
    private static Answer change(
            Writing writing,
            Key<StringValue, StringValue.Operation, StringValue.Effect> key,
            int length,
            List<Step> steps) {
        var answers = new ArrayList<Answer>();
        for (var step : steps) {
            var field = step.field();
            var old = field.read(writing.read(key).bytes()::at);
            var after = step.after(old);
            answers.add(
                    after.isEmpty()
                            ? Answer.NIL
                            : Answer.number(step.what() == What.SET ? old : after.getAsLong()));
            var changes = step.writes() && (after.isPresent() || field.reaches() > length);
            if (changes
                    && RedisType.update(writing, key, edit(step, after), () -> Answer.OK)
                            instanceof Answer.Failure failure) {
                return failure;
            }
        }
        return new Answer.Many(answers);
    }

    private static Edit edit(Step step, OptionalLong after) {
        if (after.isEmpty()) {
            return new Edit.IncrementField(step.field(), 0, Overflow.WRAP);
        }
        return step.what() == What.SET
                ? new Edit.SetField(step.field(), after.getAsLong())
                : new Edit.IncrementField(step.field(), step.n(), step.overflow());
    }

    /// BITFIELD only reads if it has nothing but `GET bits place`, any number of times.
    private static KeyAccess access(List<Bytes> words) {
        for (var i = 2; i < words.size(); i += 3) {
            if (!Request.upper(words.get(i)).equals("GET") || i + 2 >= words.size()) {
                return KeyAccess.CHANGED;
            }
        }
        return KeyAccess.READ;
    }
}
