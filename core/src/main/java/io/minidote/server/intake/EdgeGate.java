package io.minidote.server.intake;

import io.minidote.base.Capability;
import io.minidote.broadcast.CausalBroadcast.Arrival;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.server.data.Contents;
import io.minidote.server.data.EdgeRights;
import io.minidote.server.data.Inbox;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.integrity.HeldOrigins;
import io.minidote.server.knowledge.Known;
import io.minidote.transaction.Transaction;
import java.util.Map;
import java.util.TreeMap;

/// Refuses the transactions of edges that go beyond their [EdgeRights]. The origin is then held.
///
/// Only a frame that an edge hands in is judged. A frame from a hub is in that hub's log, so a
/// refusal would only stall the receiver. An edge judges the frames of its neighbours, too.
/// Otherwise its own writes would depend on a frame that no hub takes.
///
/// An edge of the previous release may have administration among its unsent writes. These precede
/// its announcement of the new format level, and so all are delivered before the gate closes.
final class EdgeGate {

    private final ReplicaId self;
    private final Known knowledge;
    private final Contents data;
    private final Inbox inbox;
    private final HeldOrigins heldOrigins;
    private final ReplicaOutput output;

    /// By origin, the counter up to which undelivered frames may have come from an edge.
    private final Map<ReplicaId, Long> handedIn = new TreeMap<>();

    EdgeGate(
            ReplicaId self,
            Known knowledge,
            Contents data,
            Inbox inbox,
            HeldOrigins heldOrigins,
            ReplicaOutput output) {
        this.self = self;
        this.knowledge = knowledge;
        this.data = data;
        this.inbox = inbox;
        this.heldOrigins = heldOrigins;
        this.output = output;
    }

    /// Notes the sender of a frame, before that frame is taken in.
    void arrives(ReplicaId from, Frame frame) {
        var membership = data.membership();
        var isFromHub = membership.contains(from) && !membership.isEdge(from);
        if (isFromHub && handedIn.isEmpty()) {
            return; // nearly always
        }
        var origin = frame.first().replica();
        var tail = inbox.tail(origin).counter();
        if (frame.first().counter() != tail + 1) {
            return;
        }
        handedIn.keySet().removeIf(each -> !inbox.waits(each));
        if (isFromHub) {
            handedIn.computeIfPresent(origin, (_, last) -> Math.min(last, tail));
        } else {
            handedIn.put(origin, frame.last());
        }
    }

    /// Whether an edge hands in a transaction that lacks events which its origin has reported.
    /// These may be stable at another hub, which would then refuse the history of this one.
    boolean contradictsReport(ReplicaId from, Arrival<Transaction> arrival) {
        var membership = data.membership();
        if (!membership.isEdge(from) || membership.isEdge(self) || arrival.read().isEmpty()) {
            return false;
        }
        var tagged = arrival.read().get().tagged();
        var origin = tagged.first().replica();
        return tagged.first().counter() == inbox.tail(origin).counter() + 1
                && judges(origin)
                && !tagged.seen().covers(knowledge.counted(origin));
    }

    /// Whether a transaction may be taken in or delivered. Only at its delivery are the role of its
    /// origin and all its parts certain to be here.
    boolean passes(Tagged<Transaction> tagged) {
        var origin = tagged.first().replica();
        if (tagged.isFiltered()
                || tagged.first().counter() > handedIn.getOrDefault(origin, 0L)
                || !judges(origin)) {
            return true;
        }
        var breach = EdgeRights.of(origin, data.membership()).breach(inbox.preview(tagged));
        if (breach.isPresent() && heldOrigins.administration(tagged.first(), breach.get().deed())) {
            output.note(
                    "refusing the update %s of an edge, and all its later ones: it %s. Run minidote expel %s at a hub"
                            .formatted(tagged.first(), breach.get(), origin.name()));
        }
        return breach.isEmpty();
    }

    /// An offline edge may not know that the level is in use. It goes by the announcement of its
    /// neighbour, which precedes that.
    private boolean judges(ReplicaId origin) {
        var membership = data.membership();
        return membership.isEdge(origin)
                && (Capability.JUDGED_EDGES.isIn(data.level())
                        || membership.isEdge(self)
                                && Capability.JUDGED_EDGES.isIn(data.upgrade().requiredBy(origin)));
    }
}
