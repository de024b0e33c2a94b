package io.minidote.server.life;

import io.minidote.base.Invariant;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import io.minidote.replica.Action;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The life of a replica in one incarnation of its node: one [Stage], at most one [Ending], and the
/// conditions that restrict it for a while. From these it derives the [Permits].
///
/// ```text
/// Empty ─► Joining ─► Member ─► Leaving ─► Left
///                        ▲         │
///                        └─────────┘ cancelLeave
/// ```
///
/// The other endings can come in any stage. The [NodeLife] then continues with another replica.
public final class Life implements LifeState {

    private enum CatchUp {
        NONE,
        AFTER_START,
        AFTER_FREEZE
    }

    private final ReplicaId self;
    private final LifeContext context;

    /// Its phase is that of the published view. It never returns to `Empty`.
    private Stage stage = new Stage.Empty();

    /// The first ending is final.
    private @Nullable Ending ending;

    /// A freeze does not end the catch-up after a start.
    private CatchUp catchUp = CatchUp.NONE;

    /// The obstacles that other parts have reported, as bits. No other field implies one of them.
    private int reported;

    /// The latest step of the life, in words for the operator. An ending sets the last one.
    private String step = "starting";

    /// The obstacles that the members in `judged` imply. Members change rarely.
    private int ofMembers;

    private @Nullable Membership judged;

    /// The latest result of [#permits], so that an unchanged life allocates nothing.
    private Permits permits = Permits.NONE;

    public Life(ReplicaId self, LifeContext context) {
        this.self = self;
        this.context = context;
    }

    // --- the permitted work

    @Override
    public Permits permits() {
        var obstacles = reported | ofStage() | ofIdentity() | ofMembers();
        if (obstacles != permits.obstacles) {
            permits = new Permits(obstacles);
        }
        return permits;
    }

    @Override
    public boolean may(Work work) {
        return permits().allow(work);
    }

    private int ofStage() {
        return Obstacle.ENDED.bitIf(ending != null)
                | Obstacle.LOG_ENDED.bitIf(ending != null && !(ending instanceof Ending.Renewal))
                | Obstacle.NOT_JOINED.bitIf(!isComplete())
                | Obstacle.LEAVING.bitIf(isLeaving())
                | Obstacle.STARTING.bitIf(catchUp == CatchUp.AFTER_START)
                | Obstacle.CATCHING_UP.bitIf(isCatchingUp());
    }

    private int ofIdentity() {
        var copy = Obstacle.COPY.bitIf(context.isCopy());
        return context.isIdentityChecked()
                ? copy
                : copy
                        | Obstacle.UNCHECKED.bit()
                        | Obstacle.NAME_IN_USE.bitIf(context.isNameInUse());
    }

    private int ofMembers() {
        var members = context.membership();
        if (members != judged) {
            judged = members;
            ofMembers = Obstacle.NOT_REMAINING.bitIf(!members.remains(self));
        }
        return ofMembers
                | Obstacle.LEAVE_ANNOUNCED.bitIf(hasAnnouncedLeave())
                | Obstacle.ENDED_BY_LEAVE.bitIf(ending != null && members.ended().contains(self));
    }

    // --- the stage

    /// Takes the stage from the first view.
    public void begin(Membership published) {
        stage = Stage.of(phaseOf(published));
    }

    /// Follows a newly published view.
    ///
    /// @return whether the phase has changed
    public boolean follow(Membership published) {
        var next = phaseOf(published);
        if (next == phase()) {
            return false;
        }
        Invariant.check(next != Phase.EMPTY, "%s was %s, and has lost its cluster", self, stage);
        stage =
                stage instanceof Stage.Leaving leaving
                        ? new Stage.Leaving(leaving.request(), next)
                        : Stage.of(next);
        awaitingEdge(false);
        step(next == Phase.COMPLETE ? "complete" : "joining the cluster");
        return true;
    }

    @Override
    public Phase phase() {
        return stage.phase();
    }

    public Phase phaseOf(Membership membership) {
        if (membership.cluster() == 0) {
            return Phase.EMPTY;
        }
        return membership.contains(self) ? Phase.COMPLETE : Phase.JOINING;
    }

    @Override
    public boolean isComplete() {
        return phase() == Phase.COMPLETE;
    }

    // --- leaving

