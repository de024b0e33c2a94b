package io.minidote.crdt.json;

import io.minidote.base.FewElements;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The changes of one operation, in their order. They share its dot.
///
/// A change names a path, not a container: it applies to whichever value wins there. None lists the
/// entries that it has seen.
///
/// @param changes at least one
/// @param shortening nearly always null
public record JsonEffect(List<Change> changes, Shortening.@Nullable Step shortening) {

    private static final int ASSIGN = 0;
    private static final int ASSIGN_WEAKLY = 1;
    private static final int REMOVE = 2;
    private static final int CLEAR = 3;
    private static final int REMOVE_RANGE = 4;
    private static final int INSERT = 5;
    private static final int EDITED = 6;
    private static final int ASSIGN_PATCH = 7;

    public JsonEffect(List<Change> changes) {
        this(changes, null);
    }

    public sealed interface Change {
        List<PathStep> path();
    }

    /// Drops the seen entries at and below the path, but not the existence of an element.
    ///
    /// @param position of a member in its object; else 0
    public record Assign(List<PathStep> path, JsonText value, Kind kind, long position)
            implements Change {

        /// The way in which it competes with concurrent values.
        public enum Kind {
            PLAIN,
            /// Only because the path had no value.
            WEAK,
            /// The empty object to which a merge patch adds members. Needs format level 8.
            PATCH
        }

        public Assign(List<PathStep> path, JsonText value, boolean isWeak, long position) {
            this(path, value, isWeak ? Kind.WEAK : Kind.PLAIN, position);
        }

        static Assign patch(List<PathStep> path, long position) {
            return new Assign(path, new JsonText(Assigned.OBJECT, 1), Kind.PATCH, position);
        }

        public boolean isWeak() {
            return kind == Kind.WEAK;
        }

        public boolean isPatch() {
            return kind == Kind.PATCH;
        }
    }

    /// Drops the seen entries at and below the path.
    public record Remove(List<PathStep> path) implements Change {}

    /// Drops the seen entries below the path.
    public record Clear(List<PathStep> path) implements Change {}

    /// Removes the elements from one key to another, both included.
    ///
    /// @param array the dot of the array that its issuer saw
    public record RemoveRange(List<PathStep> path, OrderKey first, OrderKey last, Dot array)
            implements Change {}

    public record Insert(List<PathStep> path, Gap gap, List<JsonText> values) implements Change {}

    public record Edited(List<PathStep> path, long rank, JsonEdit edit) implements Change {}

    /// Whether it can add nothing to a state.
    public boolean removes() {
        return shortening == null && !FewElements.anyMatch(changes, change -> !removes(change));
    }

    /// Whether it assigns the whole document without a condition.
    public boolean assignsRoot() {
        return FewElements.anyMatch(
                changes,
                change ->
                        change instanceof Assign(var path, _, var kind, _)
                                && path.isEmpty()
                                && kind == Assign.Kind.PLAIN);
    }

    public boolean hasPatches() {
        return FewElements.anyMatch(changes, change -> change instanceof Assign it && it.isPatch());
    }

    static boolean removes(Change change) {
        return change instanceof Remove || change instanceof Clear || change instanceof RemoveRange;
    }

    private static boolean isMember(List<PathStep> path) {
        return !path.isEmpty() && path.getLast() instanceof PathStep.Member;
    }

    public void write(CausalWriter out) {
        if (shortening != null) {
            out.writeByte(0); // no number of changes
            shortening.write(out);
        }
        out.writeVarint(changes.size());
        for (var change : changes) {
            PathStep.writePath(change.path(), out);
            write(change, out);
        }
    }

