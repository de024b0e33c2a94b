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
                                    + " resolved in the order of time, a whole command at once",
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

    private BitFields() {}

    /// @param longest the maximum length of a string in bytes
    private static List<Step> steps(OptionReader options, int longest) {
        var steps = new ArrayList<Step>();
        var overflow = Overflow.WRAP;
        while (options.hasNext()) {
            var word = options.nextKeyword();
            var what = OptionReader.named(What.values(), word).orElse(null);
            if (word.equals("OVERFLOW") && options.left() >= 1) {
                overflow = overflow(options);
            } else if (what == null || options.left() < (what == What.GET ? 2 : 3)) {
                options.fail(Errors.SYNTAX);
            } else {
                var field = field(options, longest);
                if (field.isPresent()) {
                    var n = what == What.GET ? 0 : options.nextInteger();
                    steps.add(new Step(what, field.get(), n, overflow));
                }
            }
        }
        return steps;
    }

    private static Overflow overflow(OptionReader options) {
        return switch (options.nextKeyword()) {
            case "WRAP" -> Overflow.WRAP;
            case "SAT" -> Overflow.SATURATE;
            case "FAIL" -> Overflow.FAIL;
            default -> {
                options.fail("Invalid OVERFLOW type specified");
                yield Overflow.FAIL;
            }
        };
    }

    private static Optional<BitField> field(OptionReader options, int longest) {
        var field = BitField.of(options.next().text(), 0);
        var placed = field.flatMap(type -> placed(type, options.next(), longest));
        if (field.isEmpty()) {
            options.fail(
                    "Invalid bitfield type. Use something like i16 u8. Note that u64 is"
                            + " not supported but i64 is.");
        } else if (placed.isEmpty()) {
            options.fail(Bits.BAD_OFFSET);
        }
        return placed;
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
        var options = new OptionReader(request, 2);
        var steps = steps(options, request.longest());
        if (steps.stream().anyMatch(Step::writes)) {
            options.fail("BITFIELD_RO only supports the GET subcommand");
        }
        return options.unlessFailed(() ->
                Strings.KIND.look(context, request, string -> numbers(string.bytes(), steps)));
    }

    private static Answer numbers(PatchedBytes bytes, List<Step> steps) {
        return Answer.list(steps, step -> Answer.number(step.field().read(bytes::at)));
    }

    private static Answer change(Writing writing, Request request) {
        var options = new OptionReader(request, 2);
        var steps = steps(options, request.longest());
        if (options.failure().isPresent()) {
            return options.failure().get();
        }
        return Strings.KIND.change(
                writing,
                request,
                (key, string) ->
                        steps.stream().anyMatch(Step::writes)
                                ? change(writing, key, string.length(), steps)
                                : numbers(string.bytes(), steps));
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
                    && RedisType.update(writing, key, edit(step, after))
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
