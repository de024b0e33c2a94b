package io.minidote.server.members;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Member;
import io.minidote.membership.Membership;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.scope.EdgeScope;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Inbox;
import io.minidote.server.data.Issuer;
import io.minidote.server.data.Merges;
import io.minidote.server.data.OwnWrites;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.WriteCopies;
import io.minidote.server.data.Writer;
import io.minidote.server.duties.RightsHandler;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.integrity.Accusations;
import io.minidote.server.integrity.FalseHistories;
import io.minidote.server.integrity.HistoryConflicts;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.Life;
import io.minidote.server.peers.Greeted;
import io.minidote.server.peers.Peers;
import io.minidote.server.time.Times;
import io.minidote.strong.StrongHandler;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Supplier;

/// The changes of the members: joins, leaves, removals and folds, the announcements of each, and
/// the return of a node that was forgotten.
///
/// The members themselves are data: only delivered transactions change the [Membership]. All state
/// of this part may be lost in a crash, and the next steps follow from that data again.
public final class Members implements Admissions {

    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final WriteCopies copies;
    private final Issuer issuer;

    /// At most one cluster is founded for each list of founders.
    private final JoinDecision joinDecision;

    /// No member is forgotten while this replica or a reachable member hears it, unless it is
    /// expelled.
    private final RemovalDecision removalDecision;

    private final GrantHandler grants;
    private final JoinHandler joins;
    private final LeaveHandler leaves;

    /// After its report on a leaving member, this replica accepts no more of it than the cut needs.
    private final RemovalHandler removals;

    private final AbsentEdges absentEdges;
    private final ScopeChange scopeChange;
    private final FoldHandler folds;
    private final UpgradeHandler upgrades;
    private final SiteAnnouncement site;

    /// An archived update is reissued at most once, and only when its earlier replicas are retired.
    private final ReissueHandler reissues;

    private final ReissueFloor reissueFloor;
    private final ReturnHandler returns;

    public Members(
            ReplicaId self,
            Settings settings,
            Life life,
            Peers peers,
            Times time,
            Known knowledge,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            Inbox inbox,
            Merges merges,
            WriteCopies copies,
            OwnWrites ownWrites,
            OwnHistory history,
            HistoryConflicts conflicts,
            Writer writer,
            RightsHandler rightsHandler,
            StrongHandler strong,
            Accusations accusations,
            FalseHistories histories) {
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.copies = copies;
        issuer = writer;
        joinDecision = new JoinDecision(self, settings, peers);
        removalDecision = new RemovalDecision(self, settings.limits(), peers);
        leaves =
                new LeaveHandler(
                        self,
                        life,
                        peers,
                        time,
                        knowledge,
                        data,
                        exchange,
                        output,
                        history,
                        conflicts,
                        removalDecision,
                        writer,
                        rightsHandler,
                        strong);
        var neighbourWait = new NeighbourWait(peers, time, knowledge, data);
        removals =
                new RemovalHandler(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        knowledge,
                        data,
                        exchange,
                        output,
                        inbox,
                        ownWrites,
                        conflicts,
                        removalDecision,
                        neighbourWait,
                        writer,
                        leaves,
                        accusations);
        scopeChange = new ScopeChange(self, life, peers, data);
        absentEdges = new AbsentEdges(settings, peers, time, knowledge, data, output);
        site = new SiteAnnouncement(self, peers, data, copies);
        folds = new FoldHandler(life, peers, time, knowledge, data, exchange, merges, writer);
        upgrades =
                new UpgradeHandler(self, settings, life, peers, data, output, writer, writer.limit);
        grants = new GrantHandler(settings, life, peers, data, writer);
        joins =
                new JoinHandler(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        data,
                        exchange,
                        output,
                        conflicts,
                        joinDecision,
                        removalDecision,
                        neighbourWait,
                        writer,
                        removals,
                        upgrades,
                        grants,
                        histories);
        reissueFloor = new ReissueFloor(time, data);
        reissues =
                new ReissueHandler(
                        self,
                        life,
                        time,
                        data,
                        output,
                        removalDecision,
                        writer,
                        writer.evictor,
                        reissueFloor);
        returns =
                new ReturnHandler(
                        self, life, data, output, ownWrites, removals.removalWait, reissueFloor);
    }

    // --- a step

    public void tick() {
        removals.removalWait.tick();
    }