    private static void write(Change change, CausalWriter out) {
        switch (change) {
            case Assign(var path, var value, var kind, var position) -> {
                if (kind == Assign.Kind.PATCH) {
                    out.writeByte(ASSIGN_PATCH);
                } else {
                    out.writeByte(kind == Assign.Kind.WEAK ? ASSIGN_WEAKLY : ASSIGN);
                    out.writeBytes(value.bytes());
                }
                if (isMember(path)) {
                    out.writeVarint(position);
                }
            }
            case Remove _ -> out.writeByte(REMOVE);
            case Clear _ -> out.writeByte(CLEAR);
            case RemoveRange(_, var first, var last, var array) -> {
                out.writeByte(REMOVE_RANGE);
                OrderKey.write(first, 0, out);
                OrderKey.write(last, 0, out);
                out.writeDot(array);
            }
            case Insert(_, var gap, var values) -> {
                out.writeByte(INSERT);
                OrderKey.write(gap.parent(), 0, out);
                out.writeSigned(gap.side());
                out.writeSigned(gap.slot());
                out.writeSigned(gap.sign());
                out.writeVarint(values.size());
                values.forEach(value -> out.writeBytes(value.bytes()));
            }
            case Edited(_, var rank, var edit) -> {
                out.writeByte(EDITED);
                out.writeVarint(rank);
                JsonEdit.write(edit, out);
            }
        }
    }

    public static JsonEffect read(CausalReader in) {
        var shortening = in.skip(0) ? Shortening.Step.read(in) : null;
        var count = readSome("changes", in);
        var changes = new ArrayList<Change>(1);
        while (changes.size() < count) {
            changes.add(read(PathStep.readPath(in), in));
        }
        return new JsonEffect(changes, shortening);
    }

    private static Change read(List<PathStep> path, CausalReader in) {
        var kind = (int) in.readVarint(ASSIGN_PATCH, "a kind of change");
        return switch (kind) {
            case ASSIGN, ASSIGN_WEAKLY ->
                    new Assign(
                            path,
                            readValue(path.size(), in),
                            kind == ASSIGN_WEAKLY,
                            readPosition(path, in));
            case ASSIGN_PATCH -> {
                in.require(path.size() < JsonText.DEEPEST, "room for an object");
                yield Assign.patch(path, readPosition(path, in));
            }
            case REMOVE -> new Remove(path);
            case CLEAR -> new Clear(path);
            case REMOVE_RANGE -> readRange(path, in);
            case INSERT -> readInsert(path, in);
            default -> new Edited(path, in.readCounter(), JsonEdit.read(in));
        };
    }

    private static long readPosition(List<PathStep> path, CausalReader in) {
        return isMember(path) ? in.readVarint(OrderKey.MOST, "a position") : 0;
    }

    private static Change readRange(List<PathStep> path, CausalReader in) {
        var start = in.position();
        var first = OrderKey.readWhole(null, in);
        var last = OrderKey.readWhole(null, in);
        if (first.compareTo(last) > 0) {
            throw in.malformed(start, "keys in ascending order", first + " before " + last);
        }
        return new RemoveRange(path, first, last, in.readDot());
    }

    private static Change readInsert(List<PathStep> path, CausalReader in) {
        var gap =
                new Gap(
                        OrderKey.read(null, in),
                        OrderKey.readSign(in),
                        in.readSigned(),
                        OrderKey.readSign(in));
        var values = new ArrayList<JsonText>(1);
        for (var left = readSome("elements", in); left > 0; left--) {
            values.add(readValue(path.size() + 1, in));
        }
        return new Insert(path, gap, values);
    }

    private static int readSome(String what, CausalReader in) {
        var count = in.readCount(what);
        if (count == 0) {
            throw in.malformed(in.position() - 1, "some " + what, "none");
        }
        return count;
    }

    /// @param depth the number of containers around the value
    static JsonText readValue(int depth, CausalReader in) {
        var start = in.position();
        var value = JsonText.read(in);
        if (depth + value.depth() > JsonText.DEEPEST) {
            throw in.malformed(start, "a depth of at most " + JsonText.DEEPEST, "a greater one");
        }
        return value;
    }
}
