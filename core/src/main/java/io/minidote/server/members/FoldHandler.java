package io.minidote.server.members;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.execution.FoldPass;
import io.minidote.membership.Member;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.data.Issuer;
import io.minidote.server.data.Merges;
import io.minidote.server.exchange.Transfers;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Issues the [fold marks][io.minidote.membership.Folds] of retired replicas. When a mark is
/// stable, it drops the data that this replica has kept only for the retired one, and runs a
/// [FoldPass].
final class FoldHandler implements Duty {

    /// A step of a pass takes up to about a thousand keys, in a millisecond or two.
    private static final int STEP_WEIGHT = 256 << 10;

    /// The time between two steps.
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final LifeState life;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final Transfers exchange;
    private final Merges merges;
    private final Issuer issuer;
    private final FoldPass pass;

    /// The number of merges that the working state had when the latest pass began.
    private long mergesSeen;

    /// The stable clock at the latest search for marks.
    private VectorClock searched = VectorClock.EMPTY;

    /// The time from which on missing marks are looked for again.
    private Instant nextIssue = Instant.MIN;

    private Instant nextStep = Instant.MIN;

    /// The retired replicas whose marks the latest look has found due.
    private final Deque<ReplicaId> unmarked = new ArrayDeque<>();

    FoldHandler(
            LifeState life,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            Transfers exchange,
            Merges merges,
            Issuer issuer) {
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.merges = merges;
        this.issuer = issuer;
        pass = merges.foldPass(STEP_WEIGHT);
    }

    @Override
    public Work needs() {
        return Work.MAINTAIN;
    }

    @Override
    public boolean repeats() {
        return true;
    }

    private boolean hasWork() {
        return !data.membership().retired().isEmpty() && !life.hasEnded();
    }

    /// The first of the reachable hubs issues the marks.
    @Override
    public boolean look() {
        if (!hasWork()) {
            return false; // nearly always
        }
        if (mergesSeen != merges.count()) {
            mergesSeen = merges.count();
            begin();
        }
        if (pass.origins().size() >= data.membership().retired().size()
                || time.steady().isBefore(nextIssue)) {
            return false;
        }
        nextIssue = time.steady().plus(time.reports(1));
        unmarked.clear();
        unmarked.addAll(data.folds().due(data.membership(), knowledge.stable()));
        return !unmarked.isEmpty() && !peers.isEdge() && peers.turn() == 0;
    }

    @Override
    public @Nullable Due next() {
        var retired = unmarked.poll();
        return retired == null ? null : new Due(data.folds().mark(retired, data.nextDot()));
    }

    /// Continues the pass over the keys, or begins one for the marks that have become stable.
    void sweep() {
        if (!hasWork()) {
            return;
        }
        var retired = data.membership().retired().size();
        if (pass.origins().size() < retired && !knowledge.stable().equals(searched)) {
            searched = knowledge.stable();
            if (data.folds().within(searched).size() > pass.origins().size()) {
                begin();
            }
        }
        // A merge would have to visit each folded key again.
        if (!pass.isDone() && !time.steady().isBefore(nextStep) && !exchange.isFetching()) {
            nextStep = time.steady().plus(PAUSE);
            issuer.endShared();
            merges.folded(pass.step(knowledge.stable()));
        }
    }

    boolean isIdle() {
        return pass.isDone();
    }

    private void begin() {
        var origins = data.folds().within(knowledge.stable());
        merges.drop(origins);
        issuer.endShared();
        merges.folded(pass.begin(origins));
    }

    /// The same members, with the retired ones last and in the order of their retirements.
    List<Member> inOrder(List<Member> members) {
        var places = new HashMap<ReplicaId, Integer>(); // never iterated
        data.folds()
                .inOrder(data.membership())
                .forEach(replica -> places.put(replica, places.size()));
        return members.stream()
                .sorted(Comparator.comparingInt(each -> places.getOrDefault(each.replica(), -1)))
                .toList();
    }
}
