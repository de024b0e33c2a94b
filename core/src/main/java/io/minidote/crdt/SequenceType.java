package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Run.Content;
import io.minidote.crdt.Sequence.Effect;
import io.minidote.crdt.Sequence.Hook;
import io.minidote.crdt.Sequence.Operation;
import io.minidote.crdt.Sequence.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.LongFunction;

/// The operations and the codec of a [Sequence].
final class SequenceType implements DataType<Sequence, Operation, Effect> {

    private static final int INSERT_FIRST = 1;
    private static final int INSERT_LEFT = 2;
    private static final int INSERT_RIGHT = 3;
    private static final int DELETE = 4;
    private static final int SET = 5;
    private static final int RESET = 6;
    private static final int MOVE_FIRST = 7;
    private static final int MOVE_LEFT = 8;
    private static final int MOVE_RIGHT = 9;

    /// The kind of a run is a sum of these numbers. They tell the kind of its content, whether it
    /// was typed, where it hangs, and whether its elements were moved and had been typed.
    private static final int PLAIN = 0;

    private static final int ASSIGNED = 1;
    private static final int GONE = 2;
    static final int TYPED = 4;
    static final int HANGS_FIRST = 8;
    private static final int HANGS_LEFT = 16;
    static final int HANGS_RIGHT = 24;
    private static final int MOVED = 32;
    private static final int MOVED_TYPED = 64;

    private static final long GREATEST_LEVEL = Long.MAX_VALUE / 2;
    private static final int LONGEST = Integer.MAX_VALUE / 2;

    @Override
    public String name() {
        return "sequence";
    }

    @Override
    public String meaning() {
        return "a list of elements, or a text of characters, in which concurrent inserts at the"
                + " same place do not mix";
    }

    @Override
    public Sequence empty() {
        return Sequence.EMPTY;
    }

    @Override
    public List<Syntax<Operation>> operations() {
        return List.of(
                new Syntax<>(
                        "insert",
                        "index element …",
                        "inserts elements before the one with this index; -1 is the end",
                        words ->
                                words.size() < 2
                                        ? malformed("insert", "an index and elements", words)
                                        : at("insert", words, SequenceType::insert)),
                new Syntax<>(
                        "insert_text",
                        "index text",
                        "inserts the characters of a text, each as an element",
                        words ->
                                words.size() != 2
                                        ? malformed("insert_text", "an index and a text", words)
                                        : at("insert_text", words, SequenceType::insertText)),
                new Syntax<>(
                        "delete",
                        "index count",
                        "removes up to count elements; -1 is the last",
                        words ->
                                words.size() != 2
                                        ? malformed("delete", "an index and a count", words)
                                        : at("delete", words, SequenceType::delete)),
                new Syntax<>(
                        "set",
                        "index element",
                        "replaces an element; -1 is the last",
                        words ->
                                words.size() != 2
                                        ? malformed("set", "an index and an element", words)
                                        : at("set", words, SequenceType::set)),
                new Syntax<>(
                        "move",
                        "index count to",
                        "moves up to count elements before the one that has the index to before the"
                                + " move; -1 is the end",
                        words ->
                                words.size() != 3
                                        ? malformed("move", "an index, a count and an index", words)
                                        : at("move", words, SequenceType::move)),
                Syntax.plain(
                        "reset",
                        "removes all elements, except for inserts it has not seen",
                        new Operation.Reset()));
    }

    private static Syntax.Parsed<Operation> malformed(
            String name, String arguments, List<Bytes> words) {
        return new Syntax.Parsed.Malformed<>(
                "%s takes %s, not %d arguments".formatted(name, arguments, words.size()));
    }

    private static Syntax.Parsed<Operation> at(
            String name,
            List<Bytes> words,
            BiFunction<Long, List<Bytes>, Syntax.Parsed<Operation>> parse) {
        var index = words.getFirst().integer();
        return index.isEmpty()
                ? new Syntax.Parsed.Malformed<>(
                        "%s takes an integer as the index, not '%s'"
                                .formatted(name, words.getFirst()))
                : parse.apply(index.getAsLong(), words.subList(1, words.size()));
    }

    private static Syntax.Parsed<Operation> insert(long index, List<Bytes> words) {
        return new Syntax.Parsed.Operation<>(Operation.Insert.elements(index, words));
    }

