package io.minidote.broadcast;

import io.minidote.base.Decoded;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/// The [PeerMessage.Report]s to and from one peer.
///
/// A report has the changes since its _base_: the latest greeting that the peer has confirmed. So
/// each report can be read although others are lost or overtaken. Without a confirmation, as after
/// a restart, reports are whole.
///
/// Subscriptions are part of the report, and are repeated until they are confirmed.
public final class ReportChannel {
    /// The greetings that a sender keeps. A receiver keeps twice as many.
    private static final int BASES = 4;

    /// A report whose number is further behind comes from another run of the peer.
    private static final int MOST_OVERTAKING = 1 << 16;

    /// The whole content of a report.
    public record Content(ReportState state, HybridTime time, Routing routing) {
        private static final Content NONE =
                new Content(ReportState.EMPTY, HybridTime.ZERO, Routing.NONE);
    }

    public final ReplicaId peer;

    /// The latest greetings, by number.
    private final SequencedMap<Integer, Content> sent = new LinkedHashMap<>();

    private final SequencedMap<Integer, Content> received = new LinkedHashMap<>();

    private Content lastSent = Content.NONE;
    private int number;
    private int base;

    /// The number and the routing of the peer's newest report.
    private int newest;

    private Routing routing = Routing.NONE;

    /// Whether the peer has sent a greeting with changes since the latest confirmation.
    private boolean owesConfirmation;

    /// The number of its greetings since then. After [#BASES] it would lose its base.
    private int unconfirmed;

    /// @param random keeps the numbers apart from those of earlier channels
    public ReportChannel(ReplicaId peer, int random) {
        this.peer = peer;
        number = random;
    }

    public Content lastSent() {
        return lastSent;
    }

    /// Whether the peer's newest report has [Routing#forwards].
    public boolean peerForwards() {
        return routing.forwards();
    }

    public boolean hasBase() {
        return sent.containsKey(base);
    }

    /// Whether the peer has confirmed this content, and waits for no confirmation itself. The time
    /// does not count.
    public boolean isSettled(ReportState state, Routing routing) {
        var confirmed = sent.get(base);
        return confirmed != null
                && !owesConfirmation
                && unconfirmed < BASES / 2
                && confirmed.state().equals(state)
                && confirmed.routing().equals(routing)
                && lastSent.state().equals(state);
    }

    /// Makes reports whole until the peer confirms a later greeting.
    public void dropBase() {
        sent.clear();
    }

    /// @param confirms false to make the peer send whole greetings
    public PeerMessage.Report write(
            Content content, Optional<PeerMessage.TimeOfDay> greeting, boolean confirms) {
        number += number == -1 ? 2 : 1;
        var before = sent.getOrDefault(base, Content.NONE);
        var report =
                new PeerMessage.Report(
                        number,
                        hasBase() ? base : 0,
                        confirms && !received.isEmpty() ? received.lastEntry().getKey() : 0,
                        content.time(),
                        greeting,
                        Optional.of(content.routing()).filter(it -> !it.equals(before.routing())),
                        content.state().changesSince(before.state()));
        lastSent = content;
        owesConfirmation = !confirms;
        unconfirmed = 0;
        if (greeting.isPresent()) {
            keep(sent, number, content, BASES);
        }
        return report;
    }

    /// The content of a report, with the newest routing; empty if its base is unknown or it is
    /// malformed.
    public Optional<Content> read(PeerMessage.Report report) {
        var isNew =
                newest == 0
                        || Integer.compareUnsigned(newest - report.number(), MOST_OVERTAKING) >= 0;
        if (isNew) {
            base = report.confirmed();
        }
        unconfirmed += report.greeting().isPresent() ? 1 : 0;
        owesConfirmation |= report.greeting().isPresent() && !report.isIdle();
        var before = report.base() == 0 ? Content.NONE : received.get(report.base());
        if (before == null
                || !(before.state().with(report.changes())
                        instanceof Decoded.Value<ReportState>(var state))) {
            owesConfirmation = true;
            return Optional.empty();
        }
        if (isNew) {
            newest = report.number();
            routing = report.routing().orElse(before.routing());
        }
        var content = new Content(state, report.time(), routing);
        if (report.greeting().isPresent() && (isNew || report.base() == 0)) {
            keep(
                    received,
                    report.number(),
                    new Content(state, report.time(), report.routing().orElse(before.routing())),
                    2 * BASES);
        }
        return Optional.of(content);
    }

    private static void keep(
            SequencedMap<Integer, Content> greetings, int number, Content content, int most) {
        greetings.put(number, content);
        if (greetings.size() > most) {
            greetings.pollFirstEntry();
        }
    }
}
