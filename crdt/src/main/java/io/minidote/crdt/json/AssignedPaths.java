package io.minidote.crdt.json;

import io.minidote.clock.Dot;
import io.minidote.crdt.json.JsonEffect.Assign;
import io.minidote.crdt.json.JsonEffect.Change;
import io.minidote.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The paths below the root that one transaction assigns, and then changes further.
///
/// Such changes would also apply to a concurrent value that wins at the path. So the transaction
/// assigns their result in their place.
public final class AssignedPaths {

    private static final class Path {
        final Map<PathStep, Path> children = new TreeMap<>();

        /// The dot of the latest assignment without a condition.
        @Nullable Dot assigned;

        /// Whether a change at or below the path follows that assignment.
        boolean isChanged;

        boolean hasResult;
    }

    private final Path root = new Path();
    private boolean hasChanged;
    private boolean shortens;

    /// Takes the next effect of the transaction.
    public void add(JsonEffect effect, Dot dot) {
        shortens |= effect.shortening() != null;
        for (var change : effect.changes()) {
            add(change, dot);
        }
    }

    private void add(Change change, Dot dot) {
        var assigns = change instanceof Assign it && it.kind() == Assign.Kind.PLAIN;
        var path = root;
        for (var step : change.path()) {
            path =
                    assigns
                            ? path.children.computeIfAbsent(step, _ -> new Path())
                            : path.children.get(step);
            if (path == null) {
                return;
            }
            path.isChanged = path.assigned != null;
            hasChanged |= path.isChanged;
        }
        if (assigns) {
            path.assigned = dot;
            path.isChanged = false;
        }
    }

    /// The effect that assigns the results; empty if none is needed.
    ///
    /// @param content the document after all effects
    public Optional<JsonEffect> results(Content content) {
        if (!hasChanged) {
            return Optional.empty(); // nearly always
        }
        var results = new ArrayList<Change>();
        addResults(root, content.node(), new ArrayList<>(), results);
        return results.isEmpty() ? Optional.empty() : Optional.of(new JsonEffect(results));
    }

    private static void addResults(
            Path path, JsonNode node, List<PathStep> steps, List<Change> results) {
        if (path.isChanged && node.value().dot().equals(path.assigned)) {
            path.hasResult = true;
            var position = steps.getLast() instanceof PathStep.Member ? node.value().position() : 0;
            var value = JsonText.of(new NodeValue(node));
            results.add(new Assign(List.copyOf(steps), value, Assign.Kind.PLAIN, position));
            return;
        }
        path.children.forEach((step, child) -> {
            var spot = node.find(step);
            if (spot != null) {
                steps.add(step);
                addResults(child, spot.node(), steps, results);
                steps.removeLast();
            }
        });
    }

    /// Whether the [#results] overwrite all changes of an effect. A [Shortening] may rename the
    /// paths between two effects, so a transaction with one keeps all.
    public boolean replaces(JsonEffect effect) {
        return !shortens && effect.changes().stream().allMatch(this::replaces);
    }

    private boolean replaces(Change change) {
        var path = root;
        for (var step : change.path()) {
            path = path.children.get(step);
            if (path == null || path.hasResult) {
                return path != null;
            }
        }
        return false;
    }
}
