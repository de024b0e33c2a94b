package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.base.FewElements;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Drops the entries that an effect has seen. It leaves no tombstone, and reads no text of a run
/// that it drops or keeps as a whole.
///
/// @param room receives the bytes of the runs that are copied
record Removal(Seen seen, LongConsumer room) {

    Removal(Seen seen) {
        this(seen, _ -> {});
    }

    /// The elements of an array from one key to another, both included.
    ///
    /// @param array the dot of the assignment whose literal elements are meant
    private record Range(OrderKey first, OrderKey last, Dot array) {
        boolean has(OrderKey key) {
            return first.compareTo(key) <= 0 && key.compareTo(last) <= 0;
        }

        boolean meets(HiddenRun run) {
            return run.firstKey().compareTo(last) <= 0 && first.compareTo(run.lastKey()) <= 0;
        }

        boolean has(PathStep step) {
            return step instanceof PathStep.Element(var key, var dot)
                    && has(key)
                    && (!key.isLiteral() || dot.equals(array));
        }
    }

    /// Drops them at and below the path.
    JsonNode all(JsonNode node, @Nullable Dot owner) {
        var isGone = node.step instanceof PathStep.Element element && seen.has(element.dot());
        return values(node, node.exists && !isGone, owner);
    }

    /// The same, but leaves the existence of an element to the caller.
    JsonNode values(JsonNode node, boolean exists, @Nullable Dot owner) {
        var rest = children(node, null);
        var values = FewElements.without(rest.values, value -> seen.has(value.dot()));
        return rest.with(exists, values, rest.edits.without(seen), owner);
    }

    /// Drops them only below the path.
    JsonNode below(JsonNode node, @Nullable Dot owner) {
        var values =
                node.values.stream()
                        .map(value -> seen.has(value.dot()) ? value.withParts(null) : value)
                        .toList();
        return children(node, null).with(node.exists, values, node.edits, owner);
    }

    /// Drops them at and below some elements.
    JsonNode range(JsonNode node, OrderKey first, OrderKey last, Dot array) {
        var range = new Range(first, last, array);
        var rest = node;
        for (var i = 0; i < node.values.size(); i++) {
            var value = node.values.get(i);
            if (value.parts() != null && value.dot().equals(array)) {
                var alone =
                        JsonNode.empty(node.step).with(true, List.of(value), JsonEdits.NONE, array);
                rest = rest.withValue(i, value.withParts(children(alone, range).children));
            }
        }
        return children(rest, range);
    }

    private JsonNode hidden(JsonNode node, @Nullable Range range) {
        var rest = node;
        var leaves = LeafTree.list(node.hidden, piece -> mayDrop(piece.summary().firsts()));
        for (var leaf : leaves) {
            if (leaf instanceof HiddenRun run
                    && (range == null || range.meets(run))
                    && !run.run().notes().allDots(seen.has().negate())) {
                var isInside =
                        range == null || range.has(run.firstKey()) && range.has(run.lastKey());
                rest =
                        rest.updateRun(
                                run,
                                dot -> isInside && seen.has(dot),
                                child ->
                                        range == null || range.has(child.step)
                                                ? all(child, null)
                                                : child);
            }
        }
        for (var leaf : leaves) {
            if (leaf instanceof JsonNode child && (range == null || range.has(child.step))) {
                rest = rest.updateChild(child.step, this::all);
            }
        }
        return rest;
    }

    /// @param range null for all children
    private JsonNode children(JsonNode node, @Nullable Range range) {
        var all = mayDrop(node.parked.firsts()) ? node.unparked() : node;
        var parent = all.hidden == null ? all : hidden(all, range);
        if (parent.children.isEmpty() || range != null && !parent.value().isArray()) {
            return parent;
        }
        var moved = new ArrayList<JsonNode>();
        var left = range == null ? sift(parent, moved) : sift(parent, range, moved);
        var rest =
                left.pieces() == parent.children.pieces()
                        ? parent
                        : parent.with(left, parent.hidden);
        for (var child : moved) {
            rest = rest.updateChild(child.step, (_, _) -> child);
        }
        return rest;
    }

    /// @param firsts see [Summary]
    private boolean mayDrop(DotSet firsts) {
        return firsts.anyMatch(seen.mayFollow());
    }

    /// The shown children that keep their place. It passes over those of concurrent updates.
    private Children sift(JsonNode parent, List<JsonNode> moved) {
        var owner = parent.value().dot();
        var dropsParts = seen.has(owner);
        return parent.children.rewrite(
                piece -> {
                    var summary = piece.summary();
                    return dropsParts && summary.bound() > 0 || mayDrop(summary.firsts());
                },
                owner,
                (leaf, packer) -> sift(parent, leaf, null, true, packer, moved));
    }

    private Children sift(JsonNode array, Range range, List<JsonNode> moved) {
        var children = array.children;
        var pieces = Objects.requireNonNull(children.pieces());
        var from = children.leafOf(range.first, Bytes.EMPTY);
        var to = children.leafOf(range.last, Bytes.EMPTY) + 1;
        var packer = children.begin(from);
        var isChanged = false;
        for (var at = from; at < to; at++) {
            var isInside = at > from && at < to - 1;
            isChanged |= sift(array, LeafTree.leaf(pieces, at), range, isInside, packer, moved);
        }
        return isChanged ? children.end(packer, from, to, null) : children;
    }

    /// Adds the rest of a leaf to a packer, and the children that leave their place to a list.
    ///
    /// @return whether it has dropped anything
    private boolean sift(
            JsonNode parent,
            Siblings leaf,
            @Nullable Range range,
            boolean isInside,
            Packer packer,
            List<JsonNode> moved) {
        var owner = parent.value().dot();
        if (leaf instanceof TextRun run) {
            var isMeant = isInside && (range == null || range.array.equals(owner));
            if (isMeant && seen.has(owner) && run.notes().allDots(seen.has())) {
                return true;
            }
            if ((!seen.has(owner) || run.isInserted())
                    && run.notes().allDots(seen.has().negate())) {
                packer.add(run);
                return false;
            }
        }
        room.accept(leaf.copyBytes());
        var isChanged = false;
        for (var child : Children.nodes(leaf, owner)) {
            var isMeant = range == null || range.has(child.step);
            var rest = isMeant ? all(child, parent.ownerOf(child.step)) : child;
            isChanged |= rest != child;
            if (rest.shown != null && rest.firstKey().equals(child.firstKey())) {
                packer.add(rest);
            } else if (!rest.isEmpty()) {
                moved.add(rest);
            }
        }
        return isChanged;
    }
}
