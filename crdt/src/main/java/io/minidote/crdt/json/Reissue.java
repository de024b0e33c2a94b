package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Rivals;
import io.minidote.crdt.json.JsonEffect.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Chooses the changes that reissue the effect of a forgotten replica.
///
/// A reissued change has seen the whole document. Where the original had not, both are tried. The
/// change is skipped if the original leaves the value as it is, and reissued if both give the same
/// value.
///
/// A reissued element needs a key with its new dot. That key extends the original key, which no
/// element has. So all elements have the order that they would have after a healed partition.
final class Reissue {

    private static final String GONE =
            "its place in the document was removed, replaced or not repeated";

    private final Original original;
    private final Seen seen;
    private final List<Change> reissued = new ArrayList<>();

    /// The document with the changes so far.
    private JsonNode root;

    private boolean isShortenedNoted;

    Reissue(JsonNode root, Original original) {
        this.root = root;
        this.original = original;
        seen = new Seen(original::saw, _ -> true);
    }

    /// @throws Preparation.Refusal if one of them can't be reissued
    List<Change> changes(JsonEffect effect) {
        if (effect.shortening() != null && effect.shortening().adopts() != null) {
            noteShortened(); // the later effects name shortened keys
        }
        effect.changes().forEach(this::judge);
        return reissued;
    }

    private void judge(Change change) {
        var path = change.path().stream().map(this::current).toList();
        var node = shownAt(root, path);
        if (change instanceof JsonEffect.Assign(_, var value, var kind, var position)) {
            assign(new JsonEffect.Assign(path, value, kind, position), node);
        } else if (node == null) {
            if (!path.isEmpty()
                    || change instanceof JsonEffect.Edited
                    || change instanceof JsonEffect.Insert) {
                original.note(GONE);
            }
        } else {
            judge(change, path, node);
        }
    }

    private void judge(Change change, List<PathStep> path, JsonNode node) {
        switch (change) {
            case JsonEffect.Remove _ -> replace(new JsonEffect.Remove(path), node);
            case JsonEffect.Clear _ -> replace(new JsonEffect.Clear(path), node);
            case JsonEffect.Edited(_, var rank, var edit) -> {
                if (rank != node.nextRank()) {
                    original.noteOnce("it is applied after concurrent changes of the value");
                }
                add(new JsonEffect.Edited(path, node.nextRank(), edit));
            }
            case JsonEffect.RemoveRange(_, var first, var last, var array) -> {
                noteIfShortened(node, first.depth, current(first));
                noteIfShortened(node, last.depth, current(last));
                removeRange(
                        new JsonEffect.RemoveRange(
                                path,
                                current(first),
                                current(last),
                                original.past().current(array)),
                        node);
            }
            case JsonEffect.Insert(_, var gap, var values) when node.value().isArray() -> {
                var place = behind(gap.key(original.dot(), 0));
                noteIfShortened(node, gap.depth(), place.key(original.stamp().dot(), 0));
                add(new JsonEffect.Insert(path, place, values));
            }
            default -> original.note(GONE);
        }
    }

    /// A [Shortening] leaves no trace. It moves the keys below one first step, on each side of it.
    /// So the place of a key there is unsure if its neighbour is such a key, and not a reissued
    /// one.
    ///
    /// @param depth that of the original key
    private void noteIfShortened(JsonNode array, int depth, OrderKey key) {
        if (depth == 0 || !array.value().isArray()) {
            return;
        }
        var low = 0;
        var high = array.children.count();
        while (low < high) {
            var middle = (low + high) >>> 1;
            var order = keyAt(array, middle).compareTo(key);
            if (order == 0) {
                return;
            }
            low = order < 0 ? middle + 1 : low;
            high = order < 0 ? high : middle;
        }
        for (var i = Math.max(0, low - 1); i <= low && i < array.children.count(); i++) {
            var neighbour = keyAt(array, i);
            if (neighbour.depth > 0
                    && neighbour.sharedSteps(key) > 0
                    && neighbour.upTo(1).side == key.upTo(1).side
                    && !original.self().equals(neighbour.replica)) {
                noteShortened();
                return;
            }
        }
    }

    private void noteShortened() {
        if (!isShortenedNoted) {
            isShortenedNoted = true;
            original.noteOnce(
                    "its place in the array may differ, if very many elements were inserted there");
        }
    }

    private static OrderKey keyAt(JsonNode array, int index) {
        return array.children.at(index, array.value().dot()).node().firstKey();
    }

    private void add(Change change) {
        reissued.add(change);
        root = apply(change, Seen.ALL);
    }

    private JsonNode apply(Change change, Seen by) {
        return new Application(original.stamp().dot(), original.time().packed(), by)
                .apply(root, change);
    }

    // --- names

