package io.minidote.server.members;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.data.Issuer;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.integrity.FalseHistories;
import io.minidote.server.integrity.HistoryConflicts;
import io.minidote.server.life.Life;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Greeted;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Carries out what [JoinDecision] decides, and admits other replicas.
final class JoinHandler implements Duty {

    private static final String IS_FULL =
            "the cluster has %d members, and admits no further edge: forget one that is gone, or use another cluster"
                    .formatted(Membership.MOST_MEMBERS);

    private static final String LACKS_UPDATES =
            "the hub admits this node when it has the updates of the edge %s that are in this node's data: keep the data directory, and connect that edge if it still runs";

    private final ReplicaId self;
    private final Settings settings;
    private final Life life;
    private final Presence peers;
    private final Times time;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final HistoryConflicts conflicts;
    private final JoinDecision joinDecision;
    private final RemovalDecision removalDecision;
    private final NeighbourWait neighbourWait;
    private final Issuer issuer;
    private final RemovalHandler removalHandler;

    private final UpgradeHandler upgradeHandler;
    private final GrantHandler grants;
    private final FalseHistories histories;
    private Instant nextStep = Instant.EPOCH;

    /// Whether this edge fetches a state as soon as a hub has told it the time.
    private boolean awaitsTime;

    /// The founding or the own join that the latest look has decided on.
    private @Nullable Transaction own;

    JoinHandler(
            ReplicaId self,
            Settings settings,
            Life life,
            Presence peers,
            Times time,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            HistoryConflicts conflicts,
            JoinDecision joinDecision,
            RemovalDecision removalDecision,
            NeighbourWait neighbourWait,
            Issuer issuer,
            RemovalHandler removalHandler,
            UpgradeHandler upgradeHandler,
            GrantHandler grants,
            FalseHistories histories) {
        this.grants = grants;
        this.histories = histories;
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.conflicts = conflicts;
        this.joinDecision = joinDecision;
        this.removalDecision = removalDecision;
        this.neighbourWait = neighbourWait;
        this.issuer = issuer;
        this.removalHandler = removalHandler;

        this.upgradeHandler = upgradeHandler;
    }

    /// Continues as a new replica if this one was admitted in another role than its settings have.
    void checkRole() {
        var admitted = data.published().membership().role(self);
        if (life.isComplete() && !admitted.stated().equals(settings.role())) {
            life.renew("%s was admitted as %s".formatted(self, admitted));
        }
    }

    @Override
    public Work needs() {
        return Work.ISSUE;
    }

    @Override
    public @Nullable Due next() {
        return own == null ? null : new Due(own);
    }

    /// Takes the next step of a replica that is not complete, if it is due.
    @Override
    public boolean look() {
        own = null;
        if (awaitsTime && !lacksTime()) {
            awaitsTime = false;
            nextStep = time.steady();
        }
        if (!life.isComplete() && !life.hasEnded() && !time.steady().isBefore(nextStep)) {
            nextStep = time.steady().plus(settings.limits().helloEvery());
            step();
        }
        return own != null;
    }

    private void step() {
        if (life.phaseOf(data.membership()) != life.phase()) {
            return; // this replica's founding or join is not on disk yet
        }
        var step =
                joinDecision.step(
                        life.phase(),
                        data.delivered(),
                        data.membership(),
                        exchange.fetcher().takesState(),
                        time.steady());
        life.awaitingEdge(step instanceof JoinDecision.Step.AwaitEdge);
        switch (step) {
            case JoinDecision.Step.Wait(var why) -> life.step(why);
            case JoinDecision.Step.AwaitEdge() ->
                    life.step(
                            "waiting up to 90 s for an edge, which may have updates that the hubs have lost");
            case JoinDecision.Step.FoundCluster() -> {
                life.step("founding the cluster");
                own = new Transaction.Founded(settings.freshCluster());
            }
            case JoinDecision.Step.Ask(var member) -> {
                life.step(joinDecision.refusal().orElse("joining the cluster"));
                askToJoin(member);
            }
            case JoinDecision.Step.JoinAlone() -> {
                life.step("going on with what is here");
                own = new Transaction.Joined(self, data.delivered());
            }
        }
    }

    /// Asks a member for admission. A replica without data also fetches its state, which then
    /// contains the join; one with data catches up by itself.
    private void askToJoin(ReplicaId member) {
        var fetcher = exchange.fetcher();
        var asked = fetcher.isBusy() ? fetcher.waitsFor() : Optional.of(member);
        asked.ifPresent(donor -> {
            upgradeHandler.tell(donor);
            output.send(
                    donor.name(),
                    new PeerMessage.AskToJoin(data.published().clock(), settings.role()));
        });
        awaitsTime = lacksTime();
        if (life.phase() == Phase.EMPTY && !awaitsTime) {
            fetcher.begin(member);
        }
    }