    private static Syntax.Parsed<Operation> insertText(long index, List<Bytes> words) {
        return Elements.characters(words.getFirst())
                .<Syntax.Parsed<Operation>>map(
                        text -> new Syntax.Parsed.Operation<>(new Operation.Insert(index, text)))
                .orElseGet(() ->
                        new Syntax.Parsed.Malformed<>(
                                "insert_text takes one or more characters in UTF-8, not '%s'"
                                        .formatted(words.getFirst())));
    }

    private static Syntax.Parsed<Operation> delete(long index, List<Bytes> words) {
        return counted(
                "delete",
                words,
                count -> new Syntax.Parsed.Operation<>(new Operation.Delete(index, count)));
    }

    private static Syntax.Parsed<Operation> move(long index, List<Bytes> words) {
        return counted(
                "move",
                words,
                count ->
                        at(
                                "move",
                                words.subList(1, 2),
                                (to, _) ->
                                        new Syntax.Parsed.Operation<>(
                                                new Operation.Move(index, count, to))));
    }

    private static Syntax.Parsed<Operation> counted(
            String name, List<Bytes> words, LongFunction<Syntax.Parsed<Operation>> parse) {
        OptionalLong count = words.getFirst().integer();
        return count.isPresent() && count.getAsLong() >= 0
                ? parse.apply(count.getAsLong())
                : new Syntax.Parsed.Malformed<>(
                        "%s takes an integer from 0 to %d as the count, not '%s'"
                                .formatted(name, Long.MAX_VALUE, words.getFirst()));
    }

    private static Syntax.Parsed<Operation> set(long index, List<Bytes> words) {
        return new Syntax.Parsed.Operation<>(new Operation.Set(index, words.getFirst()));
    }

