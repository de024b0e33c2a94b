package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.json.EditTree.Block;
import io.minidote.crdt.json.EditTree.Ranked;
import io.minidote.crdt.json.EditTree.Tally;
import io.minidote.json.JsonNumbers;
import io.minidote.json.JsonText;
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
record JsonEdits(@Nullable EditTree tree, int known) implements Weighed {

    static final JsonEdits NONE = new JsonEdits(null, 0);

    /// @param value with the edits that were folded
    record Folded(Assigned value, JsonEdits rest) {}

    /// @param edits in their order
    static JsonEdits of(List<Ranked> edits) {
        return of(Block.of(edits));
    }

    private static JsonEdits of(@Nullable EditTree tree) {
        return tree == null ? NONE : new JsonEdits(tree, 0);
    }

    boolean isEmpty() {
        return tree == null;
    }

    boolean areMany() {
        return tree != null && tree.height() > 0;
    }

    Tally tally() {
        return tree == null ? Tally.NONE : tree.tally;
    }

    long lastRank() {
        return tree == null ? 0 : tree.lastRank();
    }

    @Nullable Dot lastDot() {
        return tree == null ? null : LeafTree.leaf(tree, tree.leaves() - 1).firstLeaf().lastDot;
    }

    /// At least the number of edits with the last rank.
    int countOfLastBlock() {
        return tree == null ? 0 : LeafTree.leaf(tree, tree.leaves() - 1).firstLeaf().count;
    }

    List<Ranked> list() {
        var all = new ArrayList<Ranked>();
        LeafTree.list(tree).forEach(block -> all.addAll(block.firstLeaf().list()));
        return all;
    }

    JsonEdits with(Ranked edit) {
        if (tree == null) {
            return of(List.of(edit));
        }
        var at = LeafTree.last(tree, block -> block.firstLeaf().firstRank <= edit.rank());
        var grown = LeafTree.leaf(tree, at).firstLeaf().with(edit, at == tree.leaves() - 1);
        return new JsonEdits(
                LeafTree.replace(tree, at, at + 1, grown),
                edit.rank() > tree.firstLeaf().firstRank ? known : 0);
    }

    JsonEdits without(Seen seen) {
        var rest = tree == null ? null : without(tree, seen);
        return rest == tree ? this : of(rest);
    }

    private static @Nullable EditTree without(EditTree tree, Seen seen) {
        if (!tree.tally.firsts().anyMatch(seen.mayFollow())) {
            return tree;
        }
        if (tree instanceof Block block) {
            var edits = block.list();
            return edits.removeIf(edit -> seen.has(edit.dot())) ? Block.of(edits) : tree;
        }
        var left = without(tree.left(), seen);
        var right = without(tree.right(), seen);
        return left == tree.left() && right == tree.right() ? tree : LeafTree.concat(left, right);
    }

    JsonEdits merge(Seen mine, JsonEdits other, Seen theirs) {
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
        if (tree == null) {
            return scalar;
        }
        var value = new TextValue(scalar);
        return switch (scalar.at(0)) {
            case 'n' -> scalar;
            case '"' -> appendTo(scalar);
            case 't', 'f' -> Bytes.of(tree.applyTo(value.isTrue()).toString());
            default -> JsonNumbers.print((Number) tree.applyTo(value.exactNumber()));
        };
    }

    private Bytes appendTo(Bytes string) {
        return ByteWriter.collect(
                string.length() + tally().appended(),
                out -> {
                    out.writeRaw(string, 0, string.length() - 1);
                    writeAppended(out);
                    out.writeByte('"');
                });
    }

    /// Unpacks one block at a time.
    void writeAppended(ByteWriter out) {
        LeafTree.list(tree).forEach(block -> writeAppended(block.firstLeaf().list(), out));
    }

    private static void writeAppended(List<Ranked> edits, ByteWriter out) {
        for (var each : edits) {
            if (each.edit() instanceof JsonEdit.Append(var content)) {
                out.writeRaw(content);
            }
        }
    }