    public void beginLeave(Leave request) {
        Invariant.check(
                stage instanceof Stage.Member && ending == null,
                "%s can't leave in the stage %s, with the ending %s",
                self,
                stage,
                String.valueOf(ending));
        stage = new Stage.Leaving(request, Phase.COMPLETE);
    }

    /// The leave has been refused, or has not been confirmed in time.
    public void cancelLeave() {
        Invariant.check(isLeaving(), "%s is %s, and does not leave", self, stage);
        stage = Stage.of(phase());
    }

    /// Ends this replica, because the members have confirmed its leave. After a rebuild the node
    /// starts over.
    public void left() {
        var leave = leave().orElseThrow();
        stage = Stage.of(phase());
        if (leave.id == null) {
            startOver(self + " has a grant for another scope");
        } else if (leave.rebuilds) {
            startOver("an operator rebuilds " + self);
        } else {
            endAndLog(new Ending.Left());
        }
    }

    @Override
    public Optional<Leave> leave() {
        return stage instanceof Stage.Leaving leaving
                ? Optional.of(leaving.request())
                : Optional.empty();
    }

    @Override
    public boolean isLeaving() {
        return stage instanceof Stage.Leaving;
    }

    @Override
    public boolean hasAnnouncedLeave() {
        return isLeaving() && context.membership().isForgotten(self);
    }

    // --- endings

    /// Ends this replica. The node keeps its data, and continues as a new replica.
    public void renew(String why) {
        end(new Ending.Renewal(why), new Action.Renew(why));
    }

    /// Ends this replica. The node archives its data, and joins as a new replica.
    public void startOver(String why) {
        startOver(why, OptionalLong.empty());
    }

    /// The same after a fork.
    ///
    /// @param common the number of own events that this replica shares with the members
    public void startOver(String why, OptionalLong common) {
        // The members have other events under the dots behind the fork.
        var writes =
                context.ownWrites().filter(all -> all.get(self) <= common.orElse(Long.MAX_VALUE));
        var action = new Action.StartOver(why, common, writes);
        end(new Ending.StartOver(action), action);
    }

    /// Ends this replica for a merge in place.
    public void pause(ReplicaId donor) {
        endAndLog(new Ending.Paused(donor));
    }

    /// The node logs an ending that it has to carry out.
    private void end(Ending reached, Action action) {
        if (ending == null) {
            ending = reached;
            step = reached.progress();
            context.emit(action);
        }
    }

    private void endAndLog(Ending reached) {
        Invariant.check(
                ending == null, "%s ends by %s after %s", self, reached, String.valueOf(ending));
        end(reached, new Action.Note(reached.progress()));
    }

    @Override
    public boolean hasEnded() {
        return ending != null;
    }

    @Override
    public boolean isPaused() {
        return ending instanceof Ending.Paused;
    }

    // --- conditions that pass

    /// Clients are refused until the view has the updates that the members show at the start.
    public void beginFirstCatchUp() {
        catchUp = CatchUp.AFTER_START;
    }

    /// Requests wait until the view has the updates that the members show after a freeze.
    public void beginCatchUp() {
        if (catchUp == CatchUp.NONE) {
            catchUp = CatchUp.AFTER_FREEZE;
        }
    }

    public void endCatchUp() {
        catchUp = CatchUp.NONE;
    }

    @Override
    public boolean isCatchingUp() {
        return catchUp != CatchUp.NONE;
    }

    /// The members refuse this node as expelled, or accept it again.
    public void expelled(boolean isRefused) {
        report(Obstacle.EXPELLED, isRefused);
    }

    /// Clients are refused while the archived writes of the node are reissued.
    public void reissuing(boolean isRunning) {
        report(Obstacle.REISSUING, isRunning);
    }

    public void awaitingEdge(boolean isWaiting) {
        report(Obstacle.AWAITS_EDGE, isWaiting);
    }

    public void troubled(boolean isTroubled) {
        report(Obstacle.TROUBLED, isTroubled);
    }

    /// The drain of a stop has begun. It is never taken back.
    public void stop() {
        report(Obstacle.STOPPING, true);
    }

    private void report(Obstacle obstacle, boolean holds) {
        reported = (reported & ~obstacle.bit()) | obstacle.bitIf(holds);
    }

    // --- words for the operator

    @Override
    public String step() {
        return step;
    }

    /// Records a step, and logs it once.
    public void step(String words) {
        if (ending == null && !words.equals(step)) {
            step = words;
            context.emit(new Action.Note(words));
        }
    }

    @Override
    public String progress() {
        return context.progress();
    }
}
