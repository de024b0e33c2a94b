package io.minidote.crdt.json;

import io.minidote.clock.Dot;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Merges two states. An entry that only one side has stays unless the other side has seen it.
record Merging(Seen mine, Seen theirs) {

    JsonNode merge(JsonNode here, JsonNode there, @Nullable Dot owner) {
        if (here.isEmpty() || there.isEmpty()) {
            return here.isEmpty()
                    ? new Removal(mine).all(there, owner)
                    : new Removal(theirs).all(here, owner);
        }
        var left = here.attached();
        var right = there.attached();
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
                                left.edits.merge(mine, right.edits, theirs),
                                owner);
        var others = new TreeMap<PathStep, JsonNode>();
        right.allChildren().forEach(child -> others.put(child.step, child));
        var children = new ArrayList<JsonNode>();
        for (var child : left.allChildren()) {
            var other = others.remove(child.step);
            children.add(
                    merge(
                            child,
                            other == null ? JsonNode.empty(child.step) : other,
                            merged.ownerOf(child.step)));
        }
        others.forEach((step, other) ->
                children.add(merge(JsonNode.empty(step), other, merged.ownerOf(step))));
        return children.isEmpty() ? merged : merged.withChildren(children);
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
