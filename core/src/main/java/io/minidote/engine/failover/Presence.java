package io.minidote.engine.failover;

import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The other members that are connected, that answer, and that are ready for clients. A hub counts
/// only hubs, and an edge its own site.
final class Presence {
    /// A member that has sent nothing for this number of greetings does not answer.
    private static final int SILENT_AFTER = 3;

    private static final class Contact {
        /// Unknown before its first message.
        @Nullable ReplicaId replica;

        final Instant connected;
        Instant heard;
        boolean isMute;

        Contact(Instant connected) {
            this.connected = connected;
            heard = connected;
        }
    }

    private final ReplicaContext context;

    /// The peers that the link has a connection to, by name.
    private final Map<String, Contact> contacts = new TreeMap<>();

    /// The time at which each peer last said that it is not ready.
    private final Map<String, Instant> unready = new TreeMap<>();

    /// The members that were connected before a stall. The link needs a moment to find them again.
    private List<ReplicaId> expected = List.of();

    private List<String> connecting = List.of();
    private Instant stalled = Instant.EPOCH;
    private Instant now = Instant.EPOCH;
    private Instant lastTick = Instant.EPOCH;

    Presence(ReplicaContext context) {
        this.context = context;
    }

    /// The time without this replica's own pauses, in which it could hear no member.
    Instant now() {
        return now;
    }

    boolean isOlder(Instant then, int greetings) {
        return !now.isBefore(then.plus(context.time.greetings(greetings)));
    }

    /// @return whether this replica has paused
    boolean tick() {
        var passed = Duration.between(lastTick, context.time.steady());
        var most = context.settings.limits().helloEvery();
        var isLong = passed.compareTo(most) > 0;
        lastTick = context.time.steady();
        now = now.plus(isLong ? most : passed);
        return isLong;
    }

    void connected(String peer) {
        contacts.put(peer, new Contact(now));
    }

    void connecting(List<String> peers) {
        connecting = peers;
    }

    void disconnected(String peer) {
        contacts.remove(peer);
        unready.remove(peer);
    }

    void stalled() {
        expected = connected();
        stalled = now;
    }

    void heard(ReplicaId peer) {
        var contact = contacts.get(peer.name());
        if (contact != null) {
            contact.replica = peer;
            contact.heard = now;
            contact.isMute = false;
        }
    }

    /// A member has let a wait expire. No other one waits for it before its next message. A member
    /// that has connected since the wait `began` has not had its time.
    void mute(ReplicaId member, Instant began) {
        var contact = contacts.get(member.name());
        if (contact != null && !contact.connected.isAfter(began)) {
            contact.isMute = true;
        }
    }

    void told(ReplicaId peer, boolean isReady) {
        if (isReady) {
            unready.remove(peer.name());
        } else {
            unready.put(peer.name(), now);
        }
    }

    List<ReplicaId> others() {
        return context.countedMembers().stream()
                .filter(member -> !member.name().equals(context.self.name()))
                .toList();
    }

    List<ReplicaId> connected() {
        return others().stream().filter(this::isConnected).toList();
    }

    /// The members that are connected or connecting.
    List<ReplicaId> reachable() {
        return others().stream().filter(each -> isConnected(each) || isConnecting(each)).toList();
    }

    private boolean isConnected(ReplicaId member) {
        return isExpected(member) || contact(member) != null;
    }

    private boolean isConnecting(ReplicaId member) {
        return connecting.contains(member.name()) && !contacts.containsKey(member.name());
    }

    /// The connected members that have sent a message lately.
    List<ReplicaId> answering() {
        return others().stream().filter(this::answers).toList();
    }

    /// Whether nothing of a member has arrived for two intervals of reports. That is normal unless
    /// it writes.
    boolean isQuiet(ReplicaId member) {
        var contact = contact(member);
        var pause = context.time.reports(2);
        return contact == null
                || !now.isBefore(contact.heard.plus(pause))
                        && !context.transit.isArrivingInPieces(member.name());
    }

    boolean isReady(ReplicaId member) {
        var told = unready.get(member.name());
        return answers(member) && (told == null || isOlder(told, SILENT_AFTER));
    }

    private boolean answers(ReplicaId member) {
        var contact = contact(member);
        return isExpected(member)
                || contact != null && !contact.isMute && !isOlder(contact.heard, SILENT_AFTER);
    }

    private boolean isExpected(ReplicaId member) {
        return expected.contains(member) && !isOlder(stalled, SILENT_AFTER);
    }

    /// Null also if the name has passed to another replica.
    private @Nullable Contact contact(ReplicaId member) {
        var contact = contacts.get(member.name());
        return contact != null && (contact.replica == null || contact.replica.equals(member))
                ? contact
                : null;
    }
}
