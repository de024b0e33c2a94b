package io.minidote.engine;

import io.minidote.base.Bytes;
import io.minidote.base.Durations;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Stability;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Writer;
import io.minidote.execution.TransactionBuilder;
import io.minidote.execution.WorkingState;
import io.minidote.replica.Action;
import io.minidote.replica.Intent;
import io.minidote.replica.ReadMark;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.state.Location;
import io.minidote.strong.Host;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Gives the package of strong keys its access to the replica.
final class StrongHost implements Host {
    /// A member counts as unreachable when it has missed this number of greetings.
    private static final int SILENT = 3;

    private static final Intent NOTHING = _ -> new Intent.Outcome.Done(Bytes.EMPTY);

    private final ReplicaContext context;
    private final Writer writer;
    private final Consumer<PeerMessage.Updates> committed;
    @Nullable Function<Bytes, Intent> intents;
    Duration timeout = Duration.ofSeconds(5);
    private long version;
    private Instant rulesChanged = Instant.MIN;

    StrongHost(ReplicaContext context, Writer writer, Consumer<PeerMessage.Updates> committed) {
        this.context = context;
        this.writer = writer;
        this.committed = committed;
    }

    @Override
    public ReplicaId self() {
        return context.self;
    }

    @Override
    public Settings settings() {
        return context.settings;
    }

    @Override
    public WorkingState state() {
        return context.state;
    }

    @Override
    public VectorClock delivered() {
        return context.delivered();
    }

    @Override
    public VectorClock published() {
        return context.published().clock();
    }

    @Override
    public Head head(ReplicaId origin) {
        return context.broadcast.head(origin);
    }

    @Override
    public Stability stability() {
        return context.stability;
    }

    @Override
    public Instant now() {
        return context.steadyTime;
    }

    @Override
    public Duration timeout() {
        return timeout;
    }

    @Override
    public Instant rulesChanged() {
        if (version != context.state.strong().version()) {
            version = context.state.strong().version();
            rulesChanged = now();
        }
        return rulesChanged;
    }

    @Override
    public HybridTime nextTime() {
        return context.nextTime();
    }

    @Override
    public HybridTime expiryTime() {
        return context.expiryTime();
    }

    @Override
    public Instant clock(ReplicaId member) {
        return context.machineClocks.at(member);
    }

    @Override
    public HybridTime toldTime() {
        return context.hybridClock.latest();
    }

    @Override
    public @Nullable Intent intent(Bytes command) {
        if (command.length() == 0) {
            return NOTHING;
        }
        return intents == null ? null : intents.apply(command);
    }

    @Override
    public boolean touched(List<ReadMark> marks) {
        return context.watches.touched(marks);
    }

    @Override
    public boolean hasChanged(VectorClock since, Predicate<Location> key) {
        return context.watches.hasChanged(since, key);
    }

    @Override
    public int mostBytes() {
        return writer.limit.mostBytes();
    }

    @Override
    public @Nullable Response lacksRoom(TransactionBuilder request, long growth, int bytes) {
        if (!writer.evictor.admits(request, growth)) {
            return writer.evictor.refusal();
        }
        return context.fits(bytes) ? null : new Response.NoRoom();
    }

    @Override
    public void deliver(List<Frame> frames) {
        committed.accept(updates(frames));
    }

    @Override
    public boolean reaches(ReplicaId member) {
        return member.equals(context.self)
                || context.antiEntropy()
                        .reaches(
                                member,
                                Durations.times(context.settings.limits().helloEvery(), SILENT));
    }

    @Override
    public VectorClock reported(ReplicaId member) {
        return context.antiEntropy().reported(member);
    }

    @Override
    public void send(ReplicaId to, PeerMessage message) {
        context.send(to.name(), message);
    }

    @Override
    public void sendPersisted(ReplicaId to, PeerMessage message) {
        context.holdSend(to.name(), message);
    }

    @Override
    public void push(ReplicaId to, List<Frame> frames) {
        if (!context.handovers().mayGive(to)) {
            return;
        }
        sendPersisted(to, updates(frames));
    }

    @Override
    public void emit(Action action) {
        context.outbox.emit(action);
    }

    private static PeerMessage.Updates updates(List<Frame> frames) {
        return new PeerMessage.Updates(frames.getFirst().first().replica(), frames, false);
    }
}
