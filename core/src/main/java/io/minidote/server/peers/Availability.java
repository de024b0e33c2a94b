package io.minidote.server.peers;

import io.minidote.base.Durations;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The other members that are connected, that answer, and that are ready for clients. The waits of
/// clients that change nodes ask this. A hub counts only hubs, and an edge its own site.
public final class Availability {

    private final String name;
    private final PeerTable table;
    private final ExchangeLimits limits;
    private final Supplier<SortedSet<ReplicaId>> counted;
    private final Predicate<String> isArrivingInPieces;

    /// The members that were connected before a stall. The link needs a moment to find them again.
    private List<ReplicaId> expected = List.of();

    private List<String> connecting = List.of();
    private Instant stalled = Instant.EPOCH;

    /// It advances by at most one greeting in a tick.
    private Instant now = Instant.EPOCH;

    private Instant lastTick = Instant.EPOCH;

    Availability(
            String name,
            PeerTable table,
            ExchangeLimits limits,
            Supplier<SortedSet<ReplicaId>> counted,
            Predicate<String> isArrivingInPieces) {
        this.name = name;
        this.table = table;
        this.limits = limits;
        this.counted = counted;
        this.isArrivingInPieces = isArrivingInPieces;
    }

    /// The time without this replica's own pauses, in which it could hear no member.
    public Instant now() {
        return now;
    }

    public boolean isOlder(Instant then, int greetings) {
        return !now.isBefore(then.plus(Durations.times(limits.helloEvery(), greetings)));
    }

    private boolean hasLapsed(Instant then) {
        return !now.isBefore(then.plus(table.length(Silence.UNREACHABLE)));
    }

    /// @return whether this replica has paused
    boolean pass(Instant steady) {
        var passed = Duration.between(lastTick, steady);
        var isLong = passed.compareTo(limits.helloEvery()) > 0;
        lastTick = steady;
        now = now.plus(isLong ? limits.helloEvery() : passed);
        return isLong;
    }

    /// The link is opening connections to the nodes of these names.
    public void connecting(List<String> names) {
        connecting = names;
    }

    public void stalled() {
        expected = connected();
        stalled = now;
    }

    /// A member has let a wait expire. No other one waits for it before its next message. A member
    /// that has connected since the wait `began` has not had its time.
    public void mute(ReplicaId member, Instant began) {
        var session = session(member.name());
        if (session != null && !session.began.isAfter(began)) {
            session.isMute = true;
        }
    }

    public void told(ReplicaId peer, boolean isReady) {
        table.node(peer.name()).unreadyAt = isReady ? null : now;
    }

    public List<ReplicaId> others() {
        return counted.get().stream().filter(member -> !member.name().equals(name)).toList();
    }

    public List<ReplicaId> connected() {
        return others().stream().filter(this::isConnected).toList();
    }

    /// The members that are connected or connecting.
    public List<ReplicaId> reachable() {
        return others().stream().filter(each -> isConnected(each) || isConnecting(each)).toList();
    }

    private boolean isConnected(ReplicaId member) {
        return isExpected(member) || session(member) != null;
    }

    private boolean isConnecting(ReplicaId member) {
        return connecting.contains(member.name()) && session(member.name()) == null;
    }

    /// The connected members that have sent a message lately.
    public List<ReplicaId> answering() {
        return others().stream().filter(this::answers).toList();
    }

    /// Whether nothing of a member has arrived for two intervals of reports. That is normal unless
    /// it writes.
    public boolean isQuiet(ReplicaId member) {
        var session = session(member);
        var pause = Durations.times(limits.reportEvery(), 2);
        return session == null
                || !now.isBefore(session.answeredAt.plus(pause))
                        && !isArrivingInPieces.test(member.name());
    }

    public boolean isReady(ReplicaId member) {
        var node = table.nodes.get(member.name());
        return answers(member)
                && (node == null || node.unreadyAt == null || hasLapsed(node.unreadyAt));
    }

    private boolean answers(ReplicaId member) {
        var session = session(member);
        return isExpected(member)
                || session != null && !session.isMute && !hasLapsed(session.answeredAt);
    }

    private boolean isExpected(ReplicaId member) {
        return expected.contains(member) && !hasLapsed(stalled);
    }

    private PeerNode.@Nullable Session session(String peer) {
        var node = table.nodes.get(peer);
        return node == null ? null : node.session;
    }

    /// Null also if the name has passed to another replica.
    private PeerNode.@Nullable Session session(ReplicaId member) {
        var session = session(member.name());
        return session != null && (session.replica == null || session.replica.equals(member))
                ? session
                : null;
    }
}
