package io.minidote.crdt.json;

import io.minidote.clock.Dot;
import io.minidote.crdt.json.JsonEffect.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Chooses the changes of a forgotten replica that may be repeated. A repeated change has seen the
/// whole document, so it must not replace a value that the original had not seen.
///
/// @param saw accepts the dots that the original had seen
/// @param time of the original, packed
record Reissue(JsonNode root, Predicate<Dot> saw, long time) {

    /// The node that shows a value at a path; null if there is none.
    static @Nullable JsonNode shownAt(JsonNode root, List<PathStep> path) {
        var node = root.shown == null ? null : root;
        for (var step : path) {
            var spot = node == null ? null : node.find(step);
            node = spot == null ? null : spot.node();
        }
        return node;
    }

    /// @throws Preparation.Refusal if one of them must not be repeated
    List<Change> changes(JsonEffect effect) {
        var repeated = new ArrayList<Change>();
        var state = root;
        for (var change : effect.changes()) {
            if (JsonEffect.removes(change)) {
                throw new Preparation.Refusal("it takes something away");
            }
            if (isNeeded(state, change)) {
                repeated.add(change);
                state = new Application(Content.TOP, time, Seen.ALL).apply(state, change);
            }
        }
        return repeated;
    }

    private boolean isNeeded(JsonNode state, Change change) {
        var path = change.path();
        var node = shownAt(state, path);
        if (node == null) {
            var parent = path.isEmpty() ? null : shownAt(state, path.subList(0, path.size() - 1));
            var isNewMember =
                    parent != null
                            && parent.value().isObject()
                            && path.getLast() instanceof PathStep.Member;
            if (change instanceof JsonEffect.Assign && (path.isEmpty() || isNewMember)) {
                return true;
            }
            throw new Preparation.Refusal("its place in the document does not exist here");
        }
        if (change instanceof JsonEffect.Assign assign) {
            if (assign.isWeak()) {
                return false;
            }
            if (!mayReplace(node)) {
                throw new Preparation.Refusal("a newer value stands here");
            }
        }
        return true;
    }

    /// Whether each entry there was seen, or belongs to an assignment that would have lost.
    private boolean mayReplace(JsonNode node) {
        Predicate<Dot> isOlder =
                dot ->
                        saw.test(dot)
                                || node.values.stream()
                                        .anyMatch(value -> value.dot().equals(dot) && loses(value));
        return new Removal(new Seen(isOlder, _ -> true)).values(node, false, null).isEmpty();
    }

    private boolean loses(Assigned value) {
        return value.strength() != Assigned.Strength.DIRECT
                || value.time() != Assigned.NO_TIME && value.time() < time;
    }
}
