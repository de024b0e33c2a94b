package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.dots.Beaten;
import io.minidote.json.JsonPlace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the assignments that concurrent ones hide: at the same path, or by a value above that has
/// no room for them. It visits only nodes with hidden entries.
final class Losses {

    private final List<Beaten> found = new ArrayList<>(0);

    List<Beaten> list() {
        return found;
    }

    /// Searches along a path, and everything below its end.
    ///
    /// @param since the time of the nearest value above that has one
    void search(JsonNode node, JsonPlace place, long since, List<PathStep> path) {
        if (node.shown == null || !node.isContested()) {
            return;
        }
        var time = node.shown.time() == Assigned.NO_TIME ? since : node.shown.time();
        if (path.isEmpty()) {
            addRivals(node, place, time);
            searchChildren(node.children.pieces(), 0, place, time);
            node.hiddenNodes().forEach(child -> addDisplaced(node, child, place, time));
            return;
        }
        var spot = node.find(path.getFirst());
        if (spot != null) {
            var inner = place(place, spot.node(), node.children.indexOf(spot));
            search(spot.node(), inner, time, path.subList(1, path.size()));
        } else if (node.hidden != null) {
            var step = path.getFirst();
            var at =
                    LeafTree.last(node.hidden, leaf -> ((JsonNode) leaf).step.compareTo(step) <= 0);
            addDisplaced(node, (JsonNode) LeafTree.leaf(node.hidden, at), place, time);
        }
    }

    private void searchChildren(@Nullable Siblings piece, int index, JsonPlace place, long since) {
        if (piece instanceof Siblings.Branch branch && branch.isContested()) {
            searchChildren(branch.left(), index, place, since);
            searchChildren(branch.right(), index + branch.left().count(), place, since);
        } else if (piece instanceof JsonNode child) {
            search(child, place(place, child, index), since, List.of());
        }
    }

    private static JsonPlace place(JsonPlace parent, JsonNode child, long index) {
        return child.step instanceof PathStep.Member member
                ? parent.member(member.unescaped())
                : parent.element((int) index);
    }

    private void addRivals(JsonNode node, JsonPlace place, long since) {
        for (var value : node.values) {
            if (value != node.shown && value.time() != Assigned.NO_TIME) {
                var text = textWith(node, value);
                if (text.compareTo(new NodeValue(node).text()) != 0) {
                    add(place, value, text, node.value(), since);
                }
            }
        }
    }

    /// Adds the assignments at and below a child for which the parent's value has no room.
    private void addDisplaced(JsonNode parent, JsonNode child, JsonPlace place, long since) {
        if (parent.ownerOf(child.step) == null) {
            addHidden(child, place, parent.value(), since);
        }
    }

    private void addHidden(JsonNode node, JsonPlace above, Assigned by, long since) {
        var index = node.step instanceof PathStep.Element element ? element.key().offset : 0;
        var place = place(above, node, index);
        for (var value : node.values) {
            if (value.time() != Assigned.NO_TIME) {
                add(place, value, textWith(node, value), by, since);
            }
        }
        node.hiddenNodes().forEach(child -> addHidden(child, place, by, since));
    }

    /// The text that a node would show if it had only this value.
    private static Bytes textWith(JsonNode node, Assigned value) {
        return new NodeValue(node.with(true, List.of(value), node.edits, Content.TOP)).text();
    }

    private void add(JsonPlace place, Assigned lost, Bytes text, Assigned by, long since) {
        found.add(
                new Beaten(
                        place.isRoot() ? Bytes.EMPTY : Bytes.of(place.toString()),
                        lost.dot(),
                        new HybridTime(lost.time()),
                        text,
                        by.dot(),
                        new HybridTime(since)));
    }
}
