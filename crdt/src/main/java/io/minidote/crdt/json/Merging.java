package io.minidote.crdt.json;

import io.minidote.clock.Dot;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Merges two states. An entry that only one side has stays unless the other side has seen it.
///
/// @param room receives the bytes of the children that are copied or unpacked
record Merging(Seen mine, Seen theirs, LongConsumer room) {

    /// The heap of an unpacked child, without its text.
    private static final long NODE_BYTES = 600;

    JsonNode merge(JsonNode here, JsonNode there, @Nullable Dot owner) {
        if (here.isEmpty() || there.isEmpty()) {
            return here.isEmpty()
                    ? new Removal(mine, room).all(there, owner)
                    : new Removal(theirs, room).all(here, owner);
        }
        var areWhole = haveWholeValues(here, there);
        var left = areWhole ? here.under(null) : attach(here);
        var right = areWhole ? there.under(null) : attach(there);
        var exists =
                left.step instanceof PathStep.Element(_, var dot)
                        && (left.exists
                                ? right.exists || !theirs.has(dot)
                                : right.exists && !mine.has(dot));
        var merged =
                JsonNode.empty(left.step)
                        .with(
                                exists,
                                merge(left.values, right.values),
                                here.edits.merge(mine, there.edits, theirs),
                                owner);
        return hasChildren(left) || hasChildren(right)
                ? mergeChildren(left, right, merged)
                : merged;
    }

    /// Whether concurrent assignments meet that have no updates inside them. Then each value keeps
    /// its [parts][Assigned#parts] as text.
    private static boolean haveWholeValues(JsonNode here, JsonNode there) {
        if (here.values.size() == 1 && there.values.size() == 1 && showSame(here, there)
                || !here.hasOnlyPartsBelow()
                || !there.hasOnlyPartsBelow()) {
            return false;
        }
        for (var one : here.under(null).values) {
            for (var other : there.under(null).values) {
                if (one.dot().equals(other.dot()) && !SameLayout.of(one.parts(), other.parts())) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean hasChildren(JsonNode node) {
        return !node.children.isEmpty() || node.hasHidden();
    }

    private JsonNode attach(JsonNode node) {
        for (var value : node.values) {
            if (value.parts() != null) {
                room.accept(unpackedBytes(value.parts()) + unpackedBytes(node.children));
            }
        }
        return node.attached();
    }

    private static long unpackedBytes(Children children) {
        return NODE_BYTES * children.count()
                + children.leaves().stream().mapToLong(Siblings::copyBytes).sum();
    }

    /// Passes the shown children of both sides in their order, and packs the results at once. All
    /// children as nodes could take a hundred times the memory of their text.
    private JsonNode mergeChildren(JsonNode left, JsonNode right, JsonNode parent) {
        var result = new MergedChildren(parent);
        var lefts = new ChildCursor(left);
        var rights = new ChildCursor(right);
        var keepsRuns = showSame(left, parent) && showSame(right, parent);
        while (lefts.hasNext() || rights.hasNext()) {
            var run = keepsRuns ? lefts.takeEqualRun(rights) : null;
            if (run != null) {
                result.packer.add(run);
            } else if (lefts.isNotBehind(rights)) {
                var child = lefts.next();
                var isBeside = rights.hasNext() && rights.peek().step.equals(child.step);
                result.add(child, isBeside ? rights.next() : right.child(child.step), child);
            } else {
                var child = rights.next();
                if (left.child(child.step) == null) {
                    result.add(null, child, child);
                }
            }
        }
        HiddenChildren.nodes(left.hidden)
                .forEachRemaining(child -> result.add(child, right.child(child.step), child));
        for (var each = HiddenChildren.nodes(right.hidden); each.hasNext(); ) {
            var child = each.next();
            if (left.child(child.step) == null) {
                result.add(null, child, child);
            }
        }
        return result.build();
    }

    private static boolean showSame(JsonNode one, JsonNode other) {
        return one.shown != null
                && other.shown != null
                && one.shown.dot().equals(other.shown.dot());
    }

    private final class MergedChildren {

        private final JsonNode parent;
        private final Packer packer = new Packer();
        private @Nullable Siblings hidden;

        /// The shown children that have left their place in the order.
        private Children moved = Children.NONE;

        MergedChildren(JsonNode parent) {
            this.parent = parent;
        }

        /// @param current the one of both whose turn it is
        void add(@Nullable JsonNode here, @Nullable JsonNode there, JsonNode current) {
            var step = current.step;
            var child =
                    merge(
                            here == null ? JsonNode.empty(step) : here,
                            there == null ? JsonNode.empty(step) : there,
                            parent.ownerOf(step));
            if (child.shown != null
                    && current.shown != null
                    && child.firstKey().equals(current.firstKey())) {
                room.accept(child.copyBytes() + (child.isPackable() ? 0 : NODE_BYTES));
                packer.add(child);
            } else if (child.shown != null) {
                room.accept(2 * child.copyBytes() + (child.isPackable() ? 0 : NODE_BYTES));
                moved = moved.with(child);
            } else if (!child.isEmpty()) {
                var before = hiddenWeight();
                hidden = HiddenChildren.with(hidden, step, child);
                room.accept(Math.clamp(hiddenWeight() - before, 0, NODE_BYTES + Siblings.SMALL));
            }
        }

        private long hiddenWeight() {
            return hidden == null ? 0 : hidden.weight();
        }

        JsonNode build() {
            var node = parent.with(Children.of(packer.pieces()), hidden);
            for (var each = new ChildCursor(parent.with(moved, null)); each.hasNext(); ) {
                var child = each.next();
                node = node.updateChild(child.step, (_, _) -> child);
            }
            return node;
        }
    }

    private List<Assigned> merge(List<Assigned> here, List<Assigned> there) {
        var others = new TreeMap<Dot, Assigned>();
        there.forEach(value -> others.put(value.dot(), value));
        var merged = new TreeMap<Dot, Assigned>();
        for (var value : here) {
            var other = others.remove(value.dot());
            if (other != null || !theirs.has(value.dot())) {
                merged.put(value.dot(), other != null && other.supersedes(value) ? other : value);
            }
        }
        others.keySet().removeIf(mine::has);
        merged.putAll(others);
        return List.copyOf(merged.values());
    }
}
