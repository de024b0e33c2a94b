package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.json.EditRope.Block;
import io.minidote.crdt.json.EditRope.Ranked;
import io.minidote.crdt.json.EditRope.Tally;
import io.minidote.json.JsonNumbers;
import io.minidote.json.TextValue;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The edits at one path that are not folded into its value yet.
///
/// A rank is folded when all its edits and the value are stable. A state can wait for only one of
/// these dots at a time, so it counts those that it has found stable.
///
/// @param known the number of leading edits of the first rank that are known to be stable
record Edits(@Nullable EditRope rope, int known) implements Weighed {

    static final Edits NONE = new Edits(null, 0);

    /// @param value with the edits that were folded
    record Folded(Assigned value, Edits rest) {}

    /// @param edits in their order
    static Edits of(List<Ranked> edits) {
        return of(Block.of(edits));
    }

    private static Edits of(@Nullable EditRope rope) {
        return rope == null ? NONE : new Edits(rope, 0);
    }

    boolean isEmpty() {
        return rope == null;
    }

    Tally tally() {
        return rope == null ? Tally.NONE : rope.tally;
    }

    long lastRank() {
        return rope == null ? 0 : rope.lastRank();
    }

    List<Ranked> list() {
        var all = new ArrayList<Ranked>();
        Rope.list(rope).forEach(block -> all.addAll(block.firstLeaf().list()));
        return all;
    }

    Edits with(Ranked edit) {
        if (rope == null) {
            return of(List.of(edit));
        }
        var at = Rope.last(rope, block -> block.firstLeaf().firstRank <= edit.rank());
        var grown = Rope.leaf(rope, at).firstLeaf().with(edit, at == rope.leaves() - 1);
        return new Edits(
                Rope.replace(rope, at, at + 1, grown),
                edit.rank() > rope.firstLeaf().firstRank ? known : 0);
    }

    Edits without(Seen seen) {
        var rest = rope == null ? null : without(rope, seen);
        return rest == rope ? this : of(rest);
    }

    private static @Nullable EditRope without(EditRope rope, Seen seen) {
        if (!rope.tally.firsts().anyMatch(seen.mayFollow())) {
            return rope;
        }
        if (rope instanceof Block block) {
            var edits = block.list();
            return edits.removeIf(edit -> seen.has(edit.dot())) ? Block.of(edits) : rope;
        }
        var left = without(rope.left(), seen);
        var right = without(rope.right(), seen);
        return left == rope.left() && right == rope.right() ? rope : Rope.concat(left, right);
    }

    Edits merge(Seen mine, Edits other, Seen theirs) {
        var there = new TreeSet<>(other.list());
        var both = new TreeSet<Ranked>();
        for (var edit : list()) {
            if (there.remove(edit) || !theirs.has(edit.dot())) {
                both.add(edit);
            }
        }
        there.stream().filter(edit -> !mine.has(edit.dot())).forEach(both::add);
        return of(List.copyOf(both));
    }

    /// The text of a scalar after the edits.
    Bytes applyTo(Bytes scalar) {
        if (rope == null) {
            return scalar;
        }
        var value = new TextValue(scalar);
        return switch (scalar.at(0)) {
            case 'n' -> scalar;
            case '"' -> appendTo(scalar);
            case 't', 'f' -> Bytes.of(rope.applyTo(value.isTrue()).toString());
            default -> JsonNumbers.print((Number) rope.applyTo(value.number()));
        };
    }

    private Bytes appendTo(Bytes string) {
        var out = new ByteWriter(Math.toIntExact(string.length() + tally().appended()));
        out.writeRaw(string, 0, string.length() - 1);
        for (var each : list()) {
            if (each.edit() instanceof Edit.Append(var content)) {
                out.writeRaw(content);
            }
        }
        out.writeByte('"');
        return out.toBytes();
    }

    /// The next dot that has to become stable before a fold into the value with this dot.
    DotSet awaited(Dot value) {
        if (rope == null) {
            return DotSet.EMPTY;
        }
        var leading = rope.firstLeaf().list(known + 1);
        return leading.size() > known && leading.getLast().rank() == leading.getFirst().rank()
                ? leading.getLast().dot()
                : value;
    }

    /// Folds the leading ranks that are stable into a scalar, if that is stable.
    Folded fold(Assigned value, VectorClock stable) {
        if (rope == null || !awaited(value.dot()).anyMatch(stable::contains)) {
            return new Folded(value, this);
        }
        var folded = new ArrayList<Ranked>();
        for (var at = 0; at < rope.leaves(); at++) {
            var edits = Rope.leaf(rope, at).firstLeaf().list();
            var start = 0;
            for (var i = 0; i < edits.size(); i++) {
                var isStable = folded.isEmpty() && i < known || stable.contains(edits.get(i).dot());
                var endsRank =
                        i + 1 == edits.size() || edits.get(i + 1).rank() > edits.get(i).rank();
                if (!isStable || endsRank && !stable.contains(value.dot())) {
                    var rest = Block.of(edits.subList(start, edits.size()));
                    return new Folded(
                            foldInto(value, folded),
                            new Edits(
                                    Rope.replace(rope, 0, at + 1, rest),
                                    i - start + (isStable ? 1 : 0)));
                }
                if (endsRank) {
                    folded.addAll(edits.subList(start, i + 1));
                    start = i + 1;
                }
            }
        }
        return new Folded(foldInto(value, folded), NONE);
    }

    private static Assigned foldInto(Assigned value, List<Ranked> edits) {
        return edits.isEmpty()
                ? value
                : value.withText(of(edits).applyTo(value.text()), edits.getLast().rank());
    }

    @Override
    public long weight() {
        return rope == null ? 0 : Weighed.object(8) + rope.weight();
    }
}
