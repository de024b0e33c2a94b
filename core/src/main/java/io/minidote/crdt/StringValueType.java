package io.minidote.crdt;

import io.minidote.base.ByteReader;
import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.StringValue.Effect;
import io.minidote.crdt.StringValue.Operation;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.MixedSum;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Stamp;
import java.util.List;
import java.util.Optional;

/// The operations and the codec of a [StringValue].
final class StringValueType extends DeclaredType<StringValue, Operation, Effect> {

    private static final Optional<Operation> UNDOING = Optional.of(new Operation.Reset());

    private static final int LONGEST_EDITED = 1_024;

    private static final int ASSIGN = 1;
    private static final int INCREMENT = 2;
    private static final int RESET = 3;
    private static final int EDITED = 4;
    private static final int INCREMENT_DECIMAL = 5;

    StringValueType() {
        super(
                "string",
                0,
                StringValue.EMPTY,
                new Pieces<>(
                        (string, sink) -> sink.add(Pieces.Verb.ASSIGN, List.of(string.value())),
                        StringValueType::operations),
                new Extent<>(
                        _ -> 0,
                        string -> string.edits().isEmpty() ? 0 : 2 * string.weight(),
                        string -> 2 * string.weight()),
                "bytes where the newest assignment wins, increments that add to every"
                        + " assignment that has not seen them, and edits of a part, which are not lost");
    }

    private static List<Operation> operations(
            Pieces.Verb verb, List<Bytes> words, Pieces.Target target) {
        Pieces.require(verb == Pieces.Verb.ASSIGN || verb == Pieces.Verb.APPEND);
        var text = Pieces.only(words);
        return List.of(
                verb == Pieces.Verb.ASSIGN ? new Operation.Assign(text) : new Edit.Append(text));
    }

    @Override
    public List<Syntax<Operation>> operations() {
        return List.of(
                Syntax.bytes(
                        "assign",
                        "value",
                        "replaces everything it has seen",
                        Operation.Assign::new),
                Syntax.integer(
                        "increment",
                        Long.MIN_VALUE,
                        "adds n to an integer",
                        Operation.Increment::new),
                Syntax.integer(
                        "decrement",
                        -Long.MAX_VALUE,
                        "subtracts n from an integer",
                        n -> new Operation.Increment(-n)),
                new Syntax<>(
                        "increment_decimal",
                        "number",
                        "adds a number that may have a fraction to a number",
                        StringValueType::parseIncrementDecimal),
                Syntax.bytes(
                        "append",
                        "value",
                        "adds bytes at the end; has no effect if there are none",
                        Edit.Append::new),
                new Syntax<>(
                        "set_range",
                        "offset value",
                        "overwrites the bytes from offset on",
                        StringValueType::parseSetRange),
                new Syntax<>(
                        "set_bit",
                        "offset bit",
                        "sets a bit to 0 or 1, counted from the highest of the first byte",
                        StringValueType::parseSetBit),
                new Syntax<>(
                        "set_field",
                        "bits offset n",
                        "writes a number over some bits from offset on; bits are i1 to i64, or u1"
                                + " to u63",
                        StringValueType::parseSetField),
                new Syntax<>(
                        "increment_field",
                        "bits offset n overflow",
                        "adds n to the number in some bits; overflow is wrap, saturate or fail",
                        StringValueType::parseIncrementField),
                Syntax.plain("reset", "undoes everything it has seen", new Operation.Reset()));
    }

    private static Syntax.Parsed<Operation> parseIncrementDecimal(List<Bytes> words) {
        if (words.size() != 1) {
            return malformed("increment_decimal takes one number, not %d arguments", words.size());
        }
        return Decimal.read(words.getFirst())
                .<Syntax.Parsed<Operation>>map(
                        n -> new Syntax.Parsed.Operation<>(new Operation.IncrementDecimal(n)))
                .orElseGet(() ->
                        malformed(
                                "a number such as 1, -2.5 or 1e3 is added, not '%s'",
                                words.getFirst()));
    }

    private static Syntax.Parsed<Operation> parseSetField(List<Bytes> words) {
        if (words.size() != 3) {
            return malformed(
                    "set_field takes bits, an offset and a number, not %d arguments", words.size());
        }
        var field = field(words);
        var n = words.getLast().integer();
        if (field.isEmpty()) {
            return notAField(words);
        }
        return n.isEmpty() || !field.get().fits(n.getAsLong())
                ? malformed("a number has room in its bits, '%s' has none", words.getLast())
                : new Syntax.Parsed.Operation<>(new Edit.SetField(field.get(), n.getAsLong()));
    }

