package io.minidote.crdt.sequence;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.sequence.Hook.Side;
import io.minidote.crdt.sequence.Run.Content;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The bytes of [Run]s: in the state of a sequence, and as cells of a [RunLeaf]. A cell begins with
/// the size of its run and lacks the visible elements.
public final class RunCodec {

    /// The kind of a run is a sum of these numbers. They tell the kind of its content, whether it
    /// was typed, where it hangs, and whether its elements were moved and had been typed.
    private static final int PLAIN = 0;

    private static final int ASSIGNED = 1;
    private static final int GONE = 2;
    private static final int TYPED = 4;
    private static final int HANGS_FIRST = 8;
    private static final int HANGS_LEFT = 16;
    private static final int HANGS_RIGHT = 24;
    private static final int MOVED = 32;
    private static final int MOVED_TYPED = 64;

    private static final long GREATEST_LEVEL = Long.MAX_VALUE / 2;
    public static final int LONGEST = Integer.MAX_VALUE / 2;

    /// Bytes that suffice to write nearly every cell.
    private static final int USUAL_CELL = 32;

    private RunCodec() {}

    /// Whether a run of this kind has all its elements, as they were inserted.
    static boolean isPlain(int kind) {
        return kind % TYPED == PLAIN && !isMoved(kind);
    }

    static boolean isAssigned(int kind) {
        return (kind & ASSIGNED) != 0;
    }

    static boolean isGone(int kind) {
        return (kind & GONE) != 0;
    }

    static boolean isTyped(int kind) {
        return (kind & TYPED) != 0;
    }

    static boolean isMoved(int kind) {
        return (kind & MOVED) != 0;
    }

    static boolean hangs(int kind) {
        return (kind & HANGS_RIGHT) != 0;
    }

    /// These numbers, or a copy that also has the other replicas of a run.
    static ReplicaNumbers numbering(Run run, ReplicaNumbers numbers) {
        var more = numbering(run.first().replica(), numbers);
        if (run.hook().isPresent() && run.hook().get().parent().isPresent()) {
            more = numbering(run.hook().get().parent().get().replica(), more);
        }
        if (run.moved().isPresent()) {
            more = numbering(run.moved().get().first().replica(), more);
        }
        if (run.content() instanceof Content.Gone(_, var by)) {
            for (var dot : by.list()) {
                more = numbering(dot.replica(), more);
            }
        } else if (run.content() instanceof Content.Assigned(var values)) {
            for (var entry : values.entries()) {
                more = numbering(entry.replica(), more);
            }
        }
        return more;
    }

    static ReplicaNumbers numbering(ReplicaId replica, ReplicaNumbers numbers) {
        return numbers.find(replica) > 0 ? numbers : numbers.with(replica);
    }

    /// @param numbers have all replicas of the runs
    static List<Bytes> cells(List<Run> runs, ReplicaNumbers numbers) {
        if (runs.isEmpty()) {
            return List.of();
        }
        var out = new CausalWriter(numbers, USUAL_CELL);
        var cells = new Bytes[runs.size()];
        for (var i = 0; i < cells.length; i++) {
            var run = runs.get(i);
            out.clear();
            out.writeVarint(run.size());
            writeHead(run, out);
            if (run.content() instanceof Content.Gone(_, var by)) {
                out.writeDots(by);
            } else if (run.content() instanceof Content.Assigned assigned) {
                assigned.showing(Bytes.EMPTY).values().write(out, RunCodec::writeValue);
            }
            cells[i] = out.toBytes();
        }
        return List.of(cells);
    }

    static Run readCell(CausalReader in) {
        return read(in, (int) in.readVarint(), List::of);
    }

    /// @param plain writes the elements of a plain run
    public static void writeAll(Runs runs, CausalWriter out, Consumer<List<Bytes>> plain) {
        var count = 0;
        for (var each = runs.joined(); each.hasNext(); each.next()) {
            count++;
        }
        out.writeVarint(count);
        runs.joined().forEachRemaining(run -> write(run, out, plain));
    }

