package io.minidote.server.integrity;

import io.minidote.base.Capability;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.RunHistory;
import io.minidote.membership.RunRecords;
import io.minidote.replica.Faults;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Inbox;
import io.minidote.server.data.OriginRuns;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.integrity.HistoryConflicts.Conflict;
import io.minidote.server.integrity.HistoryConflicts.Proof;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Refuses the updates that a replica has made on an earlier copy of its disk, from any sender.
///
/// Such a replica uses its dots again, and writes without events that are stable here. Four rules
/// keep both out, and none has a timer:
///
/// 1. A transaction has seen the receiver's stable events.
/// 2. A batch names the run of the event before it, and the receiver has the same run there.
/// 3. A transaction names the runs that it depends on, and the receiver has the same ones.
/// 4. Two peers compare the last run of each origin when they meet, and when the third rule has
///    refused a transaction. That shows whose history differs.
///
/// A fetched state must pass the first two as well, and the data here must pass the first with the
/// stable events of that state. After a violation the two peers are in _conflict_: they exchange no
/// data, and tell each other so. An edge yields to its hub, and a hub to a majority. It then starts
/// over, and reissues its writes. A tie needs an operator.
///
/// The majority counts hubs by name, and without the origin. At a tie a hub yields to hubs that
/// have never admitted it. Other ties need `rebuild`, which then waits for no confirmation: one
/// faulty member must not end another. An accused origin admits no member, because that member
/// would vouch for it.
///
/// For the third rule, a frame has one mark for all runs that its dependencies have entered since
/// the previous frame. The receiver computes the same from its own runs at the delivery. A batch
/// ends behind the first frame of a run.
///
/// A fetched state must have the same run at the last common event of each origin, and waiting
/// frames of another run are dropped. A merge in place reads the runs only during its pause. So it
/// first waits for a new comparison with the donor, which usually saves that pause.
public final class FalseHistories {

    /// The greetings after which a claim that is not repeated lapses.
    private static final int LAPSE = 5;

    /// The claim of a hub.
    ///
    /// @param isMember whether that hub counts this replica as a member
    private record Vote(ReplicaId origin, boolean isMember, Instant at) {}

    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Presence peers;
    private final Times time;
    private final Contents data;
    private final ReplicaOutput output;
    private final Inbox inbox;
    private final OriginRuns originRuns;
    private final OwnHistory history;
    private final HistoryConflicts conflicts;
    private final Accusations accusations;

    /// The peers whose last runs have arrived since they were last unreachable.
    private final Set<ReplicaId> compared = new TreeSet<>();

    /// The peers that have to answer, even if no run is known here.
    private final Set<ReplicaId> doubted = new TreeSet<>();

    private final Map<ReplicaId, Vote> votes = new TreeMap<>();

