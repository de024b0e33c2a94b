package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.json.JsonValue;
import io.minidote.json.TextCursor;
import io.minidote.json.TextValue;
import io.minidote.json.Texts;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The children that a container shows, ordered by key and name. A change of one takes logarithmic
/// time. The parameter `owner` is always the dot of the container.
///
/// @param index null for an array, and for an object that is quick to scan
record Children(@Nullable Siblings pieces, @Nullable NameIndex index) implements Weighed {

    static final Children NONE = new Children(null, null);

    /// An object with more leaves, or with the text of two full ones, gets an index.
    private static final int FEW_LEAVES = 12;

    private static final int SHORT_NOTES = 48;

    /// A child, and the place where it was found.
    ///
    /// @param run null if the child is a leaf itself
    /// @param text stands on the child in the run
    record Spot(
            JsonNode node, int leaf, @Nullable Slice run, int index, @Nullable TextCursor text) {}

    /// @param index of a child in the leaf
    private record InLeaf(Siblings piece, int leaf, int index) {}

    static Children of(List<Siblings> leaves) {
        return indexed(LeafTree.of(leaves), null);
    }

    /// The children of a container in a text.
    static Children of(TextValue container, List<Note> notes, Dot owner) {
        if (container.length() == 2) {
            return NONE;
        }
        var all = Slice.inside(container, notes);
        if (all.cost() <= Siblings.SMALL) {
            return new Children(all.pack(), null);
        }
        var packer = new Packer();
        packer.addAll(all, owner);
        return of(packer.pieces());
    }

    /// The same for a small container. Its notes stay encoded.
    static Children of(Bytes container, Notes notes) {
        if (container.length() == 2) {
            return NONE;
        }
        var text = container.slice(1, container.length() - 1);
        var count = Texts.count(text, 0, text.length());
        var first = notes.firstKey();
        return new Children(new TextRun(text, count, first, notes, container.at(0) == '{'), null);
    }

    /// @param index has all members, or is null
    private static Children indexed(@Nullable Siblings pieces, @Nullable NameIndex index) {
        if (pieces == null) {
            return NONE;
        }
        var slack = index == null ? 1 : 2;
        var isLarge =
                pieces.leaves() * slack > FEW_LEAVES
                        || pieces.leaves() > 1
                                && pieces.count() > FEW_LEAVES
                                && pieces.length() * slack > 2 * Siblings.SMALL;
        if (!isLarge || !areMembers(pieces.firstLeaf())) {
            return new Children(pieces, null);
        }
        var isKept = index != null && index.suits(pieces.count());
        return new Children(pieces, isKept ? index : NameIndex.of(pieces));
    }

    private static boolean areMembers(Siblings leaf) {
        return leaf instanceof TextRun run
                ? run.areMembers()
                : ((JsonNode) leaf).step instanceof PathStep.Member;
    }

    /// Whether a value is a container of the kind that has such children.
    boolean suit(@Nullable Assigned value) {
        return pieces != null
                && value != null
                && (areMembers(pieces.firstLeaf()) ? value.isObject() : value.isArray());
    }

    /// Of the children that are [free][Summary].
    int countFree() {
        return pieces == null ? 0 : pieces.count() - pieces.summary().bound();
    }

    /// See [Summary#firsts].
    DotSet firsts() {
        return pieces == null ? DotSet.EMPTY : pieces.summary().firsts();
    }

    boolean isEmpty() {
        return pieces == null;
    }

    int count() {
        return pieces == null ? 0 : pieces.count();
    }

    List<Siblings> leaves() {
        return LeafTree.list(pieces);
    }

    static List<JsonNode> nodes(Siblings leaf, Dot owner) {
        return leaf instanceof TextRun run ? run.slice().nodes(owner) : List.of((JsonNode) leaf);
    }

    /// The notes of all children, which must be packable.
    List<Note> notes() {
        var notes = new ArrayList<Note>();
        var count = 0;
        for (var leaf : leaves()) {
            var more =
                    leaf instanceof TextRun run
                            ? run.slice().notes()
                            : List.of(((JsonNode) leaf).note());
            Packer.addNotes(more, count, notes);
            count += leaf.count();
        }
        return notes;
    }

