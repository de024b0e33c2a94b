package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Operations on the children that show nothing: a tree of nodes and [HiddenRun]s, ordered by step.
/// Null stands for no children.
final class HiddenChildren {

    /// A heavier node is not tried in a run.
    private static final long LIGHT = 4 * Siblings.SMALL;

    private HiddenChildren() {}

    /// @param leaves in their order
    static @Nullable Siblings of(Iterator<? extends Siblings> leaves) {
        var packer = new Packer();
        leaves.forEachRemaining(leaf -> packer.add(packable(leaf)));
        return of(packer);
    }

    /// Hides [parked][JsonNode#parked] children beside others.
    static @Nullable Siblings of(Children parked, @Nullable Siblings others) {
        var leaves = new ArrayList<Siblings>();
        for (var leaf : parked.leaves()) {
            if (leaf instanceof TextRun run && !run.areMembers()) {
                leaves.add(run);
            } else {
                Children.nodes(leaf, Content.TOP).forEach(child -> leaves.add(child.under(null)));
            }
        }
        leaves.sort(Comparator.comparing(HiddenChildren::firstStep));
        var all = of(leaves.iterator());
        for (var each = nodes(others); each.hasNext(); ) {
            var child = each.next();
            all = with(all, child.step, child);
        }
        return all;
    }

    static @Nullable Siblings of(Packer packer) {
        var leaves = packer.pieces();
        leaves.replaceAll(leaf -> leaf instanceof TextRun run ? HiddenRun.of(run) : leaf);
        return LeafTree.of(leaves);
    }

    /// The leaf as an array would show it, if it can be in a run; otherwise the leaf itself.
    private static Siblings packable(Siblings leaf) {
        if (leaf instanceof JsonNode node
                && node.step instanceof PathStep.Element(var key, var dot)
                && !key.isLiteral()
                && node.weight() <= LIGHT) {
            var shown = node.under(dot);
            return shown.fitsInRun() ? shown : node;
        }
        return leaf instanceof HiddenRun hidden ? hidden.run() : leaf;
    }

    /// Unpacks one run at a time.
    static Iterator<JsonNode> nodes(@Nullable Siblings hidden) {
        return Iterators.flatMap(
                LeafTree.list(hidden).iterator(),
                leaf ->
                        (leaf instanceof HiddenRun run ? run.nodes() : List.of((JsonNode) leaf))
                                .iterator());
    }

    private static PathStep firstStep(Siblings leaf) {
        return leaf instanceof JsonNode node
                ? node.step
                : new PathStep.Element(leaf.firstKey(), leaf.firstKey().dot(Content.TOP));
    }

    private static int leafOf(Siblings hidden, PathStep step) {
        return LeafTree.last(hidden, leaf -> firstStep(leaf).compareTo(step) <= 0);
    }

    static @Nullable JsonNode find(@Nullable Siblings hidden, PathStep step) {
        var leaf = hidden == null ? null : LeafTree.leaf(hidden, leafOf(hidden, step));
        if (leaf instanceof HiddenRun(var run, _)) {
            var spot = new Children(run, null).find(step, Content.TOP);
            return spot == null ? null : spot.node().under(null);
        }
        return leaf instanceof JsonNode node && node.step.equals(step) ? node : null;
    }

    /// Adds, replaces or removes the child at a step.
    static @Nullable Siblings with(
            @Nullable Siblings hidden, PathStep step, @Nullable JsonNode child) {
        var middle = child == null ? List.<Siblings>of() : List.of(packable(child));
        var packer = new Packer();
        if (hidden == null) {
            middle.forEach(packer::add);
            return of(packer);
        }
        var at = leafOf(hidden, step);
        var leaf = LeafTree.leaf(hidden, at);
        if (leaf instanceof HiddenRun(var run, _) && step instanceof PathStep.Element(var key, _)) {
            var slice = run.slice();
            var index = slice.countBefore(key, Bytes.EMPTY);
            var isThere = index < run.count() && Note.of(slice.notes(), index).key().equals(key);
            packer.add(slice.head(index));
            middle.forEach(packer::add);
            packer.add(slice.tail(isThere ? index + 1 : index));
        } else {
            var order = firstStep(leaf).compareTo(step);
            if (order < 0) {
                packer.add(leaf);
            }
            middle.forEach(packer::add);
            if (order > 0) {
                packer.add(leaf);
            }
        }
        var end = at + 1;
        if (end < hidden.leaves() && LeafTree.leaf(hidden, end) instanceof HiddenRun(var next, _)) {
            packer.add(next); // it may have room for the last children
            end++;
        }
        return LeafTree.replace(hidden, at, end, of(packer));
    }

    /// Replaces a run by the nodes that remain of it. All other leaves stay as they are.
    static @Nullable Siblings replace(Siblings hidden, HiddenRun run, List<JsonNode> rest) {
        var at = leafOf(hidden, firstStep(run));
        return LeafTree.replace(
                hidden, at, at + 1, of(rest.stream().filter(node -> !node.isEmpty()).iterator()));
    }
}
