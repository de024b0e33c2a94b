package io.minidote.strong;

import io.minidote.base.Bytes;
import io.minidote.base.Durations;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Stability;
import io.minidote.budget.Price;
import io.minidote.budget.Shortage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.peers.Silence;
import io.minidote.engine.write.Writer;
import io.minidote.execution.TransactionBuilder;
import io.minidote.execution.WorkingState;
import io.minidote.replica.Action;
import io.minidote.replica.Intent;
import io.minidote.replica.ReadMark;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.state.Location;
import io.minidote.transaction.Effect;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// The replica, as the classes of this package use it.
public final class Host {

    /// The copies of a smaller call fit the spare heap.
    private static final int LARGE_CALL = 4 << 20;

    private static final Intent NOTHING = _ -> new Intent.Outcome.Done(Bytes.EMPTY);

    private final ReplicaContext context;
    private final Writer writer;
    private final Consumer<PeerMessage.Updates> committed;
    final ExpiredKeys expired;
    public @Nullable Function<Bytes, Intent> intents;

    /// `strong.timeout`
    public Duration timeout = Duration.ofSeconds(5);

    private long version;
    private Instant rulesChanged = Instant.MIN;

    /// @param committed delivers transactions of the group
    public Host(
            ReplicaContext context,
            Writer writer,
            ExpiredKeys expired,
            Consumer<PeerMessage.Updates> committed) {
        this.context = context;
        this.writer = writer;
        this.expired = expired;
        this.committed = committed;
    }

    ReplicaId self() {
        return context.self;
    }

    Settings settings() {
        return context.settings;
    }

    WorkingState state() {
        return context.state;
    }

    /// See [io.minidote.engine.peers.Roles#memberList].
    List<ReplicaId> members() {
        return context.peers.memberList();
    }

    VectorClock delivered() {
        return context.delivered();
    }

    /// The delivered events that are on disk.
    VectorClock published() {
        return context.published().clock();
    }

    Head head(ReplicaId origin) {
        return context.broadcast.head(origin);
    }

    Stability stability() {
        return context.stability;
    }

    boolean hasTimeForCall() {
        return context.stepLimit.admitsStrongCall();
    }

    /// A voter can't refuse an entry, so the heap of the caller stands for those of all voters.
    public boolean hasRoomFor(long bytesOfCall) {
        return bytesOfCall < LARGE_CALL
                || state().layout().fits().test(Price.STRONG_CALL.of(0, bytesOfCall));
    }

    Shortage shortage() {
        return context.shortage;
    }

    /// The time that waiting is measured by.
    Instant now() {
        return context.time.steady();
    }

    /// Whether the time of a number of greetings has passed since a moment.
    boolean hasLasted(Instant since, int greetings) {
        var time = Durations.times(context.settings.limits().helloEvery(), greetings);
        return !now().isBefore(since.plus(time));
    }

    /// The time of the first call of this method after the latest change of the rules.
    Instant rulesChanged() {
        if (version != context.state.strong().version()) {
            version = context.state.strong().version();
            rulesChanged = now();
        }
        return rulesChanged;
    }

    /// The time of the next transaction.
    HybridTime nextTime() {
        return context.time.next();
    }

    /// The time that decides which keys have expired.
    HybridTime expiryTime() {
        return context.time.expiry();
    }

    /// Whether a time comes from a clock that was far ahead.
    boolean isFarAhead(HybridTime time) {
        return time.compareTo(context.time.hybrid().horizon()) > 0;
    }

    /// The time of day at a member, as far as it is known here and close to the cluster's time.
    Instant clock(ReplicaId member) {
        return context.time.machines().at(member);
    }

    /// The latest time that other replicas may have received.
    HybridTime toldTime() {
        return context.time.hybrid().latest();
    }

    /// The intent of a command; null if this replica has no door that reads commands.
    @Nullable Intent intent(Bytes command) {
        if (command.length() == 0) {
            return NOTHING;
        }
        return intents == null ? null : intents.apply(command);
    }

    /// See [io.minidote.replica.Writing.Conditions#touched].
    boolean touched(List<ReadMark> marks) {
        return context.watches.touched(marks);
    }

    /// Whether a delivered event that `since` lacks may have changed an object at such a key.
    boolean hasChanged(VectorClock since, Predicate<Location> key) {
        return context.watches.hasChanged(since, key);
    }

    /// The maximum length of a frame that every member accepts.
    int mostBytes() {
        return writer.limit.mostBytes();
    }

    /// The refusal of effects that a member of an earlier release can't read.
    @Nullable Response needsUpgrade(List<Effect<?, ?, ?>> effects) {
        return writer.mayWrite(effects) ? null : new Response.Refused(writer.notYet());
    }

    /// The refusal of a request if memory or log have no room for the entry with it.
    @Nullable Response lacksRoom(TransactionBuilder request, long growth, int bytes) {
        if (!writer.evictor.admits(request, growth)) {
            return writer.evictor.refusal();
        }
        return context.fits(bytes) ? null : new Response.NoRoom();
    }

    /// See [Writer#mustAppendFirst].
    boolean mustAppendFirst() {
        return writer.mustAppendFirst();
    }

    /// Delivers the next transactions of the group, as far as there is room for them.
    void deliver(List<Frame> frames) {
        committed.accept(updates(frames));
    }

    /// Whether a member is this replica, or is connected and has reported recently.
    boolean reaches(ReplicaId member) {
        return member.equals(context.self)
                || context.peers.hasReported(member, Silence.UNREACHABLE);
    }

    /// The hub that this edge is connected to.
    Optional<ReplicaId> uplink() {
        return context.peers.uplink();
    }

    /// The events that another member has reported to be on its disk.
    VectorClock reported(ReplicaId member) {
        return context.antiEntropy().reported(member);
    }

    void send(ReplicaId to, PeerMessage message) {
        if (isPeer(to)) {
            context.send(to.name(), message);
        }
    }

    /// Sends a message once everything delivered so far is on disk.
    void sendPersisted(ReplicaId to, PeerMessage message) {
        if (isPeer(to)) {
            context.holdSend(to.name(), message);
        }
    }

    /// An earlier replica of this node may still be a voter or the leader, but has no link.
    private boolean isPeer(ReplicaId replica) {
        return !replica.name().equals(context.self.name());
    }

    /// Sends delivered transactions of the group once they are on disk. A member with routes
    /// subscribes to them instead.
    void push(ReplicaId to, List<Frame> frames) {
        if (!context.sentBounds().mayGive(to) || context.antiEntropy().hasRoutes(to)) {
            return;
        }
        sendPersisted(to, updates(frames));
    }

    void emit(Action action) {
        context.outbox.emit(action);
    }

    private static PeerMessage.Updates updates(List<Frame> frames) {
        return new PeerMessage.Updates(frames.getFirst().first().replica(), frames, false);
    }
}
