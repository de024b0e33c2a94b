package io.minidote.server.data;

import io.minidote.broadcast.CausalBroadcast;
import io.minidote.broadcast.CausalBroadcast.Arrival;
import io.minidote.broadcast.CausalBroadcast.Delivery;
import io.minidote.broadcast.CausalBroadcast.Receipt;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.execution.ChangeListener;
import io.minidote.execution.Parts;
import io.minidote.replica.Settings;
import io.minidote.server.time.Time;
import io.minidote.transaction.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The way of the peers' transactions into the [Data]. They are _taken in_, wait for those that
/// they depend on, and are then delivered. Nothing here gives out a dot.
public final class Inbox {

    private final Data data;
    private final CausalBroadcast<Transaction> broadcast;
    private final Settings settings;
    private final Time time;
    private final Resources resources;

    Inbox(Data data, Settings settings, Time time, Resources resources) {
        this.data = data;
        this.settings = settings;
        this.time = time;
        this.resources = resources;
        broadcast = data.broadcast;
        broadcast.deliverWaitingWhile(this::mayDeliverWaiting);
    }

    // --- taking in

    /// See [CausalBroadcast#admitOnly].
    public void admitOnly(Predicate<Tagged<Transaction>> filter) {
        broadcast.admitOnly(filter);
    }

    /// See [CausalBroadcast#checkTwice].
    public void checkTwice(Predicate<Tagged<Transaction>> check) {
        broadcast.checkTwice(check);
    }

    /// The transaction that would be applied for this one, as far as its parts are delivered.
    public Transaction preview(Tagged<Transaction> tagged) {
        return data.delivered().covers(tagged.after())
                ? Parts.preview(data.state, tagged).payload()
                : tagged.payload();
    }

    /// See [CausalBroadcast#read].
    public List<Arrival<Transaction>> read(List<Frame> frames) {
        return broadcast.read(frames);
    }

    /// Names the keys that the next [#fetch] loads into the processor's cache.
    public void expect(Transaction transaction) {
        data.state.expect(transaction);
    }

    public void fetch() {
        data.state.fetch();
    }

    /// See [CausalBroadcast#receive].
    public Receipt receive(Arrival<Transaction> arrival, Consumer<Delivery<Transaction>> deliver) {
        return broadcast.receive(arrival, mayWait(), deliver);
    }

    /// Maximum bytes of waiting transactions. Leaves room for the transactions that they wait for,
    /// and half of the room for updates of this replica.
    private long mayWait() {
        var room = data.outbox.room();
        var besides = 2 * Outbox.FRAME_OVERHEAD + settings.limits().transactionBytes();
        return Math.min(resources.waitingLimit(), Math.min(room / 2, room - besides));
    }

    /// The last transaction of an origin that is taken in.
    public Head tail(ReplicaId origin) {
        return broadcast.tail(origin);
    }

    /// See [CausalBroadcast#past].
    public Optional<VectorClock> past(Dot last) {
        return broadcast.past(last);
    }

    /// The reason why the latest malformed frame was refused.
    public String malformed() {
        return broadcast.malformed();
    }

    /// Makes the next own transaction later than events that arrive without their times.
    public void follow(HybridTime latest) {
        time.follow(latest);
    }

    // --- waiting

    /// Whether transactions of an origin wait for those of another.
    public boolean waits(ReplicaId origin) {
        return broadcast.waits(origin);
    }

    public int waiting() {
        return broadcast.waiting();
    }

    public long waitingBytes() {
        return broadcast.waitingBytes();
    }

    /// See [CausalBroadcast#needed].
    public long needed(ReplicaId origin, Predicate<ReplicaId> others) {
        return broadcast.needed(origin, others);
    }

    /// Drops the waiting transactions of an origin.
    public void drop(ReplicaId origin) {
        broadcast.drop(origin);
    }

    /// No limit applies while a member leaves, because its waiting transactions would be dropped.
    public boolean mayDeliverWaiting() {
        return resources.stepLimit().admitsDelivery() || !data.membership().leaving().isEmpty();
    }

    public boolean hasDeliverable() {
        return broadcast.hasDeliverable();
    }

    /// See [CausalBroadcast#deliverWaiting].
    public void deliverWaiting(Consumer<Delivery<Transaction>> deliver) {
        broadcast.deliverWaiting(deliver);
    }

    /// See [CausalBroadcast#resume].
    public void resume(Consumer<Delivery<Transaction>> deliver) {
        broadcast.resume(deliver);
    }

    // --- the three steps of a delivery

    /// The whole transaction, if this one ends its parts.
    public Tagged<Transaction> assemble(Tagged<Transaction> delivered) {
        return Parts.assemble(data.state, delivered);
    }

    /// @param applier changes the working state
    public void apply(
            Tagged<Transaction> tagged, BiConsumer<Tagged<Transaction>, ChangeListener> applier) {
        time.follow(tagged.time());
        data.apply(tagged, applier);
        data.followers.delivered(tagged);
    }

    public void append(Tagged<Transaction> tagged, Delivery<Transaction> delivery) {
        data.outbox.append(delivery.frame());
        data.backlog.add(tagged, delivery.tagged().payload());
        data.logged(tagged.payload());
    }
}