    /// The same as bytes.
    Notes packedNotes() {
        return pieces instanceof TextRun run && !run.notes().isEmpty()
                ? run.notes()
                : Notes.of(notes());
    }

    // --- reading

    /// @param name with its escapes
    @Nullable JsonValue member(Bytes name) {
        return search(
                name,
                (leaf, _) ->
                        leaf instanceof TextRun run
                                ? Texts.member(run.text(), 0, run.text().length(), name)
                                : leaf.firstName().compareTo(name) == 0
                                        ? new NodeValue((JsonNode) leaf)
                                        : null);
    }

    /// @param index from 0 and below the count
    JsonValue element(int index) {
        var at = locate(index);
        if (at.piece instanceof TextRun run) {
            var text = run.text();
            return TextValue.at(text, Texts.child(text, 0, text.length(), at.index));
        }
        return new NodeValue((JsonNode) at.piece);
    }

    OrderKey key(int index) {
        var at = locate(index);
        return at.piece instanceof TextRun run
                ? Note.of(run.slice().notes(), at.index).key()
                : at.piece.firstKey();
    }

    private InLeaf locate(int index) {
        var piece = Objects.requireNonNull(pieces);
        var leaf = 0;
        var rest = index;
        while (piece instanceof Siblings.Branch branch) {
            var goesLeft = rest < branch.left().count();
            leaf += goesLeft ? 0 : branch.left().leaves();
            rest -= goesLeft ? 0 : branch.left().count();
            piece = goesLeft ? branch.left() : branch.right();
        }
        return new InLeaf(piece, leaf, rest);
    }

    /// The index of a child among all.
    int indexOf(Spot spot) {
        var index = spot.index;
        var leaf = spot.leaf;
        for (var piece = pieces; piece instanceof Siblings.Branch branch; ) {
            var goesLeft = leaf < branch.left().leaves();
            index += goesLeft ? 0 : branch.left().count();
            leaf -= goesLeft ? 0 : branch.left().leaves();
            piece = goesLeft ? branch.left() : branch.right();
        }
        return index;
    }