    private static Syntax.Parsed<Operation> parseIncrementField(List<Bytes> words) {
        if (words.size() != 4) {
            return malformed(
                    "increment_field takes bits, an offset, a number and an overflow, not %d"
                            + " arguments",
                    words.size());
        }
        var field = field(words);
        var n = words.get(2).integer();
        var overflow = BitField.Overflow.named(words.getLast().text());
        if (field.isEmpty()) {
            return notAField(words);
        }
        if (n.isEmpty()) {
            return malformed("an integer is added, not '%s'", words.get(2));
        }
        return overflow.isEmpty()
                ? malformed("an overflow is wrap, saturate or fail, not '%s'", words.getLast())
                : new Syntax.Parsed.Operation<>(
                        new Edit.IncrementField(field.get(), n.getAsLong(), overflow.get()));
    }

    private static Optional<BitField> field(List<Bytes> words) {
        var offset = words.get(1).integer();
        return offset.isEmpty() || offset.getAsLong() < 0
                ? Optional.empty()
                : BitField.of(words.getFirst().text(), offset.getAsLong());
    }

    private static Syntax.Parsed<Operation> notAField(List<Bytes> words) {
        return malformed(
                "bits are i1 to i64 or u1 to u63, at an offset from 0, not '%s'",
                words.getFirst() + " " + words.get(1));
    }

    private static Syntax.Parsed<Operation> parseSetRange(List<Bytes> words) {
        if (words.size() != 2) {
            return malformed(
                    "set_range takes an offset and a value, not %d arguments", words.size());
        }
        var offset = words.getFirst().integer();
        return offset.isEmpty() || offset.getAsLong() < 0
                ? notAnOffset(words.getFirst())
                : new Syntax.Parsed.Operation<>(
                        new Edit.SetRange(offset.getAsLong(), words.getLast()));
    }

    private static Syntax.Parsed<Operation> parseSetBit(List<Bytes> words) {
        if (words.size() != 2) {
            return malformed("set_bit takes an offset and a bit, not %d arguments", words.size());
        }
        var offset = words.getFirst().integer();
        var bit = words.getLast().integer();
        if (offset.isEmpty() || offset.getAsLong() < 0) {
            return notAnOffset(words.getFirst());
        }
        return bit.isEmpty() || bit.getAsLong() < 0 || bit.getAsLong() > 1
                ? malformed("a bit is 0 or 1, not '%s'", words.getLast())
                : new Syntax.Parsed.Operation<>(
                        new Edit.SetBit(offset.getAsLong(), bit.getAsLong() == 1));
    }

    private static Syntax.Parsed<Operation> notAnOffset(Bytes word) {
        return malformed("an offset is an integer from 0, not '%s'", word);
    }

    private static Syntax.Parsed<Operation> malformed(String why, Object value) {
        return new Syntax.Parsed.Malformed<>(why.formatted(value));
    }

    /// A constant, because every update of a field in a map needs it.
    @Override
    public Optional<Operation> reset() {
        return UNDOING;
    }

    @Override
    public boolean removes(Effect effect) {
        return effect instanceof Effect.Reset;
    }

    @Override
    public int effectLevel(Effect effect) {
        var isEarlier =
                switch (effect) {
                    case Effect.Assign(_, var seen) -> areWhole(seen);
                    case Effect.Reset(var seen) -> areWhole(seen);
                    case Effect.Edited(var edit, _, var seen) ->
                            edit.isEarlier() && OriginTotals.areWhole(seen);
                    case Effect.Increment _ -> true;
                    case Effect.IncrementDecimal _ -> false;
                };
        return isEarlier ? 0 : 1;
    }

    private static boolean areWhole(List<OriginTotals.Seen> seen) {
        return seen.stream().noneMatch(of -> of.total() instanceof MixedSum);
    }

    @Override
    public int stateLevel(StringValue state) {
        return state.adjusted().areWhole()
                        && state.edits().areWhole()
                        && state.edits().furthest() <= Edit.EARLIER_LONGEST
                ? 0
                : 1;
    }

    /// Strings of any length are kept as bytes, because these cost little to copy. A long string
    /// that was edited is not: its next use is likely to need only a part.
    @Override
    public int longestKept(StringValue state) {
        var edits = state.edits();
        return edits.isEmpty() && (edits.folded().rank() == 0 || state.length() <= LONGEST_EDITED)
                ? Integer.MAX_VALUE
                : 0;
    }

    @Override
    public void writeEffect(Effect effect, CausalWriter out) {
        switch (effect) {
            case Effect.Assign(var bytes, var seen) -> {
                out.writeByte(ASSIGN);
                out.writeBytes(bytes);
                OriginTotals.writeSeen(out, seen, Codes.Sum.MIXED);
            }
            case Effect.Increment(var n, var begins) -> writeIncrement(n, begins, out);
            case Effect.IncrementDecimal(var n, var begins) -> {
                out.writeByte(INCREMENT_DECIMAL);
                out.writeBoolean(begins);
                Codes.writeDecimal(out, n.exact());
            }
            case Effect.Edited(var edit, var rank, var seen) -> {
                out.writeByte(EDITED);
                out.writeVarint(rank);
                Edit.write(edit, out);
                OriginTotals.writeBases(out, seen, Codes.Sum.MIXED);
            }
            case Effect.Reset(var seen) -> {
                out.writeByte(RESET);
                OriginTotals.writeSeen(out, seen, Codes.Sum.MIXED);
            }
        }
    }

