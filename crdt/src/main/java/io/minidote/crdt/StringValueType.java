package io.minidote.crdt;

import static io.minidote.crdt.Syntax.malformed;
import static io.minidote.crdt.Syntax.parsed;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.StringValue.Effect;
import io.minidote.crdt.StringValue.Operation;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.List;
import java.util.Optional;

/// The operations and the codec of a [StringValue].
final class StringValueType extends DeclaredType<StringValue, Operation, Effect> {

    private static final int LONGEST_EDITED = 1_024;

    private static final int ASSIGN = 1;
    private static final int INCREMENT = 2;
    private static final int RESET = 3;
    private static final int EDITED = 4;
    private static final int INCREMENT_DECIMAL = 5;
    private static final int REPLACE = 6;
    private static final int TIMED_EDIT = 7;
    private static final int AMEND = 8;

    StringValueType() {
        super(
                "string",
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
                Syntax.of(
                        "increment_decimal",
                        "number",
                        "one number",
                        "adds a number that may have a fraction to a number",
                        StringValueType::parseIncrementDecimal),
                Syntax.bytes(
                        "append",
                        "value",
                        "adds bytes at the end; has no effect if there are none",
                        Edit.Append::new),
                Syntax.of(
                        "set_range",
                        "offset value",
                        "an offset and a value",
                        "overwrites the bytes from offset on",
                        StringValueType::parseSetRange),
                Syntax.of(
                        "set_bit",
                        "offset bit",
                        "an offset and a bit",
                        "sets a bit to 0 or 1, counted from the highest of the first byte",
                        StringValueType::parseSetBit),
                Syntax.of(
                        "set_field",
                        "bits offset n",
                        "bits, an offset and a number",
                        "writes a number over some bits from offset on; bits are i1 to i64, or u1"
                                + " to u63",
                        StringValueType::parseSetField),
                Syntax.of(
                        "increment_field",
                        "bits offset n overflow",
                        "bits, an offset, a number and an overflow",
                        "adds n to the number in some bits; overflow is wrap, saturate or fail",
                        StringValueType::parseIncrementField),
                Syntax.plain("reset", "undoes everything it has seen", new Operation.Reset()));
    }

    private static Syntax.Parsed<Operation> parseIncrementDecimal(List<Bytes> words) {
        var n = Decimal.read(words.getFirst());
        return n.isPresent()
                ? parsed(new Operation.IncrementDecimal(n.get()))
                : malformed("a number such as 1, -2.5 or 1e3 is added, not '%s'", words.getFirst());
    }

    private static Syntax.Parsed<Operation> parseSetField(List<Bytes> words) {
        var field = field(words);
        var n = words.getLast().integer();
        if (field.isEmpty()) {
            return notAField(words);
        }
        return n.isEmpty() || !field.get().fits(n.getAsLong())
                ? malformed("a number has room in its bits, '%s' has none", words.getLast())
                : parsed(new Edit.SetField(field.get(), n.getAsLong()));
    }

    private static Syntax.Parsed<Operation> parseIncrementField(List<Bytes> words) {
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
                : parsed(new Edit.IncrementField(field.get(), n.getAsLong(), overflow.get()));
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
        var offset = words.getFirst().integer();
        return offset.isEmpty() || offset.getAsLong() < 0
                ? notAnOffset(words.getFirst())
                : parsed(new Edit.SetRange(offset.getAsLong(), words.getLast()));
    }

    private static Syntax.Parsed<Operation> parseSetBit(List<Bytes> words) {
        var offset = words.getFirst().integer();
        var bit = words.getLast().integer();
        if (offset.isEmpty() || offset.getAsLong() < 0) {
            return notAnOffset(words.getFirst());
        }
        return bit.isEmpty() || bit.getAsLong() < 0 || bit.getAsLong() > 1
                ? malformed("a bit is 0 or 1, not '%s'", words.getLast())
                : parsed(new Edit.SetBit(offset.getAsLong(), bit.getAsLong() == 1));
    }

    private static Syntax.Parsed<Operation> notAnOffset(Bytes word) {
        return malformed("an offset is an integer from 0, not '%s'", word);
    }

    @Override
    public boolean removes(Effect effect) {
        return effect instanceof Effect.Reset;
    }

    @Override
    public int effectLevel(Effect effect) {
        return switch (effect) {
            case Effect.Assign it when it.undoes() -> Capability.UNDOING_ASSIGNMENTS.level();
            case Effect.Edited it when it.isTimed() -> Capability.TIMED_EDITS.level();
            case Effect.Amend() -> Capability.TIMED_EDITS.level();
            default -> 0;
        };
    }

