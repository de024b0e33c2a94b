package io.minidote.sim;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.KeyChange;
import io.minidote.sim.checker.CopyEndsEqual;
import io.minidote.sim.checker.Event;
import io.minidote.sim.tally.Count;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Keeps a copy of one running node by its feed of changed keys, as the Redis door does for a move
/// or a Redis that follows. It copies one view. After that it reads only the reported keys, and
/// applies the difference between two views to each.
final class FeedFollower {

    /// The copy is compared with one view of this number, and with each that may have special
    /// changes: a comparison reads all keys.
    private static final int COMPARE_EVERY = 16;

    private final Run run;
    private final ReplicaId node;

    /// The reported keys, and whether each must be replaced as a whole.
    private final Map<Location, Boolean> changed = new LinkedHashMap<>();

    private Map<Location, Map<Object, Object>> copy = new LinkedHashMap<>();

    /// The view that the copy follows; null if all keys must be copied.
    private @Nullable View before;

    private int views;

    /// Whether the latest view has left expiries to later views.
    private boolean hasBacklog;

    private boolean isCompared = true;

    FeedFollower(Run run, ReplicaId node) {
        this.run = run;
        this.node = node;
    }

    void hear(List<KeyChange> notices) {
        for (var notice : notices) {
            if (notice instanceof KeyChange.OfKey ofKey) {
                changed.merge(
                        new Location(ofKey.bucket(), ofKey.key()),
                        !isPartial(notice),
                        Boolean::logicalOr);
            } else {
                before = null;
            }
        }
    }

    private static boolean isPartial(KeyChange notice) {
        return notice instanceof KeyChange.FieldsExpired
                || notice instanceof KeyChange.Changed change && change.before() && change.after();
    }

    /// Brings the copy to the published view, after a step.
    @SuppressWarnings("ReferenceEquality")
    void follow(View view) {
        var old = before;
        if (view == old) {
            if (!isCompared && run.isCalm) {
                compare(view);
            }
            return;
        }
        if (old == null) {
            copy = CopyEndsEqual.content(view);
        } else {
            changed.forEach((key, isWhole) -> apply(key, isWhole, old, view));
        }
        changed.clear();
        before = view;
        isCompared = old == null;
        var isBack = old != null && view.time().compareTo(old.time()) < 0;
        var hadBacklog = hasBacklog;
        hasBacklog = view.objects().counted().isPaused();
        run.tally.add(Count.EXPIRIES_REPORTED_LATER, hasBacklog ? 1 : 0);
        if (isBack || hadBacklog || ++views % COMPARE_EVERY == 0) {
            compare(view);
        }
    }

    private void compare(View view) {
        if (!hasBacklog) {
            isCompared = true;
            run.tell(new Event.Copied(node, copy, view));
        }
    }

    private void apply(Location key, boolean isWhole, View old, View view) {
        var was = CopyEndsEqual.content(old.asReported(key), key);
        var is = CopyEndsEqual.content(view, key);
        if (is.isEmpty()) {
            if (!was.isEmpty()) {
                copy.remove(key);
            }
        } else if (isWhole || was.isEmpty()) {
            copy.put(key, is);
        } else {
            var parts = copy.computeIfAbsent(key, _ -> new LinkedHashMap<>());
            was.keySet().stream().filter(part -> !is.containsKey(part)).forEach(parts::remove);
            parts.putAll(is);
        }
    }
}
