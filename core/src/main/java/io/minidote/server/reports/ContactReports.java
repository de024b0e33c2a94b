package io.minidote.server.reports;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Stability;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Time;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The reports while members are absent: which replicas this one hears, and the most that all
/// others can have from it. With them the others remove expired keys that the absent ones can't
/// know.
final class ContactReports {

    private final Settings settings;
    private final Presence peers;
    private final Time time;
    private final Knowledge knowledge;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final OwnClocks clocks;

    /// The time from which on members that were silent are asked for their time again.
    private final Map<ReplicaId, Instant> asked = new TreeMap<>();

    ContactReports(
            Settings settings,
            Presence peers,
            Time time,
            Knowledge knowledge,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            OwnClocks clocks) {
        this.settings = settings;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.clocks = clocks;
    }

    /// The replicas that this one hears, and the most that all others can have from it; empty if no
    /// member is silent.
    Optional<Stability.Contacts> contacts() {
        var membership = data.membership();
        if (membership.members().isEmpty() || !peers.isListening() || peers.hearsAll()) {
            return Optional.empty();
        }
        return Optional.of(tellContacts());
    }

    private Stability.Contacts tellContacts() {
        var heard = peers.heard();
        var moment = data.published().time();
        exchange.bounds().told(heard, moment);
        return new Stability.Contacts(moment, heard, exchange.bounds().given(heard));
    }

    /// @param reached the time of the receiver that this replica confirms
    /// @param asks whether the receiver has to confirm the time of this replica
    PeerMessage.Contacts contacts(
            String peer, Stability.Contacts contacts, HybridTime reached, boolean asks) {
        return new PeerMessage.Contacts(
                clocks.abridged(data.published().clock(), peer),
                clocks.abridged(clocks.floor(), peer),
                contacts.time(),
                contacts.heard(),
                clocks.abridged(contacts.given(), peer),
                reached,
                asks);
    }

    /// Whether updates may be sent to a replica. One that was silent must first confirm the time,
    /// and is asked to.
    boolean mayGive(ReplicaId replica) {
        if (exchange.bounds().mayGive(replica)) {
            asked.remove(replica);
            return true;
        }
        if (!time.steady().isBefore(asked.getOrDefault(replica, Instant.MIN))
                && peers.heard().contains(replica)) {
            asked.put(replica, time.steady().plus(settings.limits().retryAfter()));
            send(replica, HybridTime.ZERO, true);
        }
        return false;
    }

    private void send(ReplicaId to, HybridTime reached, boolean asks) {
        output.send(to.name(), contacts(to.name(), tellContacts(), reached, asks));
    }

    /// Handles a report of the replicas that a peer hears.
    void received(ReplicaId from, PeerMessage.Contacts contacts) {
        time.follow(contacts.time());
        exchange.bounds().reached(from, contacts.time().max(contacts.reached()));
        if (contacts.asks()) {
            send(from, contacts.time(), false);
        }
        var membership = data.membership();
        var clock = membership.completed(contacts.clock());
        if (membership.contains(from) && data.published().membership().cutOff(clock).isEmpty()) {
            var report =
                    new Stability.Report(
                            clock,
                            membership.completed(contacts.floor()),
                            contacts.time(),
                            Optional.of(
                                    new Stability.Contacts(
                                            contacts.time(),
                                            contacts.heard(),
                                            membership.completed(contacts.given()))));
            knowledge.report(from, report, data.delivered());
        }
    }
}
