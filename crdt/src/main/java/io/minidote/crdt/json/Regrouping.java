package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sorts the children of a node when another value wins. The value that was shown gets its own
/// parts, and the winner's parts are shown with all other children.
///
/// If most children are [free][Summary], they stay together, shown or [parked][JsonNode#parked]. So
/// the time depends on the parts of both values, and not on the updates inside them.
final class Regrouping {

    /// Sorting in so many inserted elements takes as long as adding one part to them.
    private static final int ELEMENTS_PER_PART = 16;

    private final Packer ownParts = new Packer();

    /// The inserted elements that fit in runs. They are either all shown or all hidden.
    private final Packer inserted = new Packer();

    private final List<JsonNode> others = new ArrayList<>();

    private Regrouping() {}

    static JsonNode apply(
            JsonNode node,
            boolean exists,
            List<Assigned> values,
            @Nullable Assigned winner,
            JsonEdits edits) {
        var rest =
                node.parked.suit(winner) && isFew(node.parked.count(), winner)
                        ? node.unparked()
                        : node;
        var parked = rest.parked;
        var stays = rest.children.suit(winner);
        var count = rest.children.countFree();
        var free = Children.NONE;
        if (count > 0
                && (stays ? !isFew(count, winner) : parked.isEmpty() || parked.suit(winner))) {
            var owner = rest.value().dot();
            var bound = new Packer();
            LeafTree.list(rest.children.pieces(), Regrouping::hasBound)
                    .forEach(leaf -> select(leaf, owner, true, bound));
            free =
                    rest.children.rewrite(
                            Regrouping::hasBound,
                            owner,
                            (leaf, packer) -> {
                                select(leaf, owner, false, packer);
                                return true;
                            });
            rest = rest.with(Children.of(bound.pieces()), rest.hidden);
        }
        var sorted = sort(rest, exists, values, winner, edits);
        if (parked.suit(winner)) {
            return join(sorted, parked, free);
        }
        return stays
                ? join(sorted, free, parked)
                : join(sorted, Children.NONE, parked.isEmpty() ? free : parked);
    }

    /// Whether so many free children are better added to the parts of a container than these to
    /// them.
    private static boolean isFew(int free, @Nullable Assigned container) {
        var parts = container == null ? null : container.parts();
        return container != null
                && parts != null
                && free <= (long) parts.count() * (container.isArray() ? ELEMENTS_PER_PART : 1);
    }

    private static boolean hasBound(Siblings piece) {
        return piece.summary().bound() > 0;
    }

    /// Adds the bound children of a leaf that has some, or the free ones.
    private static void select(Siblings leaf, Dot owner, boolean isBound, Packer packer) {
        if (leaf.summary().bound() < leaf.count()) {
            Children.nodes(leaf, owner).stream()
                    .filter(child -> child.isBound() == isBound)
                    .forEach(packer::add);
        } else if (isBound) {
            packer.add(leaf);
        }
    }

    /// Gives a node the free children that were left out of the sorting.
    private static JsonNode join(JsonNode node, Children shown, Children parked) {
        if (shown.isEmpty() && parked.isEmpty()) {
            return node; // nearly always
        }
        var result =
                new JsonNode(
                        node.step,
                        node.exists,
                        node.values,
                        node.shown,
                        node.edits,
                        shown.isEmpty() ? node.children : shown,
                        node.hidden,
                        parked);
        for (var each = new ChildCursor(node); !shown.isEmpty() && each.hasNext(); ) {
            var child = each.next();
            result =
                    result.updateChild(
                            child.step,
                            (old, owner) -> old.isEmpty() ? child : old.plus(child, owner));
        }
        return result;
    }

    /// Sorts all children but the parked ones.
    private static JsonNode sort(
            JsonNode node,
            boolean exists,
            List<Assigned> values,
            @Nullable Assigned winner,
            JsonEdits edits) {
        var groups = new Regrouping();
        var changed = groups.collect(node, values);
        var parts = winner == null || winner.parts() == null ? Children.NONE : winner.parts();
        var bare = winner == null ? null : winner.withParts(null);
        changed.replaceAll(value -> value == winner ? bare : value);
        var isArray = winner != null && winner.isArray();
        var result =
                new JsonNode(
                        node.step,
                        exists,
                        List.copyOf(changed),
                        bare,
                        edits,
                        isArray ? interleave(parts, groups.inserted.pieces()) : parts,
                        isArray ? null : HiddenChildren.of(groups.inserted),
                        Children.NONE);
        for (var child : groups.others) {
            result =
                    result.updateChild(
                            child.step,
                            (part, owner) ->
                                    part.isEmpty() ? child.under(owner) : child.plus(part, owner));
        }
        return result;
    }

    /// @return the values, of which the one that was shown has its parts
    private List<Assigned> collect(JsonNode node, List<Assigned> values) {
        for (var leaf : LeafTree.list(node.hidden)) {
            if (leaf instanceof HiddenRun(var run, _)) {
                inserted.add(run);
            } else {
                others.add((JsonNode) leaf);
            }
        }
        var changed = new ArrayList<>(values);
        if (node.children.isEmpty()) {
            return changed;
        }
        var shown = node.value();
        var at = changed.indexOf(shown);
        var parts = node.children;
        if (at < 0 || !JsonNode.hasOnlyParts(parts)) {
            parts.leaves().forEach(leaf -> collect(leaf, shown.dot(), at >= 0));
            parts = Children.of(ownParts.pieces());
        }
        if (at >= 0) {
            changed.set(at, shown.withParts(parts));
        }
        return changed;
    }

    /// @param remains whether the value that was shown remains
    private void collect(Siblings leaf, Dot owner, boolean remains) {
        if (leaf instanceof TextRun run) {
            if (remains && run.hasOnlyParts()) {
                ownParts.add(run);
            } else if (run.isInserted()) {
                inserted.add(run);
            } else {
                Children.nodes(run, owner).forEach(child -> collect(child, owner, remains));
            }
        } else if (leaf instanceof JsonNode child) {
            if (remains && child.hasOnlyParts()) {
                ownParts.add(child);
            } else if (!child.firstKey().isLiteral() && child.fitsInRun()) {
                inserted.add(child);
            } else {
                others.add(child);
            }
        }
    }

    /// Orders the elements of both by their keys, which all differ.
    private static Children interleave(Children parts, List<Siblings> inserted) {
        if (inserted.isEmpty()) {
            return parts;
        }
        var some = new ArrayDeque<>(parts.leaves());
        var more = new ArrayDeque<>(inserted);
        var packer = new Packer();
        while (!some.isEmpty() && !more.isEmpty()) {
            var isAhead = some.element().firstKey().compareTo(more.element().firstKey()) < 0;
            var first = isAhead ? some : more;
            var limit = (isAhead ? more : some).element().firstKey();
            var leaf = first.remove();
            if (leaf instanceof TextRun run) {
                var slice = run.slice();
                var count = slice.countBefore(limit, Bytes.EMPTY);
                if (count > 0 && count < run.count()) {
                    first.addFirst(slice.tail(count).pack());
                    leaf = slice.head(count).pack();
                }
            }
            packer.add(leaf);
        }
        some.forEach(packer::add);
        more.forEach(packer::add);
        return Children.of(packer.pieces());
    }
}
