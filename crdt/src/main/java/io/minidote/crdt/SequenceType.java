package io.minidote.crdt;

import static io.minidote.crdt.Syntax.malformed;
import static io.minidote.crdt.Syntax.parsed;
import static io.minidote.crdt.sequence.RunCodec.LONGEST;
import static io.minidote.crdt.sequence.RunCodec.kind;
import static io.minidote.crdt.sequence.RunCodec.readFirstHook;
import static io.minidote.crdt.sequence.RunCodec.readHook;
import static io.minidote.crdt.sequence.RunCodec.writeHook;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.Sequence.Effect;
import io.minidote.crdt.Sequence.Operation;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.sequence.Hook;
import io.minidote.crdt.sequence.Hook.Side;
import io.minidote.crdt.sequence.Names;
import io.minidote.crdt.sequence.Position;
import io.minidote.crdt.sequence.RunCodec;
import io.minidote.crdt.sequence.Runs;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.LongFunction;

/// The operations and the codec of a [Sequence].
final class SequenceType extends DeclaredType<Sequence, Operation, Effect> {

    private static final int INSERT_FIRST = 1;
    private static final int INSERT_LEFT = 2;
    private static final int INSERT_RIGHT = 3;
    private static final int DELETE = 4;
    private static final int SET = 5;
    private static final int RESET = 6;
    private static final int MOVE_FIRST = 7;
    private static final int MOVE_LEFT = 8;
    private static final int MOVE_RIGHT = 9;
    private static final int DELETE_RANGES = 10;
    private static final int CLEAR = 11;
    private static final int MOVE_FROM = 12;

    private static final int LONGEST_KEPT = 2_048;

    SequenceType() {
        super(
                "sequence",
                Sequence.EMPTY,
                Pieces.divisible(
                        Pieces.one(
                                Pieces.Verb.ADD,
                                Sequence::view,
                                words -> Operation.Insert.elements(-1, words)),
                        list -> list.view().iterator()),
                new Extent<>(
                        Sequence::size,
                        list -> list.weight() + Extent.ELEMENT * list.size(),
                        list -> 2 * list.weight() + Extent.ELEMENT * list.size()),
                "a list of elements, or a text of characters, in which concurrent inserts at the"
                        + " same place do not mix");
    }

    @Override
    public List<Syntax<Operation>> operations() {
        return List.of(
                Syntax.of(
                        "insert",
                        "index element …",
                        "an index and elements",
                        "inserts elements before the one with this index; -1 is the end",
                        words -> at("insert", words, SequenceType::insert)),
                Syntax.of(
                        "insert_text",
                        "index text",
                        "an index and a text",
                        "inserts the characters of a text, each as an element",
                        words -> at("insert_text", words, SequenceType::insertText)),
                Syntax.of(
                        "delete",
                        "index count",
                        "an index and a count",
                        "removes up to count elements; -1 is the last",
                        words -> at("delete", words, SequenceType::delete)),
                Syntax.of(
                        "set",
                        "index element",
                        "an index and an element",
                        "replaces an element; -1 is the last",
                        words -> at("set", words, SequenceType::set)),
                Syntax.of(
                        "move",
                        "index count to",
                        "an index, a count and an index",
                        "moves up to count elements before the one that has the index to before the"
                                + " move; -1 is the end",
                        words -> at("move", words, SequenceType::move)),
                Syntax.plain(
                        "reset",
                        "removes all elements, except for inserts it has not seen",
                        new Operation.Reset()));
    }

    private static Syntax.Parsed<Operation> at(
            String name,
            List<Bytes> words,
            BiFunction<Long, List<Bytes>, Syntax.Parsed<Operation>> parse) {
        var index = words.getFirst().integer();
        return index.isEmpty()
                ? malformed("%s takes an integer as the index, not '%s'", name, words.getFirst())
                : parse.apply(index.getAsLong(), words.subList(1, words.size()));
    }

    private static Syntax.Parsed<Operation> insert(long index, List<Bytes> words) {
        return parsed(Operation.Insert.elements(index, words));
    }

