package io.minidote.server.peers;

import io.minidote.broadcast.Contact;
import io.minidote.clock.ReplicaId;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The facts about one other replica. All times are steady times.
final class PeerReplica implements Contact {

    /// The report of a member that it hears a replica.
    record Hearsay(ReplicaId by, Instant at) {}

    private final ReplicaId replica;
    private final Predicate<PeerReplica> isReached;

    /// The beginning of its messages without an absence; null while it is absent.
    @Nullable Instant heardSince;

    /// The arrival of its latest message, or the end of the quiet pace if that is later.
    private Instant heardAt = Instant.MIN;

    /// Null unless a member has lately reported it, and it is a member itself.
    @Nullable Hearsay hearsay;

    /// While it is heard and no member: the first report of each member that hears it, too.
    final Map<ReplicaId, Instant> firstReports = new TreeMap<>();

    /// Across an uplink: the latest contact of this edge with that hub, or of that edge with any
    /// hub.
    @Nullable Instant visitedAt;

    /// Its latest message of this cluster; null before the first, and after the exchange has ended.
    private @Nullable Instant exchangedAt;

    private Instant connectedAt = Instant.MIN;
    private @Nullable Instant reportedAt;
    private SortedSet<ReplicaId> hears = Collections.emptySortedSet();

    /// Null unless it is at the quiet pace. Then its connection stands for its greetings, and this
    /// is the time at which that was last checked. A quiet peer is heard, connected and has
    /// reported.
    private @Nullable Instant vouchedAt;

    PeerReplica(ReplicaId replica, Predicate<PeerReplica> isReached) {
        this.replica = replica;
        this.isReached = isReached;
    }

    void heard(Instant now) {
        heardAt = now;
    }

    void exchanged(Instant now) {
        if (exchangedAt == null) {
            connectedAt = now;
        }
        exchangedAt = now;
    }

    void reported(SortedSet<ReplicaId> heard, Instant now) {
        hears = heard;
        reportedAt = now;
    }

    void disconnect() {
        exchangedAt = null;
    }

    void dropReport() {
        reportedAt = null;
        hears = Collections.emptySortedSet();
    }

    // --- the pace

    boolean isQuiet() {
        return vouchedAt != null;
    }

    void vouch(Instant now) {
        vouchedAt = now;
    }

    /// From now on its silence counts, beginning at the latest check of its connection.
    void endQuiet() {
        heardAt = lastContact();
        reportedAt = reportedAt();
        vouchedAt = null;
    }

    private Instant orVouched(Instant at) {
        return vouchedAt != null && vouchedAt.isAfter(at) ? vouchedAt : at;
    }

    // --- answers

    Instant lastMessage() {
        return heardAt;
    }

    Instant lastContact() {
        return orVouched(heardAt);
    }

    Instant lastExchange() {
        return exchangedAt == null ? Instant.MIN : orVouched(exchangedAt);
    }

    boolean isHeard() {
        return heardSince != null;
    }

    @Override
    public ReplicaId replica() {
        return replica;
    }

    @Override
    public boolean isConnected() {
        return exchangedAt != null;
    }

    @Override
    public Instant connectedAt() {
        return connectedAt;
    }

    @Override
    public boolean isReached() {
        return isReached.test(this);
    }

    @Override
    public @Nullable Instant reportedAt() {
        return reportedAt == null ? null : orVouched(reportedAt);
    }

    @Override
    public SortedSet<ReplicaId> hears() {
        return hears;
    }
}