    /// The first result for the leaves, with their indexes, that may have a member.
    private <T> @Nullable T search(Bytes name, BiFunction<Siblings, Integer, @Nullable T> look) {
        if (pieces == null || index == null) {
            return pieces == null ? null : search(pieces, 0, Long.MAX_VALUE, look);
        }
        for (var group : index.groups(name)) {
            var from = group << NameIndex.GROUP_BITS;
            var first = LeafTree.last(pieces, leaf -> leaf.firstKey().offset < from);
            var found = search(pieces, first, from + (1 << NameIndex.GROUP_BITS), look);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private static <T> @Nullable T search(
            Siblings pieces, int first, long end, BiFunction<Siblings, Integer, @Nullable T> look) {
        for (var at = first; at < pieces.leaves(); at++) {
            var leaf = LeafTree.leaf(pieces, at);
            if (leaf.firstKey().offset >= end) {
                break;
            }
            var found = look.apply(leaf, at);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    Spot at(int index, Dot owner) {
        var at = locate(index);
        return at.piece instanceof TextRun run
                ? spot(run.slice(), at.leaf, at.index, owner)
                : new Spot((JsonNode) at.piece, at.leaf, null, 0, null);
    }

    private static Spot spot(Slice run, int leaf, int index, Dot owner) {
        var text = run.at(index);
        return new Spot(run.node(text, index, owner), leaf, run, index, text);
    }

    @Nullable Spot find(PathStep step, Dot owner) {
        if (pieces == null || areMembers(pieces.firstLeaf()) != step instanceof PathStep.Member) {
            return null;
        }
        if (step instanceof PathStep.Element element) {
            var leaf = leafOf(element.key(), Bytes.EMPTY);
            var spot = findElement(LeafTree.leaf(pieces, leaf), leaf, element.key(), owner);
            return spot != null && spot.node.step.equals(step) ? spot : null;
        }
        var name = ((PathStep.Member) step).name();
        return search(name, (piece, leaf) -> findMember(piece, leaf, name, owner));
    }

    private static @Nullable Spot findElement(Siblings piece, int leaf, OrderKey key, Dot owner) {
        if (!(piece instanceof TextRun run)) {
            return new Spot((JsonNode) piece, leaf, null, 0, null);
        }
        var slice = run.slice();
        var index = slice.countBefore(key, Bytes.EMPTY);
        return index < run.count() && Note.of(slice.notes(), index).key().equals(key)
                ? spot(slice, leaf, index, owner)
                : null;
    }

    private static @Nullable Spot findMember(Siblings piece, int leaf, Bytes name, Dot owner) {
        if (!(piece instanceof TextRun run)) {
            var isIt = piece.firstName().compareTo(name) == 0;
            return isIt ? new Spot((JsonNode) piece, leaf, null, 0, null) : null;
        }
        var text = run.text();
        var index = 0;
        for (var each = new TextCursor(text, 0, text.length(), true); each.next(); index++) {
            if (Texts.isNamed(text, each.start(), name)) {
                var slice = run.slice();
                return new Spot(slice.node(each, index, owner), leaf, slice, index, each);
            }
        }
        return null;
    }

    /// The index of the leaf to which a child belongs.
    int leafOf(OrderKey key, Bytes name) {
        return pieces == null ? 0 : LeafTree.last(pieces, leaf -> compare(leaf, key, name) <= 0);
    }

    /// Compares the first child of a piece with another child.
    static int compare(Siblings piece, OrderKey key, Bytes name) {
        var order = piece.firstKey().compareTo(key);
        return order != 0 ? order : piece.firstName().compareTo(name);
    }

    // --- changing

    /// Replaces a child by one with the same step, or removes it.
    Children with(Spot spot, @Nullable JsonNode node) {
        var old = spot.node;
        var stays = node != null && node.firstKey().equals(old.firstKey());
        var packer = begin(spot.leaf);
        if (spot.run != null && spot.text != null) {
            packer.add(spot.run.part(0, spot.index, spot.run.from(), spot.text.start() - 1));
        }
        if (node != null && stays) {
            packer.add(node);
        }
        if (spot.run != null && spot.text != null) {
            var run = spot.run;
            packer.add(run.part(spot.index + 1, run.count(), spot.text.end() + 1, run.to()));
        }
        var names =
                stays || index == null
                        ? index
                        : index.with(old.firstName(), old.firstKey().offset, false);
        var changed = end(packer, spot.leaf, spot.leaf + 1, names);
        return node == null || stays ? changed : changed.with(node);
    }

    /// Adds a child whose step is new here.
    Children with(JsonNode node) {
        var key = node.firstKey();
        var name = node.firstName();
        var names = index == null ? null : index.with(name, key.offset, true);
        var leaf = leafOf(key, name);
        var piece = pieces == null ? null : LeafTree.leaf(pieces, leaf);
        if (pieces != null && piece instanceof TextRun run) {
            var slice = run.slice();
            var at = slice.countBefore(key, name);
            if (at == run.count() && leaf == pieces.leaves() - 1) {
                return append(run, leaf, node, names);
            }
            var start = at == run.count() ? slice.to() + 1 : slice.at(at).start();
            var packer = begin(leaf);
            packer.add(slice.part(0, at, 0, start - 1));
            packer.add(node);
            packer.add(slice.part(at, run.count(), start, slice.to()));
            return end(packer, leaf, leaf + 1, names);
        }
        var at = piece != null && compare(piece, key, name) < 0 ? leaf + 1 : leaf;
        var packer = begin(at);
        packer.add(node);
        return end(packer, at, at, names);
    }

    /// The last run stays apart until it has some notes, so that most appends encode only a few.
    private Children append(TextRun last, int leaf, JsonNode node, @Nullable NameIndex names) {
        var isShort = last.noteBytes() <= SHORT_NOTES;
        var packer = isShort ? new Packer() : begin(leaf);
        packer.add(last);
        if (!isShort) {
            packer.flush();
        }
        packer.add(node);
        return isShort
                ? indexed(
                        LeafTree.replace(pieces, leaf, leaf + 1, LeafTree.of(packer.pieces())),
                        names)
                : end(packer, leaf, leaf + 1, names);
    }

    /// Replaces the leaves that pass a test. A branch that fails it is not entered.
    ///
    /// @param rule adds the rest of a leaf to a packer, and tells whether that differs from the
    ///   leaf
    Children rewrite(Predicate<Siblings> passes, Dot owner, BiPredicate<Siblings, Packer> rule) {
        if (pieces == null) {
            return this;
        }
        var meant = LeafTree.indexes(pieces, passes);
        if (meant.size() > pieces.leaves() / 4) {
            var packer = new Packer();
            var isChanged = false;
            var next = 0;
            for (var at = 0; at < pieces.leaves(); at++) {
                var leaf = LeafTree.leaf(pieces, at);
                if (next < meant.size() && meant.get(next) == at) {
                    isChanged |= rule.test(leaf, packer);
                    next++;
                } else {
                    packer.add(leaf);
                }
            }
            return isChanged ? of(packer.pieces()) : this;
        }
        // From the end, because the rest of some leaves may join their neighbours.
        var changed = this;
        for (var last = meant.size() - 1; last >= 0; ) {
            var first = last;
            while (first > 0 && meant.get(first - 1) == meant.get(first) - 1) {
                first--;
            }
            changed = changed.rewrite(meant.get(first), meant.get(last) + 1, owner, rule);
            last = first - 1;
        }
        return changed;
    }

    private Children rewrite(int from, int to, Dot owner, BiPredicate<Siblings, Packer> rule) {
        var old = new ArrayList<Siblings>();
        var rest = new Packer();
        var isChanged = false;
        for (var at = from; at < to; at++) {
            old.add(LeafTree.leaf(Objects.requireNonNull(pieces), at));
            isChanged |= rule.test(old.getLast(), rest);
        }
        if (!isChanged) {
            return this;
        }
        var packer = begin(from);
        rest.pieces().forEach(packer::add);
        var names = index == null ? null : named(index, old, owner, false);
        return end(
                packer, from, to, names == null ? null : named(names, rest.pieces(), owner, true));
    }

    private static NameIndex named(
            NameIndex index, List<Siblings> leaves, Dot owner, boolean areMembers) {
        var names = index;
        for (var leaf : leaves) {
            for (var member : nodes(leaf, owner)) {
                names = names.with(member.firstName(), member.firstKey().offset, areMembers);
            }
        }
        return names;
    }

    /// Begins to replace the leaves from an index on. The leaf before them may join the new ones.
    Packer begin(int from) {
        var packer = new Packer();
        if (pieces != null && from > 0) {
            packer.add(LeafTree.leaf(pieces, from - 1));
        }
        return packer;
    }

    /// Replaces the leaves from index `from` up to `to` by those of a packer from [#begin].
    ///
    /// @param names the index of the result; null to make it anew
    Children end(Packer packer, int from, int to, @Nullable NameIndex names) {
        if (pieces == null) {
            return of(packer.pieces());
        }
        var start = Math.max(0, from - 1);
        var stop = Math.min(pieces.leaves(), to + 1);
        if (stop > to) {
            packer.add(LeafTree.leaf(pieces, to));
        }
        var leaves = packer.pieces();
        if (stop > to && !leaves.isEmpty() && leaves.getLast() == LeafTree.leaf(pieces, to)) {
            leaves.removeLast();
            stop--;
        }
        if (start < from
                && !leaves.isEmpty()
                && leaves.getFirst() == LeafTree.leaf(pieces, start)) {
            leaves.removeFirst();
            start++;
        }
        return indexed(LeafTree.replace(pieces, start, stop, LeafTree.of(leaves)), names);
    }

    @Override
    public long weight() {
        return pieces == null
                ? 0
                : Weighed.object(8) + pieces.weight() + (index == null ? 0 : index.weight());
    }
}
