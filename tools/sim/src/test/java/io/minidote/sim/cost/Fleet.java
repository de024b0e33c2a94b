package io.minidote.sim.cost;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.PeerCodec;
import io.minidote.membership.Release;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.EdgeSettings;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import io.minidote.sim.random.Chance;
import io.minidote.sim.time.Agenda;
import io.minidote.sim.time.DriftingClock;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Three hubs and many edges, without faults. An edge runs only while it has a link or an input.
final class Fleet {
    private static final List<String> HUBS = List.of("hub1", "hub2", "hub3");
    private static final long DELAY_MICROS = 10_000;
    private static final ThreadMXBean THREADS =
            ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    private enum Nobody implements CallId {
        NOBODY
    }

    /// The work of the hubs so far.
    ///
    /// @param uplinkBytes in both directions
    /// @param hubBytes between the hubs
    /// @param nanos processor time of their steps and their codec, if it is measured
    record Work(long uplinkBytes, long hubBytes, long nanos, long allocated) {
        Work since(Work before) {
            return new Work(
                    uplinkBytes - before.uplinkBytes,
                    hubBytes - before.hubBytes,
                    nanos - before.nanos,
                    allocated - before.allocated);
        }
    }

    final class Node extends BareNode {
        @Nullable Node uplink;
        private boolean isTicking;

        private Node(String name, Role role) {
            super(new ReplicaId(name, chance.seed()), settings(name, role));
        }

        boolean isEdge() {
            return settings.isEdge();
        }

        @Override
        void schedule() {
            agenda.in(0, () -> measure(() -> step(new Input.Tick(now()))));
        }

        private void measure(Runnable work) {
            if (isEdge() || !measuresTime) {
                work.run();
                return;
            }
            nanos -= THREADS.getCurrentThreadCpuTime();
            allocated -= THREADS.getCurrentThreadAllocatedBytes();
            work.run();
            allocated += THREADS.getCurrentThreadAllocatedBytes();
            nanos += THREADS.getCurrentThreadCpuTime();
        }

        private void tick() {
            isTicking = !isEdge() || uplink != null;
            if (isTicking) {
                tell(new Input.Tick(now()));
                agenda.in(micros(greeting), this::tick);
            }
        }

        @Override
        void send(String name, Envelope envelope) {
            var to = nodes.get(name);
            if (to == null || !hasLink(to)) {
                return;
            }
            var bytes = PeerCodec.write(envelope);
            if (isEdge() || to.isEdge()) {
                uplinkBytes += bytes.length();
            } else {
                hubBytes += bytes.length();
            }
            agenda.in(
                    DELAY_MICROS,
                    () -> {
                        if (hasLink(to)) {
                            to.measure(() -> to.receive(bytes));
                        }
                    });
        }

        private void receive(Bytes message) {
            tell(new Input.Received(((Decoded.Value<Envelope>) PeerCodec.read(message)).value()));
        }

        private boolean hasLink(Node to) {
            return uplink == to || to.uplink == this || !isEdge() && !to.isEdge();
        }

        void connect(Node hub) {
            uplink = hub;
            tell(new Input.Connected(hub.self.name()));
            hub.tell(new Input.Connected(self.name()));
            if (!isTicking) {
                tick();
            }
        }

        void disconnect() {
            var hub = uplink;
            if (hub != null) {
                uplink = null;
                tell(new Input.Disconnected(hub.self.name()));
                hub.tell(new Input.Disconnected(self.name()));
            }
        }

        void update(Change<?, ?, ?>... changes) {
            var intent = Change.all(List.of(changes));
            tell(new Input.Update(Nobody.NOBODY, VectorClock.EMPTY, Instant.MAX, intent));
        }

        boolean isMember() {
            return published.membership().remains(self);
        }

        VectorClock stable() {
            return replica.stablePoint().stable();
        }
    }

    final Agenda agenda = new Agenda();
    final Chance chance = new Chance(1);
    final List<Node> hubs = new ArrayList<>();
    final List<Node> edges = new ArrayList<>();
    boolean measuresTime;

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Duration greeting;
    private final Duration forgetAfter;
    private long uplinkBytes;
    private long hubBytes;
    private long nanos;
    private long allocated;

    /// @param greeting the interval of greetings and retries; a long one makes a long run cheap
    Fleet(Duration greeting, Duration forgetAfter) {
        this.greeting = greeting;
        this.forgetAfter = forgetAfter;
        HUBS.forEach(name -> hubs.add(add(name, Role.HUB)));
        for (var hub : hubs) {
            hub.settings.peers().forEach(peer -> hub.tell(new Input.Connected(peer)));
            hub.tick();
        }
        await("the hubs", () -> hubs.stream().allMatch(Node::isMember));
        pass(greeting.multipliedBy(5));
    }

    private Node add(String name, Role role) {
        var node = new Node(name, role);
        nodes.put(name, node);
        return node;
    }

    private Settings settings(String name, Role role) {
        var peers = HUBS.stream().filter(hub -> !hub.equals(name)).toList();
        var usual = Settings.of(peers, chance.seed() | 1);
        var limits = usual.limits();
        return new Settings(
                peers,
                usual.seeds(),
                false,
                usual.freshCluster(),
                new ExchangeLimits(
                        limits.transactionBytes(),
                        limits.unannouncedBytes(),
                        limits.waitingBytes(),
                        limits.windowBytes(),
                        limits.tailBytes(),
                        limits.messageBytes(),
                        limits.transfers(),
                        greeting.dividedBy(20),
                        greeting,
                        greeting),
                usual.maxDrift(),
                usual.waitingRequests(),
                usual.expectingRequests(),
                usual.openTransactions(),
                usual.openFor(),
                usual.memory(),
                usual.dedup(),
                usual.watches(),
                usual.expiring(),
                Release.ANNOUNCED,
                usual.eviction(),
                new EdgeSettings(role, forgetAfter));
    }

    /// Lets a new edge join through the next hub, and leaves it connected.
    Node enrol() {
        var edge = add("shop%02d".formatted(edges.size()), Role.edge(""));
        edge.connect(hubs.get(edges.size() % hubs.size()));
        edges.add(edge);
        await("the join of " + edge.self, edge::isMember);
        return edge;
    }

    Work work() {
        return new Work(uplinkBytes, hubBytes, nanos, allocated);
    }

    private Instant now() {
        return DriftingClock.BEGINNING.plusNanos(agenda.micros() * 1_000);
    }

    static long micros(Duration time) {
        return time.toNanos() / 1_000;
    }

    void pass(Duration time) {
        var isOver = new boolean[1];
        agenda.in(micros(time), () -> isOver[0] = true);
        while (!isOver[0]) {
            agenda.next();
        }
    }

    void await(String what, BooleanSupplier isDone) {
        for (var waits = 0; !isDone.getAsBoolean(); waits++) {
            assertThat(waits).as("half greetings for %s", what).isLessThan(100);
            pass(greeting.dividedBy(2));
        }
    }
}