    static void writeIncrement(long n, boolean begins, CausalWriter out) {
        out.writeByte(INCREMENT);
        out.writeBoolean(begins);
        out.writeSigned(n);
    }

    @Override
    public Effect readEffect(CausalReader in) {
        return switch (Codes.readKind(in, INCREMENT_DECIMAL)) {
            case ASSIGN ->
                    new Effect.Assign(in.readBytes(), OriginTotals.readSeen(in, Codes.Sum.MIXED));
            case INCREMENT -> {
                var begins = in.readBoolean();
                yield new Effect.Increment(in.readSigned(), begins);
            }
            case EDITED -> {
                var rank = in.readCounter();
                var edit = Edit.read(in);
                yield new Effect.Edited(edit, rank, OriginTotals.readBases(in, Codes.Sum.MIXED));
            }
            case INCREMENT_DECIMAL -> {
                var begins = in.readBoolean();
                yield new Effect.IncrementDecimal(Decimal.rounded(Codes.readDecimal(in)), begins);
            }
            default -> new Effect.Reset(OriginTotals.readSeen(in, Codes.Sum.MIXED));
        };
    }

    @Override
    public void writeState(StringValue state, CausalWriter out) {
        state.adjusted().write(out, CausalWriter::writeBytes, Codes.Sum.MIXED);
        state.edits().write(out);
    }

    @Override
    public StringValue readState(CausalReader in) {
        return new StringValue(
                Adjusted.read(in, CausalReader::readBytes, Codes.Sum.MIXED), Edits.read(in));
    }

    @Override
    public void writeKept(StringValue state, CausalWriter out) {
        if (state.isPlain()
                && state.adjusted().assigned()
                        instanceof DotFun.Entry<Adjusted.Assigned<Bytes>> only) {
            out.writeVarint(1);
            out.writeReplica(only.replica());
            out.writeVarint(only.counter());
            writeAssigned(only.value().value(), only.value().packed(), out);
        } else {
            writeState(state, out);
        }
    }

    /// The bytes are those of [#writeState]. Nearly all strings are plain, and need few of its
    /// steps.
    @Override
    public StringValue readKept(CausalReader in) {
        var start = in.position();
        if (in.skip(1)) {
            var only =
                    new DotFun.Entry<>(
                            in.readReplica(),
                            in.readVarint(),
                            new Adjusted.Assigned<>(in.readVarint(), in.readBytes(), List.of()));
            if (skipsNothings(in)) {
                return new StringValue(new Adjusted<>(only, OriginTotals.NONE), Edits.NONE);
            }
            in.returnTo(start);
        }
        return readState(in);
    }

    /// Copies a plain string, as nearly all are, without creating a [StringValue].
    @Override
    public void copyState(CausalReader in, CausalWriter out) {
        var start = in.position();
        if (in.skip(1)) {
            var replica = in.readReplica();
            var from = in.position();
            in.readVarint(); // counter
            in.readVarint(); // time
            var length = (int) in.readVarint();
            in.returnTo(in.position() + length);
            if (skipsNothings(in)) {
                out.writeVarint(1);
                out.writeReplica(replica);
                out.writeRaw(in.all(), from, in.position());
                return;
            }
        }
        in.returnTo(start);
        writeState(readState(in), out);
    }

    /// See [StringValue#checkPlain].
    static boolean checkPlain(CausalReader in, int longest) {
        if (!in.skip(1) || in.skip(0)) {
            return false;
        }
        in.readReplica();
        in.readCounter();
        in.readTime();
        var length = in.readVarint();
        if (length < 0 || length > Math.min(longest, in.remaining())) {
            return false;
        }
        in.returnTo(in.position() + (int) length);
        return skipsNothings(in);
    }

    /// See [StringValue#writePlain].
    static void writePlain(Bytes bytes, Stamp stamp, CausalWriter out) {
        out.writeVarint(1);
        out.writeReplica(stamp.dot().replica());
        out.writeVarint(stamp.dot().counter());
        writeAssigned(bytes, stamp.time().packed(), out);
    }

    /// Writes what follows the dot in a plain string.
    static void writeAssigned(Bytes bytes, long time, CausalWriter out) {
        out.writeVarint(time);
        out.writeBytes(bytes);
        for (var i = 0; i < 3; i++) {
            out.writeVarint(0); // as skipsNothings reads them
        }
    }

    /// Skips three counts of 0: the increments that the assignment has seen, other increments, and
    /// edits.
    private static boolean skipsNothings(ByteReader in) {
        for (var i = 0; i < 3; i++) {
            if (!in.skip(0)) {
                return false;
            }
        }
        return true;
    }
}
