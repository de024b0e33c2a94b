package io.minidote.engine.context;

import io.minidote.base.Capability;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.membership.Membership;
import io.minidote.replica.Action;
import java.util.Optional;
import java.util.OptionalLong;

/// The stage that a replica has reached in its life, and the work that this stage permits.
///
/// ```text
/// EMPTY ─► JOINING ─► COMPLETE ─► leaving ─► ended
///                         ▲          │
///                         └──────────┘ cancelLeave
/// ```
///
/// The [phase][#phase] follows the published view, so a founding or a join counts once it is on
/// disk. A replica can end in any phase: it has [left][#left], its node [renews][#renew] it or
/// [starts over][#startOver], or it [pauses][#pause] for a merge in place. The end is final. An
/// ended replica issues no more events, and its node continues with another `Replica`.
///
/// Four conditions restrict a complete replica, and can pass: the [IdentityCheck] after a start, a
/// [catch-up][#beginCatchUp], a [repetition][#reissuing], and an [expulsion][#expelled].
public final class ReplicaLifecycle {

    private final ReplicaContext context;

    private Phase phase = Phase.EMPTY;
    private Optional<Leave> leave = Optional.empty();
    private boolean hasEnded;
    private boolean isPaused;
    private boolean isExpelled;
    private boolean isCatchingUp;
    private boolean isReissuing;

    /// The latest step of the life, in words for the operator.
    private String progress = "starting";

    ReplicaLifecycle(ReplicaContext context) {
        this.context = context;
    }

    // --- transitions

    /// Takes the phase from the first view.
    void begin() {
        phase = phaseOf(context.published().membership());
    }

    /// Takes the phase from a newly published view.
    ///
    /// @return whether the phase has changed
    public boolean published() {
        var next = phaseOf(context.published().membership());
        if (phase == next) {
            return false;
        }
        phase = next;
        progress(next == Phase.COMPLETE ? "complete" : "joining the cluster");
        return true;
    }

    /// Requests wait until the view has the updates that the members showed after a start or a
    /// freeze.
    public void beginCatchUp() {
        isCatchingUp = true;
    }

    public void endCatchUp() {
        isCatchingUp = false;
    }

    /// The members refuse this node as expelled, or accept it again. The updates of an expelled
    /// node would reach none of them.
    public void expelled(boolean isRefused) {
        isExpelled = isRefused;
    }

    /// Clients are refused while the archived writes of the node are reissued.
    public void reissuing(boolean isRunning) {
        isReissuing = isRunning;
    }

    public void beginLeave(Leave request) {
        leave = Optional.of(request);
    }

    /// The leave has been refused, or has not been confirmed in time.
    public void cancelLeave() {
        leave = Optional.empty();
    }

    /// Ends this replica, because the members have confirmed its leave. After a rebuild the node
    /// starts over.
    public void left() {
        if (leave.orElseThrow().rebuilds) {
            startOver("an operator rebuilds " + context.self);
        } else {
            hasEnded = true;
            progress("left the cluster");
        }
        leave = Optional.empty();
    }

    /// Ends this replica. The node keeps its data, and continues as a new replica.
    public void renew(String why) {
        end("starting again as a new replica", new Action.Renew(why));
    }

    /// Ends this replica. The node archives its data, and joins as a new replica.
    public void startOver(String why) {
        startOver(why, OptionalLong.empty());
    }

    /// The same after a fork.
    ///
    /// @param common the number of own events that this replica shares with the members
    public void startOver(String why, OptionalLong common) {
        var writes = context.ownWrites.all(context.delivered()).filter(_ -> common.isEmpty());
        end("starting over as a new replica: " + why, new Action.StartOver(why, common, writes));
    }

    /// Ends this replica for a merge in place. It then accepts no frames either.
    public void pause(String words) {
        progress(words);
        hasEnded = true;
        isPaused = true;
    }

    private void end(String words, Action action) {
        if (!hasEnded) {
            hasEnded = true;
            progress = words;
            context.outbox.emit(action);
        }
    }

    // --- the stage

    /// The phase in the published view.
    public Phase phase() {
        return phase;
    }

    public Phase phaseOf(Membership membership) {
        if (membership.cluster() == 0) {
            return Phase.EMPTY;
        }
        return membership.contains(context.self) ? Phase.COMPLETE : Phase.JOINING;
    }

    public boolean isComplete() {
        return phase == Phase.COMPLETE;
    }

    /// The operator's request to leave, while it is carried out.
    public Optional<Leave> leave() {
        return leave;
    }

    public boolean isLeaving() {
        return leave.isPresent();
    }

    public boolean hasEnded() {
        return hasEnded;
    }

    public boolean isPaused() {
        return isPaused;
    }

    public boolean isExpelled() {
        return isExpelled;
    }

    public boolean isCatchingUp() {
        return isCatchingUp;
    }

    // --- the permitted work

    /// Whether clients are served: the replica is complete, and may continue under this identity.
    public boolean serves() {
        return isComplete() && !hasEnded && !isExpelled && context.identityCheck.isPassed();
    }

    /// Whether the replica [#serves], and remains a member.
    public boolean isActive() {
        return serves() && leave.isEmpty() && context.membership().remains(context.self);
    }

    /// Whether clients may read. Updates wait while members compare their events of this replica.
    public boolean isReadable() {
        return isComplete()
                && !hasEnded
                && !isExpelled
                && !isReissuing
                && !hasAnnouncedLeave()
                && (context.identityCheck.isPassed() || !context.identityCheck.isNameInUse());
    }

    /// Whether this replica has begun its own forgetting. That event may never reach a member. So
    /// no client may get a clock with it: all members would refuse that clock.
    public boolean hasAnnouncedLeave() {
        return leave.isPresent() && context.membership().isForgotten(context.self);
    }

    /// Whether this replica takes a ticket to leave. Earlier releases don't.
    public boolean leavesInTurn() {
        return Capability.LEAVE_TICKETS.isIn(context.settings.release().level());
    }

    /// Whether a leave keeps this replica from accepting the updates of peers. After its
    /// announcement, no member would get them from it.
    ///
    /// The updates of peers may also depend on events that the [copy][IdentityCheck#copy] lacks.
    public boolean refusesPeers() {
        if (context.identityCheck.copy().isPresent()) {
            return true;
        }
        return leave.isPresent()
                ? hasAnnouncedLeave() || !leavesInTurn()
                : hasEnded && context.membership().ended().contains(context.self);
    }

    // --- words for the operator

    /// The stage in words, with the progress of a join or a state transfer.
    public String progress() {
        if (isPaused) {
            return progress;
        }
        if (isExpelled) {
            return "the cluster has expelled this node";
        }
        if (hasAnnouncedLeave()) {
            return "leaving the cluster";
        }
        if (!context.identityCheck.isPassed()) {
            return context.identityCheck.progress();
        }
        var fetched = context.stateFetcher.progress();
        if (fetched.isPresent()) {
            return "%s: %s".formatted(isComplete() ? "catching up" : progress, fetched.get());
        }
        if (isReissuing && serves()) {
            return "repeating the writes of an earlier replica";
        }
        var delivered = context.delivered();
        var known = delivered;
        for (var peer : context.antiEntropy().peers()) {
            known = known.join(peer.clock());
        }
        return phase == Phase.JOINING
                ? "%s: %d of %d updates".formatted(progress, delivered.total(), known.total())
                : progress;
    }

    /// Records a step, and logs it once.
    public void progress(String words) {
        if (!isPaused && !words.equals(progress)) {
            progress = words;
            context.note(words);
        }
    }
}