    public FalseHistories(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Presence peers,
            Times time,
            Contents data,
            ReplicaOutput output,
            Inbox inbox,
            OriginRuns originRuns,
            OwnHistory history,
            HistoryConflicts conflicts,
            Accusations accusations) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.data = data;
        this.output = output;
        this.inbox = inbox;
        this.originRuns = originRuns;
        this.history = history;
        this.conflicts = conflicts;
        this.accusations = accusations;
    }

    // --- frames

    /// Whether a frame may follow the events here.
    ///
    /// @param run the mark of the run of the event before it
    public boolean continues(ReplicaId sender, Dot first, int run) {
        var origin = first.replica();
        var before = first.counter() - 1;
        if (!originRuns.contradicts(origin, before, run)) {
            return true;
        }
        if (before <= delivered(origin)) {
            found(sender, first, Proof.OTHER_RUN);
        } else {
            // The waiting ones may be the false ones. Both senders are asked again.
            inbox.drop(origin);
        }
        return false;
    }

    private long delivered(ReplicaId origin) {
        return data.delivered().get(origin);
    }

    /// The broadcast has refused a frame that has not seen the stable events.
    public void unseen(ReplicaId sender, Frame frame) {
        found(sender, frame.first(), Proof.UNSEEN_STABLE);
    }

    // --- states

    /// Whether a fetched state may be merged.
    ///
    /// @param isWhole false if only its header was read
    public boolean admits(SavedState theirs, boolean isWhole, ReplicaId donor) {
        if (!Capability.CHAINED_BATCHES.isIn(settings.release().level())) {
            return true;
        }
        // The updates of a replica that a copy has admitted fail too, but that is not the cause.
        var origins = new ArrayList<>(theirs.view().clock().replicas());
        var knowsDependencies = !data.membership().isScoped(donor);
        origins.sort(Comparator.comparing(origin -> !data.membership().contains(origin)));
        for (var origin : origins) {
            var count = theirs.view().clock().get(origin);
            var both = Math.min(count, delivered(origin));
            if (isWhole && both > 0 && hasOtherRun(theirs, origin, both)) {
                found(donor, new Dot(origin, both), Proof.OTHER_DATA);
            } else if (count > both && knowsDependencies && lacksStable(theirs, origin)) {
                found(donor, new Dot(origin, both + 1), Proof.UNSEEN_STABLE);
            } else if (isWhole
                    && count > both
                    && inbox.waits(origin)
                    && hasOtherRun(theirs, origin, count)) {
                inbox.drop(origin); // they would continue the state's events
            }
        }
        missingStableOf(theirs.view()).ifPresent(at -> found(donor, at, Proof.UNSEEN_STABLE));
        return !conflicts.contains(donor);
    }

    private boolean hasOtherRun(SavedState theirs, ReplicaId origin, long counter) {
        var view = theirs.view();
        var runs =
                RunRecords.runs(
                        view.read(RunRecords.key(origin)), view.read(RunHistory.key(origin)));
        return originRuns.contradicts(origin, counter, runs.markAt(counter));
    }

    /// Whether a state shows that an origin's events beyond those here lack stable ones.
    private boolean lacksStable(SavedState theirs, ReplicaId origin) {
        return !data.membership().retired().containsKey(origin)
                && lack(
                        originRuns.mustHaveSeen(origin),
                        theirs.heads().getOrDefault(origin, Head.START),
                        new RunRecords(theirs.view().read(RunRecords.key(origin))),
                        delivered(origin));
    }

    /// An event here that a state has not, and that was made without the stable events of that
    /// state. The state has dropped their traces, so a merge would undo their removals.
    ///
    /// The events of a forgotten origin may lie beyond its cut, and so may the admission of an
    /// origin that the state does not know. That has its own remedy.
    private Optional<Dot> missingStableOf(View theirs) {
        return data.delivered().replicas().stream()
                .filter(origin ->
                        delivered(origin) > theirs.clock().get(origin)
                                && theirs.membership().remains(origin)
                                && data.membership().remains(origin)
                                && originRuns.followsStable(origin)
                                && (origin.equals(self) || data.scope().isAll())
                                && lack(
                                        theirs.stable(),
                                        data.head(origin),
                                        new RunRecords(data.get(RunRecords.key(origin))),
                                        theirs.clock().get(origin)))
                .findFirst()
                .map(origin -> new Dot(origin, theirs.clock().get(origin) + 1));
    }

    /// Whether the events of an origin behind the `common` ones lack stable ones. Data has the
    /// dependencies of the last event, and their number for the first event of each run.
    private static boolean lack(VectorClock stable, Head last, RunRecords runs, long common) {
        return !last.after().isEmpty() && !last.after().covers(stable)
                || runs.eventsAtRunAfter(common).orElse(Long.MAX_VALUE) < stable.total();
    }

    // --- the comparison of two peers

    /// Compares before the first report to a peer: the peer sends no data before that report.
    public void greet(String name) {
        peers.replicaOf(name)
                .or(() ->
                        data.membership().remaining().stream()
                                .filter(it -> it.name().equals(name))
                                .findFirst())
                .ifPresent(this::ask);
    }

    /// Asks a peer for its last runs, unless they have arrived. A replica that knows no run need
    /// not ask: a peer with another history knows one.
    private void ask(ReplicaId peer) {
        if (!compared.contains(peer) && areRead()) {
            var own = lastRuns(true);
            if (own.marks().isEmpty() && !doubted.contains(peer)) {
                compared.add(peer);
            } else {
                output.send(peer.name(), own);
            }
        }
    }

    /// The data of a peer may have changed since the last comparison.
    public void compareAgain(ReplicaId peer) {
        compared.remove(peer);
        doubted.add(peer);
        ask(peer);
    }

    /// A peer that has forgotten this replica is heard, but never answers.
    public boolean awaitsAnswerOf(ReplicaId peer) {
        return !compared.contains(peer)
                && areRead()
                && isHeard(peer)
                && !accusations.hasClaimOf(peer);
    }

    /// A connection has begun or ended.
    public void reset(String peer) {
        compared.removeIf(it -> it.name().equals(peer));
    }

    private PeerMessage.LastRuns lastRuns(boolean asks) {
        var view = data.published();
        var clock = VectorClock.EMPTY;
        var marks = new TreeMap<ReplicaId, Integer>();
        for (var origin : view.membership().members()) {
            var count = view.clock().get(origin);
            if (count > 0) {
                clock = clock.with(origin, count);
                var mark = originRuns.markAt(origin, count);
                if (mark != RunHistory.FIRST_RUN) {
                    marks.put(origin, mark);
                }
            }
        }
        return new PeerMessage.LastRuns(asks, clock, marks);
    }

    /// For each origin, the peer with more events can judge. So each side gets the other's runs.
    void received(ReplicaId peer, PeerMessage.LastRuns theirs) {
        theirs.clock()
                .forEach((origin, count) -> {
                    var mark = theirs.marks().getOrDefault(origin, RunHistory.FIRST_RUN);
                    if (count <= delivered(origin) && originRuns.contradicts(origin, count, mark)) {
                        found(peer, new Dot(origin, count), Proof.OTHER_DATA);
                    }
                });
        if (theirs.asks()) {
            output.send(peer.name(), lastRuns(false));
        } else {
            compared.add(peer);
            doubted.remove(peer);
        }
    }

    // --- conflicts

    private void found(ReplicaId peer, Dot at, Proof proof) {
        var conflict = new Conflict(at, proof, time.steady());
        if (!peer.equals(self) && conflicts.add(peer, conflict)) {
            output.note(
                    ("%s has another history of %s than this node, at or before number %d: a"
                                    + " restored or copied disk has written. No updates pass"
                                    + " between the two. If no side starts over by itself, run"
                                    + " minidote rebuild at the members of one side")
                            .formatted(peer, at.replica(), at.counter()));
            tell(peer, conflict);
        }
    }

    private void tell(ReplicaId peer, Conflict conflict) {
        var membership = data.membership();
        var isForEdge = peers.isOrWasEdge(peer) && !peers.isEdge();
        if (!areRead() || life.hasEnded() || isForEdge && !speaksForHubs()) {
            return;
        }
        var origin = conflict.at().replica();
        output.holdSend(
                peer.name(),
                new PeerMessage.Diverged(
                        conflict.at(),
                        delivered(origin),
                        data.get(RunHistory.key(origin)).value(),
                        conflict.proof() != Proof.CLAIM,
                        membership.contains(peer)));
    }

    /// Whether the hubs agree on the history here. Until then an edge may have the only true one.
    private boolean speaksForHubs() {
        return life.may(Work.MAINTAIN)
                && accusations.isEmpty()
                && peers.hearsMajority()
                && peers.heardHubs().stream()
                        .noneMatch(hub ->
                                conflicts.contains(hub)
                                        || history.compares(hub) && !hub.equals(self));
    }

    /// Handles the claim of a peer.
    ///
    /// @return whether this replica has to yield
    boolean received(ReplicaId peer, PeerMessage.Diverged claim) {
        var now = time.steady();
        if (claim.isFinding()) {
            var conflict = new Conflict(claim.at(), Proof.CLAIM, now);
            if (conflicts.add(peer, conflict)) {
                output.note(
                        "%s refuses this node's history of %s, at or before number %d: see minidote status"
                                .formatted(peer, claim.at().replica(), claim.at().counter()));
                tell(peer, conflict);
            }
        }
        return conflicts.contains(peer)
                && count(peer, claim.at().replica(), claim.isMember())
                && (peers.isEdge() || isOutvoted(claim.at().replica()));
    }

    /// A member's runs have shown that this replica is a copy.
    ///
    /// @return whether most hubs say so
    boolean accusedBy(ReplicaId member) {
        return count(member, self, true) && isOutvoted(self);
    }

    /// Whether a hub refuses this replica's own history.
    public boolean isAccused() {
        return votes.values().stream().anyMatch(vote -> vote.origin().equals(self));
    }

    /// @return whether the peer has a vote
    private boolean count(ReplicaId peer, ReplicaId origin, boolean isMember) {
        var isHub = peers.isCompleteHub(peer);
        if (isHub) {
            votes.put(peer, new Vote(origin, isMember, time.steady()));
        }
        return isHub;
    }

    /// Whether most hubs refuse the history here. The origin has no vote: a copy of it may be on
    /// each side. At a tie, a replica yields to hubs that have never admitted it.
    private boolean isOutvoted(ReplicaId origin) {
        var voters = new TreeSet<String>();
        data.membership().hubs().forEach(hub -> voters.add(hub.name()));
        voters.add(self.name());
        voters.remove(origin.name());
        var against = new TreeMap<String, Vote>();
        votes.forEach((hub, vote) -> {
            if (voters.contains(hub.name())) {
                against.put(hub.name(), vote);
            }
        });
        return 2 * against.size() > voters.size()
                || !against.isEmpty()
                        && 2 * against.size() == voters.size()
                        && against.values().stream().noneMatch(Vote::isMember);
    }

    /// Runs once in each greeting interval.
    ///
    /// @param hasOtherHashes whether the hash chains of a peer differ from those here
    void tick(Predicate<ReplicaId> hasOtherHashes) {
        var heard = peers.heard();
        compared.removeIf(peer ->
                !heard.contains(peer) || hasOtherHashes.test(peer) && !conflicts.contains(peer));
        doubted.retainAll(heard);
        votes.values().removeIf(vote -> hasLapsed(vote.at()));
        conflicts.removeIf(each ->
                !isHeard(each.getKey())
                        || each.getValue().proof() == Proof.CLAIM
                                && hasLapsed(each.getValue().since()));
        conflicts.all().forEach(this::tell);
        heard.stream().filter(peers::isConnected).forEach(this::ask);
    }

    private boolean isHeard(ReplicaId peer) {
        return peers.heard().contains(peer) && !data.membership().isForgotten(peer);
    }

    private boolean hasLapsed(Instant at) {
        return !time.steady().isBefore(at.plus(time.greetings(LAPSE)));
    }

    /// Whether all peers read the messages. Their own announcements don't tell: while a level is
    /// held, a peer may have gone back to its earlier release.
    private boolean areRead() {
        return Capability.CHAINED_BATCHES.isIn(data.level());
    }

    // --- status

    List<Faults.Fork> forks() {
        var forks = new ArrayList<Faults.Fork>();
        conflicts
                .all()
                .forEach((peer, conflict) -> forks.add(new Faults.Fork(conflict.at(), peer, true)));
        return forks;
    }

    /// The first refused update of each origin.
    List<Faults.Held> held() {
        var held = new TreeMap<ReplicaId, Faults.Held>();
        for (var conflict : conflicts.all().values()) {
            why(conflict.proof())
                    .filter(_ -> !data.delivered().contains(conflict.at()))
                    .map(why -> new Faults.Held(conflict.at(), why, Faults.Held.Cause.COPY))
                    .ifPresent(it -> held.putIfAbsent(conflict.at().replica(), it));
        }
        return List.copyOf(held.values());
    }

    private static Optional<String> why(Proof proof) {
        return switch (proof) {
            case CLAIM, OTHER_DATA -> Optional.empty();
            case OTHER_RUN -> Optional.of("follows other updates than this node has");
            case UNSEEN_STABLE -> Optional.of("was made without updates that all members had");
        };
    }
}