    private PathStep current(PathStep step) {
        return step instanceof PathStep.Element(var key, var dot)
                ? new PathStep.Element(current(key), original.past().current(dot))
                : step;
    }

    private OrderKey current(OrderKey key) {
        if (key.isLiteral()) {
            return key;
        }
        var dot = original.past().current(key.dot(Content.TOP));
        if (dot.equals(key.dot(Content.TOP))) {
            return key;
        }
        var parent = key.parent;
        var wasReissued =
                parent != null
                        && !parent.isLiteral()
                        && original.past().current(parent.dot(Content.TOP)).equals(dot);
        return (parent != null && wasReissued ? current(parent) : behind(key).key(dot, 0))
                .plus(key.offset);
    }

    /// The gap for the elements of the original insert that has a key.
    private Gap behind(OrderKey key) {
        var parent = key.parent == null ? null : current(key.parent);
        return new Gap(
                new OrderKey(parent, key.side, key.slot, key.replica, key.counter, 0), 1, 0, 1);
    }

    /// The node that shows a value at a path; null if there is none.
    private static @Nullable JsonNode shownAt(JsonNode root, List<PathStep> path) {
        var node = root.shown == null ? null : root;
        for (var step : path) {
            var spot = node == null ? null : node.find(step);
            node = spot == null ? null : spot.node();
        }
        return node;
    }

    // --- assignments and removals

    private void assign(JsonEffect.Assign assign, @Nullable JsonNode node) {
        var path = assign.path();
        if (node == null) {
            var parent = path.isEmpty() ? null : shownAt(root, path.subList(0, path.size() - 1));
            if (path.isEmpty()
                    || parent != null
                            && parent.value().isObject()
                            && path.getLast() instanceof PathStep.Member) {
                add(assign);
            } else {
                original.note(GONE);
            }
        } else if ((assign.isWeak() || assign.isPatch() && node.value().isObject())
                && !sawAll(node)) {
            original.note("the value was also created concurrently, and that one stays");
        } else if (node.values.stream().anyMatch(this::isUndatedRival)) {
            original.note("a concurrent assignment stays, because its time is no longer known");
        } else {
            if (hasFoldedEdits(node)) {
                original.note(
                        "it has replaced %s, which may have had concurrent edits"
                                .formatted(excerpt(node)));
            }
            replace(assign, node);
        }
    }

    private boolean isUndatedRival(Assigned value) {
        return value.strength() == Assigned.Strength.DIRECT
                && value.time() == Assigned.NO_TIME
                && !original.saw(value.dot());
    }

    /// Stable edits leave no dots.
    private static boolean hasFoldedEdits(JsonNode node) {
        return node.value().folded() > 0
                || node.children.leaves().stream()
                        .flatMap(leaf -> Children.nodes(leaf, node.value().dot()).stream())
                        .anyMatch(Reissue::hasFoldedEdits);
    }

    private boolean sawAll(JsonNode node) {
        return new Removal(seen).values(node, false, null).isEmpty();
    }

    /// Judges a change that drops the entries of a node.
    private void replace(Change change, JsonNode node) {
        if (sawAll(node)) {
            add(change);
            return;
        }
        var healed = text(apply(change, seen), change.path());
        if (Objects.equals(healed, text(root, change.path()))) {
            if (change instanceof JsonEffect.Assign) {
                Rivals.noteLoss(original);
            }
        } else if (Objects.equals(healed, text(apply(change, Seen.ALL), change.path()))) {
            original.note(
                    "it has replaced %s, which had concurrent changes".formatted(excerpt(node)));
            add(change);
        } else {
            throw new Preparation.Refusal(Rivals.UNSEEN);
        }
    }

    private void removeRange(JsonEffect.RemoveRange range, JsonNode array) {
        if (!array.value().isArray()) {
            return;
        }
        var path = range.path();
        if (Objects.equals(text(apply(range, seen), path), text(apply(range, Seen.ALL), path))) {
            add(range);
            return;
        }
        for (var i = 0; i < array.children.count(); i++) {
            var child = array.children.at(i, array.value().dot()).node();
            var key = child.firstKey();
            if (range.first().compareTo(key) <= 0
                    && key.compareTo(range.last()) <= 0
                    && (!key.isLiteral() || array.value().dot().equals(range.array()))) {
                var inner = new ArrayList<>(path);
                inner.add(child.step);
                replace(new JsonEffect.Remove(inner), child);
            }
        }
    }

    private static @Nullable Bytes text(JsonNode root, List<PathStep> path) {
        var node = shownAt(root, path);
        return node == null ? null : new NodeValue(node).text();
    }

    private static String excerpt(JsonNode node) {
        return Excerpt.of(new NodeValue(node).text().text());
    }
}