    private static void write(Run run, CausalWriter out, Consumer<List<Bytes>> plain) {
        writeHead(run, out);
        switch (run.content()) {
            case Content.Plain(_, var elements) -> plain.accept(elements);
            case Content.Assigned(var values) -> values.write(out, RunCodec::writeValue);
            case Content.Gone(var count, var by) -> {
                out.writeVarint(count);
                out.writeDots(by);
            }
        }
    }

    private static void writeHead(Run run, CausalWriter out) {
        var hook = run.hook().orElse(null);
        var moved = run.moved().orElse(null);
        out.writeByte(
                (run.content() instanceof Content.Plain ? PLAIN : run.shown() > 0 ? ASSIGNED : GONE)
                        + (run.typed() ? TYPED : 0)
                        + (hook == null ? 0 : kind(hook, HANGS_FIRST, HANGS_LEFT, HANGS_RIGHT))
                        + (moved == null ? 0 : moved.typed() ? MOVED + MOVED_TYPED : MOVED));
        out.writeReplica(run.first().replica());
        out.writeVarint(run.first().counter());
        if (!run.typed()) {
            out.writeVarint(run.first().offset());
        }
        if (hook != null) {
            writeHook(out, hook);
        }
        if (moved != null) {
            moved.first().write(out);
            if (hook != null) {
                out.writeTime(moved.time());
            }
        }
    }

    private static void writeValue(CausalWriter out, Run.Value value) {
        out.writeTime(value.time());
        out.writeBytes(value.bytes());
    }

    public static int kind(Hook hook, int first, int left, int right) {
        return hook.parent().isEmpty() ? first : hook.side() == Side.LEFT ? left : right;
    }

    public static void writeHook(CausalWriter out, Hook hook) {
        hook.parent().ifPresent(parent -> parent.write(out));
        out.writeVarint(hook.level());
    }

    public static Hook readFirstHook(CausalReader in) {
        return new Hook(Optional.empty(), Side.RIGHT, readLevel(in));
    }

    private static long readLevel(CausalReader in) {
        return in.readVarint(GREATEST_LEVEL, "a level");
    }

    public static Hook readHook(CausalReader in, Side side) {
        var parent = Position.read(in);
        return new Hook(Optional.of(parent), side, readLevel(in));
    }

    /// @param plain reads the elements of a plain run
    public static Runs readAll(CausalReader in, Supplier<List<Bytes>> plain) {
        var count = in.readCount("runs");
        var start = in.position();
        var runs = new Runs.Builder();
        var names = new DistinctNames();
        Run before = null;
        for (var i = 0; i < count; i++) {
            var position = in.position();
            var run = read(in, 0, plain);
            if (before != null && before.followedBy(run)) {
                throw in.malformed(position, "one run", "what follows from it by itself");
            }
            runs.add(run);
            names.add(run.places());
            before = run;
        }
        if (count > 1 && !names.areDistinct()) {
            throw in.malformed(start, "each name once", "one of them again");
        }
        return runs.build();
    }

    /// @param size of a cell; 0 for a run of a state
    private static Run read(CausalReader in, int size, Supplier<List<Bytes>> plain) {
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
                readContent(in, kind % TYPED, size, plain));
    }

    private static Run.Moved readMoved(CausalReader in, boolean typed, boolean unstable) {
        var start = in.position();
        var first = Position.read(in);
        if (typed && first.offset() > 0) {
            throw in.malformed(start, "an element with an insert of its own", first.toString());
        }
        return new Run.Moved(first, typed, unstable ? in.readTime() : HybridTime.ZERO);
    }

    private static Content readContent(
            CausalReader in, int kind, int size, Supplier<List<Bytes>> plain) {
        var start = in.position();
        return switch (kind) {
            case PLAIN -> size > 0 ? Content.Plain.unfilled(size) : Content.Plain.of(plain.get());
            case ASSIGNED -> {
                DotFun<Run.Value> values = DotFun.read(in, RunCodec::readValue);
                if (values.isEmpty()) {
                    throw in.malformed(start, "what an element was set to", "nothing");
                }
                yield new Content.Assigned(values);
            }
            default -> {
                var count = size > 0 ? size : (int) in.readVarint(LONGEST, "elements");
                var by = in.skip(1) ? in.readDot() : in.readDots();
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
}
