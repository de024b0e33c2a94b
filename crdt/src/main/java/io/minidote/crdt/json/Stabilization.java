package io.minidote.crdt.json;

import io.minidote.base.FewElements;
import io.minidote.base.Quota;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Drops the metadata of stable events. It visits only the nodes that wait for one.
///
/// A stable hidden entry is dropped: an effect that could reveal it has seen it, and drops it.
/// Stable leading edits are folded into a stable value. A stable value without a rival loses its
/// time. The root keeps its time, so the assignment of a whole document leaves nothing to do.
///
/// Beside an object of a patch, the winner may depend on hidden values. These are _pinned_, without
/// their parts, until the winner is stable. Then no rival can arrive any more, and it becomes a
/// direct value.
final class Stabilization {

    private Stabilization() {}

    /// The first dot of each replica whose stability makes [#apply] change a node.
    static DotSet awaited(JsonNode node) {
        var pieces = node.children.pieces();
        var awaited = pieces == null ? DotSet.EMPTY : pieces.awaited();
        if (node.hidden != null) {
            awaited = Seen.firsts(awaited, node.hidden.awaited());
        }
        awaited = Seen.firsts(awaited, node.parked.firsts());
        var shown = node.shown;
        var isPinned = isPinned(shown, node.values);
        for (var i = 0; i < node.values.size(); i++) {
            var value = node.values.get(i);
            if (isPinned
                    ? value == shown || value.isPart() || value.parts() != null
                    : value != shown || mayLoseTime(node.step, value, node.values)) {
                awaited = Seen.firsts(awaited, value.dot());
            }
        }
        if (shown == null && node.exists && node.step instanceof PathStep.Element element) {
            awaited = Seen.firsts(awaited, element.dot());
        }
        return Seen.firsts(
                awaited,
                shown == null || shown.isContainer()
                        ? node.edits.tally().firsts()
                        : node.edits.awaited(shown.dot()));
    }

    private static boolean isPinned(@Nullable Assigned shown, List<Assigned> values) {
        return shown != null
                && (shown.isPatch()
                        || shown.strength() == Assigned.Strength.WEAK
                                && FewElements.anyMatch(values, Assigned::isPatch));
    }

    private static boolean mayLoseTime(PathStep step, Assigned shown, List<Assigned> values) {
        if (shown.time() == Assigned.NO_TIME || step instanceof PathStep.Root) {
            return false;
        }
        for (var value : values) {
            if (value != shown && !value.isPart()) {
                return false;
            }
        }
        return true;
    }

    /// The entries at a path stay until those below it are done.
    static JsonNode apply(JsonNode node, @Nullable Dot owner, VectorClock stable, Quota quota) {
        if (!node.awaited().anyMatch(stable::contains)) {
            return node;
        }
        if (node.parked.firsts().anyMatch(stable::contains)) {
            return apply(node.unparked(), owner, stable, quota);
        }
        var due = due(node.children.pieces(), stable);
        due.addAll(due(node.hidden, stable));
        if (node.hidden != null) {
            due.sort(Comparator.comparing(JsonNode.class::isInstance)); // the runs come first
        }
        var changed = node;
        var done = 0;
        for (var child : due) {
            if (!quota.allowsMore(done++)) {
                return changed;
            }
            quota.spend(1);
            changed =
                    child instanceof HiddenRun run
                            ? changed.updateRun(
                                    run,
                                    stable::contains,
                                    each -> apply(each, null, stable, Quota.unlimited()))
                            : changed.updateChild(
                                    ((JsonNode) child).step,
                                    (same, above) -> apply(same, above, stable, quota));
        }
        return quota.isSpent()
                        && (isDue(changed.children.pieces(), stable)
                                || isDue(changed.hidden, stable))
                ? changed
                : applyAtPath(changed, owner, stable);
    }

    private static boolean isDue(@Nullable Siblings pieces, VectorClock stable) {
        return pieces != null && pieces.awaited().anyMatch(stable::contains);
    }

    private static List<Siblings> due(@Nullable Siblings pieces, VectorClock stable) {
        return LeafTree.list(pieces, piece -> isDue(piece, stable));
    }

    private static JsonNode applyAtPath(JsonNode node, @Nullable Dot owner, VectorClock stable) {
        var shown = node.shown;
        var values = new ArrayList<>(node.values);
        var isPinned = isPinned(shown, values);
        if (isPinned && stable.contains(node.value().dot())) {
            values.replaceAll(value -> value == shown ? value.asDirect() : value);
            return applyAtPath(
                    node.with(node.exists, List.copyOf(values), node.edits, owner), owner, stable);
        }
        values.removeIf(value ->
                value != shown && stable.contains(value.dot()) && (!isPinned || value.isPart()));
        values.replaceAll(value -> stable.contains(value.dot()) ? value.withParts(null) : value);
        JsonEdits edits;
        var kept = shown;
        if (shown == null || shown.isContainer()) {
            edits = node.edits.without(Seen.in(stable));
        } else {
            var folded = node.edits.fold(shown, stable);
            kept = folded.value();
            edits = folded.rest();
        }
        if (shown != null && kept != null) {
            var losesTime = stable.contains(shown.dot()) && mayLoseTime(node.step, shown, values);
            values.set(values.indexOf(shown), losesTime ? kept.withoutTime() : kept);
        }
        var exists =
                node.exists
                        && node.step instanceof PathStep.Element element
                        && (shown != null || !stable.contains(element.dot()));
        return node.with(exists, List.copyOf(values), edits, owner);
    }
}