    private static Syntax.Parsed<Operation> insertText(long index, List<Bytes> words) {
        var text = Elements.characters(words.getFirst());
        return text.isPresent()
                ? parsed(new Operation.Insert(index, text.get()))
                : malformed(
                        "insert_text takes one or more characters in UTF-8, not '%s'",
                        words.getFirst());
    }

    private static Syntax.Parsed<Operation> delete(long index, List<Bytes> words) {
        return counted("delete", words, count -> parsed(new Operation.Delete(index, count)));
    }

    private static Syntax.Parsed<Operation> move(long index, List<Bytes> words) {
        return counted(
                "move",
                words,
                count ->
                        at(
                                "move",
                                words.subList(1, 2),
                                (to, _) -> parsed(new Operation.Move(index, count, to))));
    }

    private static Syntax.Parsed<Operation> counted(
            String name, List<Bytes> words, LongFunction<Syntax.Parsed<Operation>> parse) {
        OptionalLong count = words.getFirst().integer();
        return count.isPresent() && count.getAsLong() >= 0
                ? parse.apply(count.getAsLong())
                : malformed(
                        "%s takes an integer from 0 to %d as the count, not '%s'",
                        name, Long.MAX_VALUE, words.getFirst());
    }

    private static Syntax.Parsed<Operation> set(long index, List<Bytes> words) {
        return parsed(new Operation.Set(index, words.getFirst()));
    }

    @Override
    public int changedElements(Effect effect) {
        return effect instanceof Effect.Delete it ? it.names().size() : 1;
    }

    @Override
    public boolean removes(Effect effect) {
        return effect instanceof Effect.Delete
                || effect instanceof Effect.Reset
                || effect instanceof Effect.DeleteRanges
                || effect instanceof Effect.Clear;
    }

    @Override
    public int effectLevel(Effect effect) {
        return effect instanceof Effect.MoveFrom ? Capability.PLACED_MOVES.level() : 0;
    }

    @Override
    public void writeEffect(Effect effect, CausalWriter out) {
        switch (effect) {
            case Effect.Insert(var hook, var elements) -> {
                out.writeByte(kind(hook, INSERT_FIRST, INSERT_LEFT, INSERT_RIGHT));
                writeHook(out, hook);
                elements.write(out);
            }
            case Effect.Delete(var names) -> {
                out.writeByte(DELETE);
                writeNames(out, names);
            }
            case Effect.Set(var name, var element) -> {
                out.writeByte(SET);
                name.write(out);
                out.writeBytes(element);
            }
            case Effect.Reset() -> out.writeByte(RESET);
            case Effect.Clear() -> out.writeByte(CLEAR);
            case Effect.DeleteRanges(var ranges) -> {
                out.writeByte(DELETE_RANGES);
                out.writeVarint(ranges.size());
                for (var range : ranges) {
                    range.first().write(out);
                    range.last().write(out);
                }
            }
            case Effect.MoveFrom(var move, var places) -> {
                out.writeByte(MOVE_FROM);
                writeNames(out, places);
                writeEffect(move, out);
            }
            case Effect.Move(var hook, var names, var after) -> {
                out.writeByte(kind(hook, MOVE_FIRST, MOVE_LEFT, MOVE_RIGHT));
                writeHook(out, hook);
                writeNames(out, names);
                out.writeTime(after);
            }
        }
    }

    private static void writeNames(CausalWriter out, List<Names> names) {
        out.writeVarint(names.size());
        for (var each : names) {
            each.first().write(out);
            out.writeVarint(2L * each.count() + (each.typed() ? 1 : 0));
        }
    }

