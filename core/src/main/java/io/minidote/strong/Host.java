package io.minidote.strong;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Stability;
import io.minidote.broadcast.Tagged;
import io.minidote.budget.Price;
import io.minidote.budget.Shortage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.execution.TransactionBuilder;
import io.minidote.execution.WorkingState;
import io.minidote.replica.Action;
import io.minidote.replica.Intent;
import io.minidote.replica.ReadMark;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.EdgeRights;
import io.minidote.server.data.ExpiredKeys;
import io.minidote.server.data.OriginRuns;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.Resources;
import io.minidote.server.data.Writer;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.knowledge.Known;
import io.minidote.server.peers.Presence;
import io.minidote.server.peers.Roles;
import io.minidote.server.peers.Silence;
import io.minidote.server.time.Time;
import io.minidote.state.Location;
import io.minidote.transaction.Effect;
import io.minidote.watch.Watches;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The replica, as the classes of this package use it.
public final class Host {

    /// The copies of a smaller call fit the spare heap.
    private static final int LARGE_CALL = 4 << 20;

    private static final Intent NOTHING = _ -> new Intent.Outcome.Done(Bytes.EMPTY);

    private final ReplicaId self;
    private final Settings settings;
    private final Presence peers;
    private final Time time;
    private final Knowledge knowledge;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final Resources resources;
    private final Watches watches;
    private final Writer writer;
    private final OriginRuns originRuns;
    private final OwnHistory history;
    private final Predicate<PeerMessage.Updates> committed;
    final ExpiredKeys expired;
    public @Nullable Function<Bytes, Intent> intents;

    /// `strong.timeout`
    public Duration timeout = Duration.ofSeconds(5);

    private long version;
    private Instant rulesChanged = Instant.MIN;

    /// @param committed delivers transactions of the group; see [#deliver]
    public Host(
            ReplicaId self,
            Settings settings,
            Presence peers,
            Time time,
            Knowledge knowledge,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            Resources resources,
            Watches watches,
            Writer writer,
            ExpiredKeys expired,
            OriginRuns originRuns,
            OwnHistory history,
            Predicate<PeerMessage.Updates> committed) {
        this.self = self;
        this.settings = settings;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.resources = resources;
        this.watches = watches;
        this.writer = writer;
        this.expired = expired;
        this.originRuns = originRuns;
        this.history = history;
        this.committed = committed;
    }

    ReplicaId self() {
        return self;
    }

    Settings settings() {
        return settings;
    }

    Roles roles() {
        return peers;
    }

    /// Whether the calls of a member have only the [EdgeRights]. An edge judges its own calls at
    /// every format level.
    boolean judges(ReplicaId asker) {
        return peers.isEdge(asker)
                && (asker.equals(self) || Capability.JUDGED_EDGES.isIn(data.level()));
    }

    EdgeRights rightsOf(ReplicaId edge) {
        return EdgeRights.of(edge, data.membership());
    }

    void note(String text) {
        output.note(text);
    }

    WorkingState state() {
        return writer.basis();
    }

    /// See [io.minidote.server.peers.Roles#memberList].
    List<ReplicaId> members() {
        return peers.memberList();
    }

    VectorClock delivered() {
        return data.delivered();
    }

    /// The delivered events that are on disk.
    VectorClock published() {
        return data.published().clock();
    }

    Head head(ReplicaId origin) {
        return data.head(origin);
    }

    Known stability() {
        return knowledge;
    }

    /// Counts a report for the group, which sends none.
    void report(ReplicaId group, Stability.Report report) {
        knowledge.report(group, report, delivered());
    }

    boolean hasTimeForCall() {
        return resources.stepLimit().admitsStrongCall();
    }

    /// A voter can't refuse an entry, so the heap of the caller stands for those of all voters.
    public boolean hasRoomFor(long bytesOfCall) {
        return bytesOfCall < LARGE_CALL || data.fitsHeap(Price.STRONG_CALL.of(0, bytesOfCall));
    }

