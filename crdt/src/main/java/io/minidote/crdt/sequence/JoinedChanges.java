package io.minidote.crdt.sequence;

import io.minidote.clock.Dot;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.Hook.Side;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Applies the inserts and deletes of one transaction together, with the result of applying them
/// one by one. The pushes and pops of a queue then rewrite each leaf once.
///
/// An insert that hangs on an end of the previous inserts lies directly beside them, because no
/// other replica has seen those. A delete moves no element, so it can wait for later inserts.
public final class JoinedChanges {

    private record Removal(List<Names> names, Dot by) {}

    private GappedRuns runs;

    /// Inserts that are not yet applied, in the order of their elements.
    private final ArrayDeque<Run> inserted = new ArrayDeque<>();

    /// The stamp and hook of the first of them, on which the others hang.
    private record Top(Stamp stamp, Hook hook) {}

    private @Nullable Top top;
    private final List<Removal> removals = new ArrayList<>();

    public JoinedChanges(GappedRuns runs) {
        this.runs = runs;
    }

    /// @param run filled, with `hook`
    public void insert(Hook hook, Run run, Stamp stamp) {
        if (top == null || runs.has(stamp.dot()) || !hangsOnAnEnd(hook)) {
            applyInserts();
            top = new Top(stamp, hook);
        }
        if (hook.side() == Side.LEFT) {
            inserted.addFirst(run);
        } else {
            inserted.addLast(run);
        }
    }

    private boolean hangsOnAnEnd(Hook hook) {
        var end =
                hook.side() == Side.LEFT ? inserted.getFirst().first() : inserted.getLast().last();
        return hook.parent().equals(Optional.of(end));
    }

    public void delete(List<Names> names, Dot by) {
        removals.add(new Removal(names, by));
    }

    public GappedRuns result() {
        applyInserts();
        for (var removal : removals) {
            runs = runs.without(removal.names(), removal.by());
        }
        removals.clear();
        return runs.bounded();
    }

    private void applyInserts() {
        if (top != null) {
            var first = Position.of(top.stamp().dot(), 0);
            runs = runs.with(top.hook(), first, List.copyOf(inserted), top.stamp());
            inserted.clear();
            top = null;
        }
    }
}
