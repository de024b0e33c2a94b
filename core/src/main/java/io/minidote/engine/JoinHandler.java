package io.minidote.engine;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.JoinDecision;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.peers.Greeted;
import io.minidote.engine.write.Writer;
import io.minidote.life.Work;
import io.minidote.membership.Membership;
import io.minidote.transaction.Transaction;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/// Carries out what [JoinDecision] decides, and admits other replicas.
final class JoinHandler {

    private static final String IS_FULL =
            "the cluster has %d members, and admits no further edge: forget one that is gone, or use another cluster"
                    .formatted(Membership.MOST_MEMBERS);

    private static final String LACKS_UPDATES =
            "the hub admits this node when it has the updates of the edge %s that are in this node's data: keep the data directory, and connect that edge if it still runs";

    private final ReplicaContext context;
    private final Writer writer;
    private final RemovalHandler removalHandler;
    private final PeerReports peerReports;
    private final UpgradeHandler upgradeHandler;
    private final FalseHistories histories;
    private Instant nextStep = Instant.EPOCH;

    /// Whether this edge fetches a state as soon as a hub has told it the time.
    private boolean awaitsTime;

    JoinHandler(
            ReplicaContext context,
            Writer writer,
            RemovalHandler removalHandler,
            PeerReports peerReports,
            UpgradeHandler upgradeHandler,
            FalseHistories histories) {
        this.histories = histories;
        this.context = context;
        this.writer = writer;
        this.removalHandler = removalHandler;
        this.peerReports = peerReports;
        this.upgradeHandler = upgradeHandler;
    }

    /// A view has been published. Peers may wait for this replica's progress, so they are told at
    /// once.
    void afterPublish() {
        if (context.life.follow(context.published().membership())) {
            peerReports.greetAll();
            var admitted = context.published().membership().role(context.self);
            if (context.life.isComplete() && !admitted.equals(context.settings.role())) {
                context.life.renew("%s was admitted as %s".formatted(context.self, admitted));
            }
        }
    }

    /// Takes the next step of a replica that is not complete, if it is due.
    void stepIfDue() {
        if (awaitsTime && !lacksTime()) {
            awaitsTime = false;
            nextStep = context.time.steady();
        }
        if (!context.life.isComplete()
                && !context.life.hasEnded()
                && !context.time.steady().isBefore(nextStep)) {
            nextStep = context.time.steady().plus(context.settings.limits().helloEvery());
            step();
        }
    }

    private void step() {
        if (context.life.phaseOf(context.membership()) != context.life.phase()) {
            return; // this replica's founding or join is not on disk yet
        }
        switch (context.joinDecision.step(
                context.life.phase(),
                context.delivered(),
                context.membership(),
                context.stateFetcher.takesState(),
                context.time.steady())) {
            case JoinDecision.Step.Wait(var why) -> context.life.step(why);
            case JoinDecision.Step.FoundCluster() -> {
                context.life.step("founding the cluster");
                var _ = writer.issue(new Transaction.Founded(context.settings.freshCluster()));
            }
            case JoinDecision.Step.Ask(var member) -> {
                context.life.step(context.joinDecision.refusal().orElse("joining the cluster"));
                askToJoin(member);
            }
            case JoinDecision.Step.JoinAlone() -> {
                context.life.step("going on with what is here");
                var _ = writer.issue(new Transaction.Joined(context.self, context.delivered()));
            }
        }
    }

    /// Asks a member for admission. A replica without data also fetches its state, which then
    /// contains the join; one with data catches up by itself.
    private void askToJoin(ReplicaId member) {
        var fetcher = context.stateFetcher;
        var asked = fetcher.isBusy() ? fetcher.waitsFor() : Optional.of(member);
        asked.ifPresent(donor -> {
            upgradeHandler.tell(donor);
            context.send(
                    donor.name(),
                    new PeerMessage.AskToJoin(
                            context.published().clock(), context.settings.role()));
        });
        awaitsTime = lacksTime();
        if (context.life.phase() == Phase.EMPTY && !awaitsTime) {
            fetcher.begin(member);
        }
    }

    /// The clock of a new edge may have any date. With data, it would end lives too early.
    private boolean lacksTime() {
        return context.peers.isEdge() && context.time.machines().floor().isEmpty();
    }

    /// Handles the greeting of a peer: its name and progress.
    void hello(Greeted greeting, boolean isNews) {
        var from = greeting.from();
        var hello = greeting.hello();
        context.joinDecision.greeted(greeting, context.membership().cluster());
        if (greeting.cluster() != 0 && greeting.cluster() == context.cluster()) {
            context.antiEntropy().heard(context.peers.exchanged(from));
            context.meet(from, context.membership().completed(hello.clock()));
            if (!context.compares(from)) {
                context.identityCheck.passed(from, context.time.steady());
            }
        }
        if (isNews) {
            peerReports.greet(from.name());
            nextStep = context.time.steady();
        }
    }

    /// Admits a replica that asks to join, or refuses it.
    ///
    /// @param brings its clock
    void join(ReplicaId replica, VectorClock brings, Role role) {
        if (context.peers.isEdge() || !context.may(Work.ADMIT)) {
            return;
        }
        if (role.isEdge()) {
            context.send(replica.name(), context.time.machines().message());
        }
        // A joiner would get the history of a copy, and then vouch for it.
        if (context.membership().contains(replica)
                || histories.isAccused()
                || context.conflicts.contains(replica)) {
            return;
        }
        if (context.membership().cutOff(brings).isPresent() || context.isCutOff(brings)) {
            removalHandler.tellForgotten(replica);
            return;
        }
        if (role.isEdge() && isFullFor(replica.name())) {
            context.send(replica.name(), new PeerMessage.Refused(IS_FULL));
            return;
        }
        var stranger =
                role.isEdge() ? edgeWithUnsent(replica, role, brings) : Optional.<ReplicaId>empty();
        if (stranger.isPresent()) {
            context.send(
                    replica.name(),
                    new PeerMessage.Refused(LACKS_UPDATES.formatted(stranger.get())));
            return;
        }
        var refusal =
                context.removalDecision.keepsOut(
                        replica, brings, context.membership(), context.delivered());
        if (refusal.isPresent()) {
            context.send(replica.name(), new PeerMessage.Refused(refusal.get()));
            context.removalDecision
                    .replaced(replica, context.membership())
                    .ifPresent(earlier -> writer.issue(new Transaction.Forgotten(earlier)));
        } else if (upgradeHandler.admits(replica, role)
                && writer.issue(new Transaction.Joined(replica, brings, role)).isEmpty()) {
            upgradeHandler.joined(replica);
        }
    }

    /// An edge of another site whose updates this hub lacks, and a joining edge has from a copied
    /// disk or from its earlier site. The joiner would not pass them on, and the removal of that
    /// edge would not ask it.
    private Optional<ReplicaId> edgeWithUnsent(ReplicaId joiner, Role role, VectorClock brings) {
        var membership = context.membership();
        return context.delivered().lacking(brings).replicas().stream()
                .filter(membership::isEdge)
                .filter(edge -> !edge.name().equals(joiner.name()))
                .filter(edge -> !role.sharesSiteWith(membership.role(edge)))
                .findFirst();
    }

    /// A node that has been a member may always return, because it may have unsent writes.
    private boolean isFullFor(String name) {
        var membership = context.membership();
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
        return !context.life.hasEnded()
                && (context.life.isComplete()
                        ? context.membership().contains(asker) || context.peers.isComplete(asker)
                        : context.life.phase() == Phase.JOINING);
    }
}