    Shortage shortage() {
        return resources.shortage();
    }

    /// The time that waiting is measured by.
    Instant now() {
        return time.steady();
    }

    /// Whether the time of a number of greetings has passed since a moment.
    boolean hasLasted(Instant since, int greetings) {
        return !now().isBefore(since.plus(time.greetings(greetings)));
    }

    /// The time of the first call of this method after the latest change of the rules.
    Instant rulesChanged() {
        if (version != data.strong().version()) {
            version = data.strong().version();
            rulesChanged = now();
        }
        return rulesChanged;
    }

    /// The time of the next transaction.
    HybridTime nextTime() {
        return time.next();
    }

    /// The time that decides which keys have expired.
    HybridTime expiryTime() {
        return time.expiry();
    }

    /// Whether a time comes from a clock that was far ahead.
    boolean isFarAhead(HybridTime moment) {
        return moment.compareTo(time.horizon()) > 0;
    }

    /// The time of day at a member, as far as it is known here and close to the cluster's time.
    Instant clock(ReplicaId member) {
        return time.at(member);
    }

    /// The latest time that other replicas may have received.
    HybridTime toldTime() {
        return time.latest();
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
        return watches.touched(marks);
    }

    /// Whether a delivered event that `since` lacks may have changed an object at such a key.
    boolean hasChanged(VectorClock since, Predicate<Location> key) {
        return watches.hasChanged(since, key);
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
        return data.fits(bytes) ? null : new Response.NoRoom();
    }

    /// See [Writer#mustAppendFirst].
    boolean mustAppendFirst() {
        return writer.mustAppendFirst();
    }

    /// Delivers the next transactions of the group, as far as there is room for them.
    ///
    /// @return false if they depend on other events than this replica has under the same dots
    boolean deliver(List<Frame> frames) {
        return committed.test(updates(frames));
    }

    /// The mark of runs for the next transaction of a group. It refers to the previous one, which
    /// an edge with a scope may have skipped.
    int nextRuns(ReplicaId group, VectorClock after) {
        return isScoped(self) ? Tagged.UNNAMED_RUNS : originRuns.nextRuns(group, after);
    }

    boolean isScoped(ReplicaId member) {
        return data.membership().isScoped(member);
    }

    /// Whether a peer may have other events than this replica under the same dots.
    boolean mayDifferFrom(ReplicaId peer) {
        return !peer.equals(self) && history.withholdsFrom(peer);
    }

    /// Whether a member is this replica, or is connected and has reported recently.
    boolean reaches(ReplicaId member) {
        return member.equals(self) || peers.hasReported(member, Silence.UNREACHABLE);
    }

    /// The hub that this edge is connected to.
    Optional<ReplicaId> uplink() {
        return peers.uplink();
    }

    /// The events that another member has reported to be on its disk.
    VectorClock reported(ReplicaId member) {
        return knowledge.reported(member);
    }

    void send(ReplicaId to, PeerMessage message) {
        if (isPeer(to)) {
            output.send(to.name(), message);
        }
    }

    /// Sends a message once everything delivered so far is on disk.
    void sendPersisted(ReplicaId to, PeerMessage message) {
        if (isPeer(to)) {
            output.holdSend(to.name(), message);
        }
    }

    /// An earlier replica of this node may still be a voter or the leader, but has no link.
    private boolean isPeer(ReplicaId replica) {
        return !replica.name().equals(self.name());
    }

    /// Sends delivered transactions of the group once they are on disk. A member with routes
    /// subscribes to them instead.
    void push(ReplicaId to, List<Frame> frames) {
        if (!exchange.bounds().mayGive(to) || exchange.feeds().hasRoutes(to)) {
            return;
        }
        sendPersisted(to, updates(frames));
    }

    void emit(Action action) {
        output.emit(action);
    }

    private static PeerMessage.Updates updates(List<Frame> frames) {
        return new PeerMessage.Updates(frames.getFirst().first().replica(), frames, false);
    }
}