    /// The clock of a new edge may have any date. With data, it would end lives too early.
    private boolean lacksTime() {
        return peers.isEdge() && time.floor().isEmpty();
    }

    /// Handles the greeting of a peer: its name and progress.
    void greeted(Greeted greeting, boolean isNews) {
        joinDecision.greeted(greeting, data.membership().cluster());
        if (isNews) {
            nextStep = time.steady();
        }
    }

    /// Admits a replica that asks to join, or refuses it.
    ///
    /// @param brings its clock
    void join(ReplicaId replica, VectorClock brings, Role role) {
        if (peers.isEdge() || !life.may(Work.ADMIT)) {
            return;
        }
        if (role.isEdge()) {
            output.send(replica.name(), time.message());
        }
        // A joiner would get the history of a copy, and then vouch for it.
        if (data.membership().contains(replica)
                || histories.isAccused()
                || conflicts.contains(replica)) {
            return;
        }
        if (data.membership().cutOff(brings).isPresent() || data.isCutOff(brings)) {
            removalHandler.tellForgotten(replica);
            return;
        }
        switch (role.isEdge()
                ? grants.judge(replica.name())
                : new GrantHandler.Admission.With(role.scope())) {
            case GrantHandler.Admission.With(var scope) -> admit(replica, brings, role.with(scope));
            case GrantHandler.Admission.Refused(var why) ->
                    output.send(replica.name(), new PeerMessage.Refused(why));
        }
    }

    private void admit(ReplicaId replica, VectorClock brings, Role role) {
        if (role.isEdge() && isFullFor(replica.name())) {
            output.send(replica.name(), new PeerMessage.Refused(IS_FULL));
            return;
        }
        var stranger =
                role.isEdge() ? edgeWithUnsent(replica, role, brings) : Optional.<ReplicaId>empty();
        if (stranger.isPresent()) {
            output.send(
                    replica.name(),
                    new PeerMessage.Refused(LACKS_UPDATES.formatted(stranger.get())));
            return;
        }
        var refusal =
                removalDecision.keepsOut(replica, brings, data.membership(), data.delivered());
        if (refusal.isPresent()) {
            output.send(replica.name(), new PeerMessage.Refused(refusal.get()));
            removalDecision
                    .replaced(replica, data.membership())
                    .ifPresent(earlier -> issuer.issue(new Transaction.Forgotten(earlier)));
            return;
        }
        var delay = brings.isEmpty() ? neighbourWait.keepsOut(replica) : Optional.<String>empty();
        if (delay.isPresent()) {
            output.send(replica.name(), new PeerMessage.Refused(delay.get()));
        } else if (upgradeHandler.admits(replica, role)
                && grants.store(replica.name(), role.scope())
                && issuer.issue(new Transaction.Joined(replica, brings, role)).isEmpty()) {
            upgradeHandler.joined(replica);
        }
    }

    /// An edge of another site whose updates this hub lacks, and a joining edge has from a copied
    /// disk or from its earlier site. The joiner would not pass them on, and the removal of that
    /// edge would not ask it.
    private Optional<ReplicaId> edgeWithUnsent(ReplicaId joiner, Role role, VectorClock brings) {
        var membership = data.membership();
        return data.delivered().lacking(brings).replicas().stream()
                .filter(peers::isEdge)
                .filter(edge -> !edge.name().equals(joiner.name()))
                .filter(edge -> !role.sharesSiteWith(membership.role(edge)))
                .findFirst();
    }

    /// A node that has been a member may always return, because it may have unsent writes.
    private boolean isFullFor(String name) {
        var membership = data.membership();
        return membership.remaining().size() >= Membership.MOST_MEMBERS
                && Stream.concat(
                                membership.members().stream(),
                                membership.retired().keySet().stream())
                        .noneMatch(known -> known.name().equals(name));
    }

    /// Whether `asker` may receive this replica's state.
    ///
    /// It must count for stability from a moment that is part of the state, so that the log keeps
    /// what comes next for it. If no member is complete, no member can ensure that.
    ///
    /// A replica that reports to be complete counts at the member that admitted it. Later reports
    /// of that member are not counted here before the join is delivered, so nothing is stable here
    /// that the new replica lacks. Both may lack the other's join, each in need of the other's
    /// state.
    boolean mayServe(ReplicaId asker) {
        return !life.hasEnded()
                && (life.isComplete()
                        ? data.membership().contains(asker) || peers.isComplete(asker)
                        : life.phase() == Phase.JOINING);
    }
}
