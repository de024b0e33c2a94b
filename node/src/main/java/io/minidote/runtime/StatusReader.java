package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.turn.PendingCall;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Reads the replica's status now and then, for callers that want it at once.
public final class StatusReader {

    private static final Duration INSPECT_EVERY = Duration.ofMillis(500);
    private static final Duration INSPECT_OFTEN = Duration.ofMillis(50);

    private final SteadyClock clock;
    private final ClientGateway gateway;
    private final Consumer<Status> listener;

    private volatile Optional<Status> status = Optional.empty();
    private volatile long peakMemory;
    private volatile long unsentUpdates;
    private final LagTracker timeline = new LagTracker();
    private final SiteTraffic traffic = new SiteTraffic();
    private final ClockAlarm clockAlarm = new ClockAlarm();

    // Only the thread that takes a turn knows the rest.

    private boolean inspecting;
    private Instant nextInspect = Instant.EPOCH;

    /// @param listener is told each status, in the turn that has read it
    StatusReader(SteadyClock clock, ClientGateway gateway, Consumer<Status> listener) {
        this.clock = clock;
        this.gateway = gateway;
        this.listener = listener;
    }

    /// The latest status, if one has been read.
    Optional<Status> status() {
        return status;
    }

    /// The most that the data has taken, in bytes.
    public long peakMemory() {
        return peakMemory;
    }

    /// The updates of this edge that no hub has confirmed. Unlike the status, this number includes
    /// each update before its reply.
    public long unsentUpdates() {
        return unsentUpdates;
    }

    void noteUnsent(long updates) {
        if (updates != unsentUpdates) {
            unsentUpdates = updates;
        }
    }

    public SiteTraffic traffic() {
        return traffic;
    }

    /// How far a replica that has what `has` covers is behind `shown`, which is shown now.
    public LagTracker.Lag behind(VectorClock shown, VectorClock has) {
        return timeline.behind(clock.now(), shown, has);
    }

    /// Adds a request for the status to the inputs of a turn, if it is time for one.
    void inspect(Instant now, List<Input> inputs) {
        if (inspecting || now.isBefore(nextInspect)) {
            return;
        }
        inspecting = true;
        nextInspect =
                now.plus(gateway.serving() instanceof Serving.Yes ? INSPECT_EVERY : INSPECT_OFTEN);
        var id =
                new PendingCall(response -> {
                    inspecting = false;
                    if (response instanceof Response.Inspected(var seen)) {
                        note(seen);
                    }
                });
        gateway.add(id);
        inputs.add(new Input.Inspect(id));
    }

    /// The uplink in the latest status.
    Optional<ReplicaId> uplink() {
        return status.flatMap(seen -> seen.edges().uplink());
    }

    /// Takes a status with other members or another uplink, because programs decide by these values
    /// in `INFO`.
    void takeAtOnce(Status seen) {
        status = Optional.of(seen);
        nextInspect = Instant.EPOCH;
    }

    private void note(Status seen) {
        var differing = seen.comparison().differing();
        if (differing > status.map(before -> before.comparison().differing()).orElse(0)) {
            LOG.warn("the data of the members differs; minidote verify names the keys");
        }
        status = Optional.of(seen);
        peakMemory = Math.max(peakMemory, seen.memory().used());
        timeline.note(clock.now(), seen.persisted());
        clockAlarm.look(seen.clocks());
        listener.accept(seen);
    }
}
