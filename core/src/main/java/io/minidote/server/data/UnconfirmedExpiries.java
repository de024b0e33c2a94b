package io.minidote.server.data;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.LastWriterWinsRegister.Operation;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.execution.TransactionBuilder;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Settings;
import io.minidote.server.knowledge.Known;
import io.minidote.server.time.Times;
import io.minidote.state.Slot;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Keeps a clock that no majority has confirmed from destroying content at other replicas.
///
/// A write to an expired key or field removes the old content. A replica that starts alone can't
/// tell a clock that is ahead from a long stop, and has to answer by that clock. So it logs a
/// _record_ of its time before such a write, and sends nothing until it has compared its clock.
///
/// If the recorded time has come, the updates leave as usual. Otherwise they never do: the replica
/// starts over, and its successor reissues them without the removal.
///
/// Example: a hash lives for a day. c starts without a link and two days ahead, and a client adds a
/// field there. c shows only that field. When the link returns, all replicas have all fields.
public final class UnconfirmedExpiries {

    /// @param counter of the record's own event
    /// @param time content that expires by then may have been removed
    private record Recorded(long counter, Instant time) {}

    private final ReplicaId self;
    private final Settings settings;
    private final Times time;
    private final Known knowledge;
    private final Contents data;

    /// The latest record of this replica, until it is stable.
    private @Nullable Recorded recorded;

    /// The latest time of day that each peer has reported in this run.
    private final Map<ReplicaId, Instant> reported = new TreeMap<>();

    UnconfirmedExpiries(
            ReplicaId self, Settings settings, Times time, Known knowledge, Contents data) {
        this.self = self;
        this.settings = settings;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
    }

    /// A successor overwrites the record of its predecessor.
    static Key<LastWriterWinsRegister, Operation, Operation> key(String node) {
        var name = Bytes.of("unconfirmed time of " + node);
        return new Key<>(Upgrade.BUCKET, name, LastWriterWinsRegister.TYPE);
    }

    /// Reads the record from the data: after the replay, and when a new one is issued.
    public void read() {
        for (var entry : data.get(key(self.name())).assigned().entries()) {
            if (entry.replica().equals(self)) {
                var millis = Long.parseLong(entry.value().value().text());
                recorded = new Recorded(entry.dot().counter(), Instant.ofEpochMilli(millis));
            }
        }
    }

    private @Nullable Recorded unstable() {
        if (recorded != null && recorded.counter() <= knowledge.stable().get(self)) {
            recorded = null;
        }
        return recorded;
    }

    /// The record that has to be issued before a drafted request, if there is one.
    public Optional<Transaction> recordBefore(TransactionBuilder request) {
        if (time.isAgreed() || !changesExpired(request) || data.isAlone()) {
            return Optional.empty();
        }
        var latest = unstable();
        if (latest != null && !isFarAfter(request.time().instant(), latest.time())) {
            return Optional.empty();
        }
        var millis = Bytes.of(Long.toString(request.time().millis()));
        var assign = new Effect<>(0, key(self.name()), new Operation.Assign(millis));
        return Optional.of(new Transaction.Changes(List.of(assign)));
    }

    private static boolean changesExpired(TransactionBuilder request) {
        for (var key = request.firstKey(); key != null; key = key.next()) {
            if (key.isChanged() && hasExpired(key.before(), request.time())) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasExpired(Slot slot, HybridTime time) {
        return slot.isOver(time)
                || slot.get(RecursiveResetMap.TYPE).due().orElse(Long.MAX_VALUE) <= time.millis();
    }

    public void heard(ReplicaId peer, PeerMessage.TimeOfDay theirs) {
        reported.put(peer, theirs.agreed().orElse(theirs.clock()));
        reported.keySet().removeIf(data.membership()::isForgotten);
        if (recorded != null && recorded.counter() <= knowledge.reported(peer).get(self)) {
            recorded = null; // the updates have left, so nothing is left to prevent
        }
    }

    /// The recorded time, if it has turned out to lie in the future, and another hub remains that
    /// could give a successor its data.
    public Optional<Instant> wrongTime() {
        var latest = unstable();
        return latest != null
                        && isFarAfter(latest.time(), time.ofDay())
                        && data.membership().hubs().stream().anyMatch(hub -> !hub.equals(self))
                ? Optional.of(latest.time())
                : Optional.empty();
    }

    /// Whether a peer gets no data. A new replica has no content to lose, and may have no other
    /// donor.
    public boolean withholdsFrom(ReplicaId peer) {
        var latest = unstable();
        if (latest == null || knowledge.reported(peer).isEmpty()) {
            return false;
        }
        if (time.isAgreed() || wrongTime().isPresent()) {
            return wrongTime().isPresent();
        }
        var theirs = reported.get(peer);
        return theirs == null
                || isFarAfter(latest.time(), theirs) && !isFarAfter(latestOfOthers(), theirs);
    }

    /// A peer with a clock before this time has lost its date, and proves nothing.
    private Instant latestOfOthers() {
        var heads = new TreeMap<>(data.heads());
        heads.remove(self);
        return heads.values().stream()
                .map(Head::time)
                .reduce(HybridTime.ZERO, HybridTime::max)
                .instant();
    }

    private boolean isFarAfter(Instant one, Instant other) {
        return one.isAfter(other.plus(settings.maxDrift()));
    }
}
