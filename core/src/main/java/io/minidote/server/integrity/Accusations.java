package io.minidote.server.integrity;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Faults;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The claims of peers that this replica has to drop its data and start over.
///
/// The other hubs are _witnesses_. A claim is obeyed at once if all of them make it, too. Otherwise
/// it must be repeated after they had the time to speak, and no reachable witness may contradict
/// it. A member that has forgotten this replica answers each greeting by saying so. A complete
/// member that greets without that claim therefore contradicts it.
///
/// Example: a has forgotten b and c by force, and tells both. They would vouch for each other for
/// ever. So a replica that keeps being accused tells its members, and is no witness for them.
///
/// A claim names one replica. Messages go to the name of a node, so a late one could otherwise
/// reach the successor.
///
/// Honest members also dispute a node whose admitting member has lost its disk before the others
/// heard of the join. Until that node reaches one of them, it works apart, together with the nodes
/// that it has admitted. A member that reports a false vector clock can make a node join again with
/// its data.
public final class Accusations {

    /// Times, in greetings: for the witnesses to speak, until a claim lapses, and for which a
    /// dispute is still shown.
    private static final int HEARING = 2;

    private static final int LAPSE = 5;
    private static final int SHOWN = 600;

    private static final int MOST_CLAIMS = 256;

    private record Claim(Instant first, Instant last, String text) {}

    private record Shown(Faults.Dispute dispute, Instant at) {}

    private final ReplicaId self;
    private final Presence peers;
    private final Times time;
    private final Contents data;
    private final ReplicaOutput output;
    private final Map<ReplicaId, Claim> claims = new TreeMap<>();
    private final Map<ReplicaId, Shown> disputes = new TreeMap<>();

    /// The members that are accused themselves, with the time at which they last said so.
    private final Map<ReplicaId, Instant> accused = new TreeMap<>();

    public Accusations(
            ReplicaId self, Presence peers, Times time, Contents data, ReplicaOutput output) {
        this.self = self;
        this.peers = peers;
        this.time = time;
        this.data = data;
        this.output = output;
    }

    /// Records the claim that the cluster continues without this replica.
    ///
    /// @return whether to obey it
    public boolean isUpheld(ReplicaId peer, String text) {
        return isUpheld(peer, text, _ -> true);
    }

    /// Records a claim that this replica will not obey by itself. It still ceases to be a witness.
    public void note(ReplicaId peer, String text) {
        var _ = isUpheld(peer, text);
    }

    /// The same for a claim that only some witnesses can contradict.
    public boolean isUpheld(ReplicaId peer, String text, Predicate<ReplicaId> knowsBetter) {
        var before = claims.get(peer);
        if (before == null && claims.size() == MOST_CLAIMS) {
            return false;
        }
        var first = before == null ? time.steady() : before.first();
        claims.put(peer, new Claim(first, time.steady(), text));
        var witnesses = witnesses();
        if (!isOver(first, HEARING)) {
            return witnesses.isEmpty();
        }
        for (var member : data.membership().hubs()) {
            if (!member.name().equals(self.name())) {
                output.send(member.name(), new PeerMessage.Accused());
            }
        }
        var against = witnesses.stream().filter(this::isReachable).filter(knowsBetter).toList();
        show(peer, text, against);
        return against.isEmpty();
    }

    /// Whether to take in a transaction, which may end this replica.
    public boolean admits(Tagged<Transaction> tagged) {
        if (tagged.payload() instanceof Transaction.Changes) {
            return true; // nearly always
        }
        var ends =
                switch (tagged.payload()) {
                    case Transaction.Forgotten(var replica) -> replica.equals(self);
                    case Transaction.Retired(var replica, var at) ->
                            replica.equals(self) || data.delivered().get(replica) > at;
                    default -> false;
                };
        return !ends
                || isUpheld(
                        tagged.first().replica(),
                        "its update %s removes this replica".formatted(tagged.first()));
    }

    /// The same for a fetched state.
    public boolean admits(View theirs, ReplicaId donor) {
        var members = theirs.membership();
        return !members.isForgotten(self) && members.cutOff(data.delivered()).isEmpty()
                || isUpheld(donor, "its state removes this replica");
    }

    void accused(ReplicaId member) {
        if (data.membership().remains(member)) {
            accused.put(member, time.steady());
        }
    }

    public boolean isEmpty() {
        return claims.isEmpty();
    }

    boolean hasClaimOf(ReplicaId peer) {
        return claims.containsKey(peer);
    }

    /// Drops the claims that were not repeated. They are shown if this replica still has a witness.
    void tick() {
        accused.values().removeIf(at -> isOver(at, LAPSE));
        claims.forEach((peer, claim) -> {
            if (isOver(claim.last(), LAPSE)) {
                show(peer, claim.text(), witnesses().stream().filter(this::isReachable).toList());
            }
        });
        claims.values().removeIf(claim -> isOver(claim.last(), LAPSE));
        disputes.values().removeIf(shown -> isOver(shown.at(), SHOWN));
    }

    private void show(ReplicaId peer, String text, List<ReplicaId> against) {
        if (!against.isEmpty() && data.membership().remains(peer)) {
            disputes.put(peer, new Shown(new Faults.Dispute(peer, text, against), time.steady()));
        }
    }

    List<Faults.Dispute> disputes() {
        return disputes.values().stream()
                .map(Shown::dispute)
                .filter(dispute -> data.membership().remains(dispute.peer()))
                .toList();
    }

    private List<ReplicaId> witnesses() {
        var witnesses = new ArrayList<>(data.membership().hubs());
        witnesses.removeIf(member ->
                member.name().equals(self.name())
                        || claims.containsKey(member)
                        || accused.containsKey(member));
        return witnesses;
    }

    private boolean isReachable(ReplicaId member) {
        return peers.isComplete(member);
    }

    private boolean isOver(Instant since, int greetings) {
        return !time.steady().isBefore(since.plus(time.greetings(greetings)));
    }
}