    /// Whether a calculation on a value is left out, because its result is no number of 64 bits.
    boolean overflow(@Nullable Assigned value) {
        return tree != null && start(value) instanceof Number number && tree.overflows(number);
    }

    /// The number or boolean that edits change; the kind of any other value.
    private static Object start(@Nullable Assigned value) {
        var text = value == null ? JsonText.NULL.value() : new TextValue(value.text());
        return switch (text.kind()) {
            case INTEGER, NUMBER -> text.exactNumber();
            case BOOLEAN -> text.isTrue();
            default -> text.kind();
        };
    }

    /// Whether the same kinds of edits apply to two values, either of which may be missing.
    static boolean areAlike(@Nullable Assigned one, @Nullable Assigned other) {
        return switch (start(one)) {
            case Number _ -> start(other) instanceof Number;
            case Boolean _ -> start(other) instanceof Boolean;
            case Object kind -> kind.equals(start(other));
        };
    }

    static boolean fits(JsonEdit edit, @Nullable Assigned value) {
        return switch (edit) {
            case JsonEdit.Append _ -> value != null && value.isString();
            case JsonEdit.Switch _ -> start(value) instanceof Boolean;
            case JsonEdit.Calculate _ -> start(value) instanceof Number;
        };
    }

    /// The edits that don't apply to a value; all if there is none.
    List<Ranked> skipped(@Nullable Assigned value) {
        var skipped = new ArrayList<Ranked>();
        var result = start(value);
        for (var each : list()) {
            if (!fits(each.edit(), value) || each.edit().overflows(result)) {
                skipped.add(each);
            }
            result = each.edit().applyTo(result);
        }
        return skipped;
    }

    /// The next dot that has to become stable before a fold into the value with this dot.
    DotSet awaited(Dot value) {
        if (tree == null) {
            return DotSet.EMPTY;
        }
        if (known == 0) {
            return tree.firstLeaf().firstDot;
        }
        var leading = tree.firstLeaf().list(known + 1);
        return leading.size() > known && leading.getLast().rank() == leading.getFirst().rank()
                ? leading.getLast().dot()
                : value;
    }

    /// Folds the leading ranks that are stable into a scalar, if that is stable.
    Folded fold(Assigned value, VectorClock stable) {
        if (tree == null || !awaited(value.dot()).anyMatch(stable::contains)) {
            return new Folded(value, this);
        }
        var folded = new ArrayList<Ranked>();
        for (var at = 0; at < tree.leaves(); at++) {
            var edits = LeafTree.leaf(tree, at).firstLeaf().list();
            var start = 0;
            for (var i = 0; i < edits.size(); i++) {
                var isStable =
                        at == 0 && start == 0 && i < known || stable.contains(edits.get(i).dot());
                var endsRank =
                        i + 1 == edits.size() || edits.get(i + 1).rank() > edits.get(i).rank();
                if (!isStable || endsRank && !stable.contains(value.dot())) {
                    var rest = Block.of(edits.subList(start, edits.size()));
                    return new Folded(
                            foldInto(value, folded),
                            new JsonEdits(
                                    LeafTree.replace(tree, 0, at + 1, rest),
                                    i - start + (isStable ? 1 : 0)));
                }
                if (endsRank) {
                    folded.addAll(edits.subList(start, i + 1));
                    start = i + 1;
                }
            }
            if (value.isString()) { // its appends may be long
                value = foldInto(value, folded);
                folded.clear();
            }
        }
        return new Folded(foldInto(value, folded), NONE);
    }

    private static Assigned foldInto(Assigned value, List<Ranked> edits) {
        if (edits.isEmpty()) {
            return value;
        }
        if (value.suffix() == null) {
            return value.withText(of(edits).applyTo(value.text()), edits.getLast().rank());
        }
        var appended = new ByteWriter();
        writeAppended(edits, appended);
        return value.withSuffix(value.suffix().plus(appended.toBytes()), edits.getLast().rank());
    }

    @Override
    public long weight() {
        return tree == null ? 0 : Weighed.object(8) + tree.weight();
    }
}
