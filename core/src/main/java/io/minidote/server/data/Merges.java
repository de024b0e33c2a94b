package io.minidote.server.data;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.eviction.Fragments;
import io.minidote.execution.FoldPass;
import io.minidote.execution.StateMerge;
import io.minidote.replica.Action;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.time.Time;
import io.minidote.state.LostWrites;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The changes of the [Data] that are no transactions: merged states, and folds of retired origins.
public final class Merges {

    private final Time time;
    private final Knowledge knowledge;
    private final Data data;

    public Merges(Time time, Knowledge knowledge, Data data) {
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
    }

    /// The number of states that the working state has taken in.
    public long count() {
        return data.state.merges();
    }

    /// Prepares the merge of a peer's view. It changes nothing before its end.
    public StateMerge begin(View theirs, @Nullable Fragments fragments) {
        return new StateMerge(
                data.state,
                theirs,
                fragments,
                () -> data.folds().ofMerge(knowledge.stable(), theirs.stable()));
    }

    /// Continues with the state that such a merge has finished. It counts as one append, so that
    /// nothing which could have seen it leaves before it is on disk.
    public void adopt(SavedState theirs) {
        var view = theirs.view();
        data.broadcast.merge(theirs.heads());
        data.outbox.chains.merge(view.clock(), theirs.chains());
        knowledge.merge(view.stable());
        data.state.stabilize(knowledge.stable());
        time.follow(theirs.time());
        data.merged();
        data.outbox.countMerge();
        data.changed = true;
        data.outbox.emit(new Action.Adopt(data.saved()));
    }

    // --- in place

    /// The last state of this replica, for a merge that the node makes without it.
    public SavedState handOver(SavedState theirs) {
        time.follow(theirs.time());
        var own = data.saved();
        data.outbox.timeMarker.beforeMergeInPlace();
        return own;
    }

    /// The marks of the runs here, at the last event of each origin that a state has too.
    public Map<Dot, Integer> commonRuns(VectorClock theirs) {
        var marks = new LinkedHashMap<Dot, Integer>();
        data.delivered()
                .meet(theirs)
                .forEach((origin, counter) ->
                        marks.put(
                                new Dot(origin, counter),
                                data.originRuns().markAt(origin, counter)));
        return marks;
    }

    /// A list for the writes that such a merge makes lose.
    public LostWrites lostWritesAt(VectorClock clock) {
        return data.lostWrites.copy(() -> clock);
    }

    public void mergedInPlace(LostWrites lost) {
        data.lostWrites.addAll(lost);
    }

    // --- folds

    public FoldPass foldPass(int weightOfStep) {
        return new FoldPass(data.state, weightOfStep);
    }

    /// Drops the hashes and dependencies of retired origins whose marks are stable.
    public void drop(Set<ReplicaId> origins) {
        origins.forEach(data.outbox.chains::remove);
        origins.forEach(data.broadcast::dropDependencies);
    }

    /// A step of a pass has ended.
    public void folded(boolean hasChanged) {
        data.changed |= hasChanged;
    }
}
