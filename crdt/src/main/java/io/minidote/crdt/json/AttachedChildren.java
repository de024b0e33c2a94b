package io.minidote.crdt.json;

import io.minidote.base.Iterators;
import io.minidote.clock.Dot;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.IntStream;

/// The children of a node, each with the [parts][Assigned#parts] that hidden values have at its
/// step. Only a few are unpacked at a time.
record AttachedChildren(JsonNode node) {

    /// The next child of a source that is ordered by step.
    ///
    /// @param isPart whether the source has parts, which show their values
    private record Head(JsonNode child, boolean isPart, Iterator<JsonNode> rest) {}

    /// The shown children, in their order.
    Iterator<Siblings> shown() {
        var leaves = node.children.leaves().iterator();
        // The elements of different assignments have different steps.
        var sharesSteps =
                !node.children.isEmpty()
                        && node.value().isObject()
                        && node.values.stream().anyMatch(value -> value.parts() != null);
        return sharesSteps ? Iterators.flatMap(leaves, this::attach) : leaves;
    }

    private Iterator<Siblings> attach(Siblings leaf) {
        var packer = new Packer();
        var isChanged = false;
        for (var child : Children.nodes(leaf, node.value().dot())) {
            var whole = child;
            for (var value : node.values) {
                var spot =
                        value.parts() == null ? null : value.parts().find(child.step, value.dot());
                whole = spot == null ? whole : whole.plus(spot.node(), node.ownerOf(child.step));
            }
            isChanged |= whole != child;
            packer.add(whole);
        }
        return (isChanged ? packer.pieces() : List.of(leaf)).iterator();
    }

    /// The hidden children, ordered by step.
    Iterator<JsonNode> hidden() {
        var heads =
                new PriorityQueue<>(
                        Comparator.comparing((Head head) -> head.child.step)
                                .thenComparing(Head::isPart));
        advance(HiddenChildren.nodes(node.hidden), false, heads);
        for (var value : node.values) {
            var leaves = value.parts() == null ? List.<Siblings>of() : value.parts().leaves();
            if (value.isArray()) {
                advance(
                        Iterators.flatMap(
                                leaves.iterator(),
                                leaf -> Children.nodes(leaf, value.dot()).iterator()),
                        true,
                        heads);
            } else {
                leaves.forEach(leaf -> advance(membersNotShown(leaf, value.dot()), true, heads));
            }
        }
        return Iterators.until(() -> heads.isEmpty() ? null : next(heads));
    }

    private JsonNode next(PriorityQueue<Head> heads) {
        var step = heads.element().child.step;
        var child = JsonNode.empty(step);
        while (!heads.isEmpty() && heads.element().child.step.equals(step)) {
            var head = heads.remove();
            child = head.isPart ? child.plus(head.child, node.ownerOf(step)) : head.child;
            advance(head.rest, head.isPart, heads);
        }
        return child;
    }

    private static void advance(
            Iterator<JsonNode> source, boolean isPart, PriorityQueue<Head> heads) {
        if (source.hasNext()) {
            heads.add(new Head(source.next(), isPart, source));
        }
    }

    /// Ordered by name. The result keeps only their indexes.
    private Iterator<JsonNode> membersNotShown(Siblings leaf, Dot owner) {
        var members = Children.nodes(leaf, owner);
        var indexes =
                IntStream.range(0, members.size())
                        .filter(index -> node.find(members.get(index).step) == null)
                        .boxed()
                        .sorted(Comparator.comparing(index -> members.get(index).step))
                        .mapToInt(Integer::intValue)
                        .toArray();
        var packed = new Children(leaf, null);
        return Iterators.map(
                Arrays.stream(indexes).iterator(), index -> packed.at(index, owner).node());
    }
}