    @Override
    public boolean removes(Effect effect) {
        return effect instanceof Effect.Delete || effect instanceof Effect.Reset;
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
            case Effect.Move(var hook, var names, var after) -> {
                out.writeByte(kind(hook, MOVE_FIRST, MOVE_LEFT, MOVE_RIGHT));
                writeHook(out, hook);
                writeNames(out, names);
                out.writeTime(after);
            }
        }
    }

    /// Writes the effect that inserts an element before stable ones.
    static void writeInsertFirst(Bytes element, CausalWriter out) {
        out.writeByte(INSERT_FIRST);
        out.writeVarint(1); // the level
        Elements.writeOnly(element, out);
    }

    /// The same behind the last one.
    static void writeInsertBehind(Position last, Bytes element, CausalWriter out) {
        out.writeByte(INSERT_RIGHT);
        last.write(out);
        out.writeVarint(1);
        Elements.writeOnly(element, out);
    }

    private static int kind(Hook hook, int first, int left, int right) {
        return hook.parent().isEmpty() ? first : hook.side() == Side.LEFT ? left : right;
    }

    private static void writeNames(CausalWriter out, List<Names> names) {
        out.writeVarint(names.size());
        for (var each : names) {
            each.first().write(out);
            out.writeVarint(2L * each.count() + (each.typed() ? 1 : 0));
        }
    }

    private static void writeHook(CausalWriter out, Hook hook) {
        hook.parent().ifPresent(parent -> parent.write(out));
        out.writeVarint(hook.level());
    }

    @Override
    public Effect readEffect(CausalReader in) {
        return switch (Codes.readKind(in, MOVE_RIGHT)) {
            case INSERT_FIRST -> new Effect.Insert(readFirstHook(in), Elements.read(in));
            case INSERT_LEFT -> new Effect.Insert(readHook(in, Side.LEFT), Elements.read(in));
            case INSERT_RIGHT -> new Effect.Insert(readHook(in, Side.RIGHT), Elements.read(in));
            case DELETE -> new Effect.Delete(readNames(in));
            case SET -> new Effect.Set(Position.read(in), in.readBytes());
            case MOVE_FIRST -> readMove(in, readFirstHook(in));
            case MOVE_LEFT -> readMove(in, readHook(in, Side.LEFT));
            case MOVE_RIGHT -> readMove(in, readHook(in, Side.RIGHT));
            default -> new Effect.Reset();
        };
    }

    private static Effect readMove(CausalReader in, Hook hook) {
        var start = in.position();
        var names = readNames(in);
        if (names.stream().mapToLong(Names::count).sum() > LONGEST || areRepeated(names)) {
            throw in.malformed(start, "each element once, " + LONGEST + " at most", "more");
        }
        return new Effect.Move(hook, names, in.readTime());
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

    private static Hook readFirstHook(CausalReader in) {
        return new Hook(Optional.empty(), Side.RIGHT, readLevel(in));
    }

    private static long readLevel(CausalReader in) {
        return in.readVarint(GREATEST_LEVEL, "a level");
    }

    private static Hook readHook(CausalReader in, Side side) {
        var parent = Position.read(in);
        return new Hook(Optional.of(parent), side, readLevel(in));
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

    /// Runs that continue each other are written as one.
    @Override
    public void writeState(Sequence state, CausalWriter out) {
        if (state.packed().isPresent() && state.packed().get().write(out)) {
            return;
        }
        var groups = new ArrayList<List<Run>>();
        state.runs()
                .forEach(run -> {
                    if (groups.isEmpty() || !groups.getLast().getLast().followedBy(run)) {
                        groups.add(new ArrayList<>());
                    }
                    groups.getLast().add(run);
                });
        out.writeVarint(groups.size());
        groups.forEach(group -> write(Run.joined(group), out));
    }

    private static void write(Run run, CausalWriter out) {
        out.writeByte(
                switch (run.content()) {
                            case Content.Plain _ -> PLAIN;
                            case Content.Assigned _ -> ASSIGNED;
                            case Content.Gone _ -> GONE;
                        }
                        + (run.typed() ? TYPED : 0)
                        + run.hook()
                                .map(hook -> kind(hook, HANGS_FIRST, HANGS_LEFT, HANGS_RIGHT))
                                .orElse(0)
                        + run.moved()
                                .map(moved -> moved.typed() ? MOVED + MOVED_TYPED : MOVED)
                                .orElse(0));
        out.writeReplica(run.first().replica());
        out.writeVarint(run.first().counter());
        if (!run.typed()) {
            out.writeVarint(run.first().offset());
        }
        run.hook().ifPresent(hook -> writeHook(out, hook));
        run.moved()
                .ifPresent(moved -> {
                    moved.first().write(out);
                    run.hook().ifPresent(_ -> out.writeTime(moved.time()));
                });
        switch (run.content()) {
            case Content.Plain(var elements) -> elements.write(out);
            case Content.Assigned(var values) -> values.write(out, SequenceType::writeValue);
            case Content.Gone(var count, var by) -> {
                out.writeVarint(count);
                out.writeDots(by);
            }
        }
    }

    /// Writes the head of the run that an insert brings. Its elements follow.
    ///
    /// @param parent the number of the replica in the name of the parent, if there is one
    /// @param replica the number of the replica that inserts
    static void writeInsert(
            CausalWriter out, Hook hook, int parent, int replica, long counter, boolean typed) {
        out.writeByte(
                PLAIN + (typed ? TYPED : 0) + kind(hook, HANGS_FIRST, HANGS_LEFT, HANGS_RIGHT));
        out.writeVarint(replica);
        out.writeVarint(counter);
        if (!typed) {
            out.writeVarint(0);
        }
        hook.parent()
                .ifPresent(name -> {
                    out.writeVarint(parent);
                    out.writeVarint(name.counter());
                    out.writeVarint(name.offset());
                });
        out.writeVarint(hook.level());
    }

    /// Writes the head of a run of stable elements that were inserted together.
    static void writeStable(CausalWriter out, int replica, long counter, boolean typed) {
        out.writeByte(PLAIN + (typed ? TYPED : 0));
        out.writeVarint(replica);
        out.writeVarint(counter);
        if (!typed) {
            out.writeVarint(0);
        }
    }

    /// The same for a run of one element.
    static void writeStable(CausalWriter out, ReplicaId replica, long counter) {
        out.writeByte(PLAIN + TYPED);
        out.writeReplica(replica);
        out.writeVarint(counter);
    }

    private static void writeValue(CausalWriter out, Run.Value value) {
        out.writeTime(value.time());
        out.writeBytes(value.bytes());
    }

    @Override
    public Sequence readState(CausalReader in) {
        var count = in.readCount("runs");
        return count == 0 ? Sequence.EMPTY : new Sequence(readRuns(in, count));
    }

    @Override
    public Sequence readKept(CausalReader in) {
        return Sequence.readKept(in);
    }

    @Override
    public boolean isPacked(Sequence state) {
        return state.packed().isPresent() && state.awaitsStability().isEmpty();
    }

    @Override
    public int longestKept(Sequence state) {
        return state.packed().isPresent() || arePlain(state)
                ? PackedEntries.MOST_BYTES
                : DataType.super.longestKept(state);
    }

    /// Whether the state can be read as [PackedRuns], if it is short enough.
    private static boolean arePlain(Sequence state) {
        return state.weight() <= 4 * PackedEntries.MOST_BYTES
                && state.runs().list().stream()
                        .allMatch(run ->
                                run.moved().isEmpty() && run.content() instanceof Content.Plain);
    }

    /// Whether a run of this kind has all its elements, as they were inserted.
    static boolean isPlain(int kind) {
        return kind % TYPED == PLAIN && kind < MOVED;
    }

    static Runs readRuns(CausalReader in, int count) {
        var start = in.position();
        var runs = new ArrayList<Run>();
        for (var i = 0; i < count; i++) {
            var position = in.position();
            var run = read(in);
            if (!runs.isEmpty() && runs.getLast().followedBy(run)) {
                throw in.malformed(position, "one run", "what follows from it by itself");
            }
            runs.addAll(run.split());
        }
        var state = Runs.of(runs);
        if (state.size() < runs.size()) {
            throw in.malformed(start, "each name once", "one of them again");
        }
        return state;
    }

    private static Run read(CausalReader in) {
        var start = in.position();
        var kind = in.readByte();
        var typed = (kind & TYPED) > 0;
        var moved = (kind & MOVED) > 0;
        if (kind % TYPED > GONE
                || kind >= 2 * MOVED_TYPED
                || moved && typed
                || !moved && kind >= MOVED_TYPED) {
            throw in.malformed(start, "a kind of run", Integer.toString(kind));
        }
        var replica = in.readReplica();
        var counter = in.readCounter();
        var offset = typed ? 0 : (int) in.readVarint(LONGEST, "a place in an insert");
        var hook =
                switch (kind & HANGS_RIGHT) {
                    case 0 -> Optional.<Hook>empty();
                    case HANGS_FIRST -> Optional.of(readFirstHook(in));
                    case HANGS_LEFT -> Optional.of(readHook(in, Side.LEFT));
                    default -> Optional.of(readHook(in, Side.RIGHT));
                };
        return new Run(
                new Position(replica, counter, offset),
                typed,
                hook,
                moved
                        ? Optional.of(readMoved(in, kind >= MOVED_TYPED, hook.isPresent()))
                        : Optional.empty(),
                readContent(in, kind % TYPED));
    }

    private static Run.Moved readMoved(CausalReader in, boolean typed, boolean unstable) {
        var start = in.position();
        var first = Position.read(in);
        if (typed && first.offset() > 0) {
            throw in.malformed(start, "an element with an insert of its own", first.toString());
        }
        return new Run.Moved(first, typed, unstable ? in.readTime() : HybridTime.ZERO);
    }

    private static Content readContent(CausalReader in, int kind) {
        var start = in.position();
        return switch (kind) {
            case PLAIN -> new Content.Plain(Elements.read(in));
            case ASSIGNED -> {
                DotFun<Run.Value> values = DotFun.read(in, SequenceType::readValue);
                if (values.isEmpty()) {
                    throw in.malformed(start, "what an element was set to", "nothing");
                }
                yield new Content.Assigned(values);
            }
            default -> {
                var count = (int) in.readVarint(LONGEST, "elements");
                var by = in.readDots();
                if (count == 0 || by.isEmpty()) {
                    throw in.malformed(start, "removed elements, and the removes", "none");
                }
                yield new Content.Gone(count, by);
            }
        };
    }

    private static Run.Value readValue(CausalReader in) {
        HybridTime time = in.readTime();
        return new Run.Value(in.readBytes(), time);
    }

    @Override
    public String toString() {
        return name();
    }
}