    @Override
    public Effect readEffect(CausalReader in) {
        return switch (Codes.readKind(in, MOVE_FROM)) {
            case INSERT_FIRST -> new Effect.Insert(readFirstHook(in), Elements.read(in));
            case INSERT_LEFT -> new Effect.Insert(readHook(in, Side.LEFT), Elements.read(in));
            case INSERT_RIGHT -> new Effect.Insert(readHook(in, Side.RIGHT), Elements.read(in));
            case DELETE -> new Effect.Delete(readNames(in));
            case SET -> new Effect.Set(Position.read(in), in.readBytes());
            case MOVE_FIRST -> readMove(in, readFirstHook(in));
            case MOVE_LEFT -> readMove(in, readHook(in, Side.LEFT));
            case MOVE_RIGHT -> readMove(in, readHook(in, Side.RIGHT));
            case DELETE_RANGES -> readRanges(in);
            case CLEAR -> new Effect.Clear();
            case MOVE_FROM -> readMoveFrom(in);
            default -> new Effect.Reset();
        };
    }

    private static Effect readMoveFrom(CausalReader in) {
        var places = readDistinctNames(in);
        var start = in.position();
        var kind = in.readByte();
        var hook =
                switch (kind) {
                    case MOVE_FIRST -> readFirstHook(in);
                    case MOVE_LEFT -> readHook(in, Side.LEFT);
                    case MOVE_RIGHT -> readHook(in, Side.RIGHT);
                    default -> throw in.malformed(start, "a kind of move", Integer.toString(kind));
                };
        return new Effect.MoveFrom(readMove(in, hook), places);
    }

    private static Effect.Move readMove(CausalReader in, Hook hook) {
        return new Effect.Move(hook, readDistinctNames(in), in.readTime());
    }

    private static List<Names> readDistinctNames(CausalReader in) {
        var start = in.position();
        var names = readNames(in);
        if (names.stream().mapToLong(Names::count).sum() > LONGEST || areRepeated(names)) {
            throw in.malformed(start, "each element once, " + LONGEST + " at most", "more");
        }
        return names;
    }

    private static boolean areRepeated(List<Names> names) {
        var sorted = Names.sorted(names);
        for (var i = 1; i < sorted.size(); i++) {
            if (sorted.get(i - 1).last().compareTo(sorted.get(i).first()) >= 0) {
                return true;
            }
        }
        return false;
    }

    private static List<Names> readNames(CausalReader in) {
        var start = in.position();
        var size = in.readCount("names");
        if (size == 0) {
            throw in.malformed(start, "at least one name", "none");
        }
        var names = new ArrayList<Names>(Math.min(size, 64));
        for (var i = 0; i < size; i++) {
            var position = in.position();
            var first = Position.read(in);
            var count = in.readVarint(2L * LONGEST + 1, "elements");
            if (count < 2 || count % 2 == 1 && first.offset() > 0) {
                throw in.malformed(
                        position,
                        "at least one element, each of one insert or all of one",
                        first + "");
            }
            names.add(new Names(first, count % 2 == 1, (int) (count / 2)));
        }
        return names;
    }

    private static Effect readRanges(CausalReader in) {
        var start = in.position();
        var ranges =
                in.readAll(
                        "ranges", () -> new Sequence.Range(Position.read(in), Position.read(in)));
        if (ranges.isEmpty()) {
            throw in.malformed(start, "at least one range", "none");
        }
        return new Effect.DeleteRanges(ranges);
    }

    @Override
    public void writeState(Sequence state, CausalWriter out) {
        RunCodec.writeAll(state.runs(), out, elements -> Elements.write(elements, out));
    }

    @Override
    public void writeImage(Sequence state, ImageWriter image) {
        state.runs().writeImage(image);
    }

    @Override
    public Sequence readImage(ImageReader image) {
        return Sequence.of(Runs.readImage(image));
    }

    @Override
    public Sequence readState(CausalReader in) {
        return Sequence.of(RunCodec.readAll(in, () -> Elements.read(in).view()));
    }

    @Override
    public int longestKept(Sequence state) {
        return state.isSmall() && state.weight() <= LONGEST_KEPT ? LONGEST_KEPT : 0;
    }

    @Override
    public void writeKept(Sequence state, CausalWriter out) {
        state.runs().writeLeaves(out);
    }

    @Override
    public Sequence readKept(CausalReader in) {
        return Sequence.of(Runs.readLeaves(in));
    }
}