    /// Takes the steps that are due. Removals come before joins, because a join may wait for the
    /// name of a removed member.
    public void step() {
        scopeChange.check();
        issuer.perform(absentEdges);
        issuer.perform(grants);
        issuer.perform(removals);
        issuer.perform(folds);
        folds.sweep();
        issuer.perform(joins);
        upgrades.announce();
        issuer.perform(site);
    }

    /// The phase of this replica has changed with the published view.
    public void phaseChanged() {
        joins.checkRole();
    }

    /// Follows the published view, at the end of a step.
    public void afterRelease() {
        returns.step();
    }

    public boolean isIdle() {
        return data.membership().leaving().isEmpty() && folds.isIdle() && returns.isIdle();
    }

    // --- requests of the operator and the node

    /// See [JoinDecision#declareAlone].
    public void declareAlone() {
        joinDecision.declareAlone();
    }

    public void forget(Input.Forget request) {
        removals.forget(request);
    }

    public void leave(CallId id, Instant deadline) {
        leaves.leave(id, deadline, false);
    }

    /// @param donors the members whose state this replica could fetch afterwards
    public void rebuild(Input.Rebuild request, Supplier<Set<ReplicaId>> donors) {
        leaves.rebuild(request, donors);
    }

    public void rejoin(CallId id) {
        leaves.rejoin(id);
    }

    public void wantHold(boolean holds) {
        upgrades.wantHold(holds);
    }

    /// Holds the format level or releases it, and returns the reason if that is refused.
    public Optional<Response> changeHold(boolean holds) {
        return upgrades.changeHold(holds);
    }

    /// Stores a grant, and returns the reason if that is refused.
    public Optional<Response> grant(Input.Grant request) {
        return grants.change(request);
    }

    public void reissue(Input.Reissue request) {
        reissues.reissue(request);
    }

    public void handle(Input.OfReturn input) {
        returns.handle(input);
    }

    // --- messages

    /// @param isNews whether the greeting differs from the one before
    public void greeted(Greeted greeting, boolean isNews) {
        joins.greeted(greeting, isNews);
    }

    /// A member has sent the sites of all members.
    public void toldSites(SortedMap<ReplicaId, String> sites) {
        joinDecision.nearDonors.told(sites, copies.rule().site(), time.steady());
    }

    public void received(ReplicaId from, PeerMessage.Accepts accepts) {
        upgrades.accepts(from, accepts);
    }

    /// @param brings the clock of the replica that asks
    public void askedToJoin(ReplicaId from, VectorClock brings, Role role) {
        joins.join(from, brings, role);
    }

    public void refused(String why) {
        joinDecision.refused(why);
    }

    public void received(ReplicaId from, PeerMessage.Removal removal) {
        removals.removalWait.answered(from, removal);
    }

    /// A peer reports that the cluster has forgotten this replica.
    public void forgottenBy(Envelope envelope, SortedSet<ReplicaId> remaining) {
        removals.forgottenBy(envelope, remaining);
    }

    /// Handles any message of a forgotten replica, once its forgetting is on disk.
    public void receivedOfForgotten(ReplicaId from, PeerMessage message) {
        if (data.published().membership().isForgotten(from)) {
            message.greetsAs().ifPresent(phase -> removals.hello(from, phase));
            if (message instanceof PeerMessage.Accepts accepts) {
                removals.removalWait.asked(from, accepts);
            }
        }
    }

    // --- answers

    /// See [JoinDecision#adopted].
    public long adopted() {
        return joinDecision.adopted();
    }

    /// The members for a status, with the retired ones last.
    public List<Member> status() {
        return folds.inOrder(
                removalDecision.members(
                        data.membership(), data.delivered(), knowledge::confirmedBy));
    }

    @Override
    public List<String> configured() {
        return joinDecision.configured();
    }

    @Override
    public boolean mayServe(ReplicaId asker) {
        return joins.mayServe(asker);
    }

    @Override
    public void admitted(SortedSet<ReplicaId> excused, VectorClock donor) {
        removals.admitted(excused, donor);
    }

    @Override
    public Optional<String> whyStartOver(Membership membership, VectorClock delivered) {
        return removalDecision.whyStartOver(membership, delivered);
    }

    @Override
    public void offered(ReplicaId peer, EdgeScope scope) {
        scopeChange.offered(peer, scope);
    }

    @Override
    public void tellForgotten(ReplicaId peer) {
        removals.tellForgotten(peer);
    }

    @Override
    public VectorClock floor(VectorClock clock) {
        return reissueFloor.floor(clock);
    }
}