    @Override
    public int stateLevel(StringValue state) {
        return state.edits().last().rank() < EditRanks.TIMED ? 0 : Capability.TIMED_EDITS.level();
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
            case Effect.Assign(var bytes, var seen, var undoes) -> {
                out.writeByte(undoes ? REPLACE : ASSIGN);
                out.writeBytes(bytes);
                OriginTotals.writeSeen(out, seen, Codes.Sum.MIXED);
            }
            case Effect.Increment(var n, var begins) -> {
                out.writeByte(INCREMENT);
                out.writeBoolean(begins);
                out.writeSigned(n);
            }
            case Effect.IncrementDecimal(var n, var begins) -> {
                out.writeByte(INCREMENT_DECIMAL);
                out.writeBoolean(begins);
                Codes.writeDecimal(out, n.exact());
            }
            case Effect.Edited(var edit, var rank, var seen, var isTimed) -> {
                if (isTimed) {
                    out.writeByte(TIMED_EDIT);
                    out.writeSigned(rank);
                } else {
                    out.writeByte(EDITED);
                    out.writeVarint(rank);
                }
                Edit.write(edit, out);
                OriginTotals.writeBases(out, seen, Codes.Sum.MIXED);
            }
            case Effect.Amend() -> out.writeByte(AMEND);
            case Effect.Reset(var seen) -> {
                out.writeByte(RESET);
                OriginTotals.writeSeen(out, seen, Codes.Sum.MIXED);
            }
        }
    }

    @Override
    public Effect readEffect(CausalReader in) {
        var kind = Codes.readKind(in, AMEND);
        return switch (kind) {
            case ASSIGN, REPLACE -> {
                var bytes = in.readBytes();
                var seen = OriginTotals.readSeen(in, Codes.Sum.MIXED);
                yield new Effect.Assign(bytes, seen, kind == REPLACE);
            }
            case INCREMENT -> {
                var begins = in.readBoolean();
                yield new Effect.Increment(in.readSigned(), begins);
            }
            case EDITED, TIMED_EDIT -> {
                var rank = kind == EDITED ? in.readCounter() : in.readSigned();
                var edit = Edit.read(in);
                var seen = OriginTotals.readBases(in, Codes.Sum.MIXED);
                yield new Effect.Edited(edit, rank, seen, kind == TIMED_EDIT);
            }
            case INCREMENT_DECIMAL -> {
                var begins = in.readBoolean();
                yield new Effect.IncrementDecimal(Decimal.rounded(Codes.readDecimal(in)), begins);
            }
            case AMEND -> new Effect.Amend();
            default -> new Effect.Reset(OriginTotals.readSeen(in, Codes.Sum.MIXED));
        };
    }

    @Override
    public void writeState(StringValue state, CausalWriter out) {
        state.adjusted().write(out, CausalWriter::writeBytes, Codes.Sum.MIXED);
        state.edits().write(out);
    }

    @Override
    public void writeImage(StringValue state, ImageWriter image) {
        state.adjusted().write(image.item(), (_, value) -> image.bytes(value), Codes.Sum.MIXED);
        state.edits().writeImage(image);
    }

    @Override
    public StringValue readImage(ImageReader image) {
        return new StringValue(
                Adjusted.read(image.item(), _ -> image.bytes(), Codes.Sum.MIXED),
                Edits.readImage(image));
    }

    @Override
    public StringValue readState(CausalReader in) {
        return new StringValue(
                Adjusted.read(in, CausalReader::readBytes, Codes.Sum.MIXED), Edits.read(in));
    }

    /// Nearly all strings are plain. They begin with their counter, and all others with 0.
    @Override
    public void writeKept(StringValue state, CausalWriter out) {
        if (state.isPlain()
                && state.adjusted().assigned()
                        instanceof DotFun.Entry<Adjusted.Assigned<Bytes>> only) {
            out.writeVarint(only.counter());
            out.writeReplica(only.replica());
            out.writeVarint(only.value().packed());
            out.writeBytes(only.value().value());
        } else {
            out.writeVarint(0);
            writeState(state, out);
        }
    }

    @Override
    public StringValue readKept(CausalReader in) {
        var counter = in.readVarint();
        return counter == 0
                ? readState(in)
                : new StringValue(
                        Adjusted.plain(in.readReplica(), counter, in.readVarint(), in.readBytes()),
                        Edits.NONE);
    }
}
