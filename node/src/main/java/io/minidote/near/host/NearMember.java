package io.minidote.near.host;

import io.minidote.base.Capability;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.link.HeapShortage;
import io.minidote.membership.Membership;
import io.minidote.near.Fitness;
import io.minidote.near.Lease;
import io.minidote.near.NearGroup.Sessions;
import io.minidote.near.NearMessage;
import io.minidote.near.NearRole;
import io.minidote.near.NearRole.Kind;
import io.minidote.near.NearStatus;
import io.minidote.near.NearSteps;
import io.minidote.near.Tunnel;
import io.minidote.state.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [NearSteps] of a node on a thread of its own, and carries their decisions out. So a
/// busy writer is no failure. The pieces of tunnels and the confirmations of copies don't pass this
/// thread.
final class NearMember {

    private static final Logger LOG = LoggerFactory.getLogger(NearMember.class);

    /// The longest wait for the members before a door closes.
    static final Duration HAND_OVER = Duration.ofSeconds(2);

    /// An idle tunnel is checked after this time.
    private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

    final HostNode node;
    final Tunnels tunnels;
    final SharedCopies copies = new SharedCopies();
    private final String self;
    private final Duration nearLimit;
    private final List<Sessions> doors;
    private final Set<String> connected;
    private final BlockingQueue<Runnable> inputs = new LinkedBlockingQueue<>();
    private final Thread thread;
    private final CatchUps catchUps;
    private final Farewells farewells;
    private final StoredNearness stored;
    private final CompletableFuture<Boolean> left = new CompletableFuture<>();

    // Only the thread changes these.
    private volatile Lease lease = Lease.unlimited(NearRole.SEEKING);
    private volatile Lease elected = Lease.unlimited(NearRole.of(Kind.WITHDRAWN));
    private volatile NearStatus status = NearStatus.NONE;
    private volatile List<NearRole.Route> present = List.of();
    private volatile Set<String> hubs = Set.of();
    private volatile Set<String> counted = Set.of();
    private volatile List<String> silent = List.of();
    private volatile @Nullable ReplicaId copiesFor;
    private volatile long run;
    private volatile boolean awaitsView = true;

    private volatile boolean isLeaving;
    private volatile boolean hasEnded;

    // Only the writer uses these.
    private VectorClock confirmed = VectorClock.EMPTY;
    private Membership published = Membership.NONE;

    // Only the thread uses the rest.
    private ReplicaId replica;
    private NearSteps steps;
    private List<String> near;
    private Set<ReplicaId> hubReplicas = Set.of();
    private final List<CompletableFuture<Boolean>> departures = new ArrayList<>();
    private String lastPrimary = "";
    private long changes;
    private long checkedAt = System.nanoTime();

    /// @param doors and `connected` follow those of the node
    NearMember(HostNode node, Duration limit, List<Sessions> doors, Set<String> connected) {
        this.node = node;
        this.doors = doors;
        this.connected = connected;
        replica = node.replica();
        self = replica.name();
        nearLimit = limit;
        tunnels = new Tunnels(self, node::send, this::reaches, this::acceptor);
        catchUps = new CatchUps(node);
        farewells = new Farewells(node, tunnels);
        run = ThreadLocalRandom.current().nextLong();
        stored = new StoredNearness(node.folder(), limit);
        near = stored.read();
        steps = new NearSteps(self, limit, near, run, System.nanoTime(), new Surroundings());
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("minidote-%s-near".formatted(self))
                        .unstarted(HeapShortage.outlasting(this::stepRegularly));
    }

    // --- for any thread

    void begin() {
        thread.start();
    }

    void end() {
        hasEnded = true;
        wake();
        stored.close();
    }

    void leave(Duration limit) {
        isLeaving = true;
        wake();
        left.copy().completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS).join();
        left.complete(false); // a stop waits only once
    }

    /// Completes when no member needs this one. The fitness of the node must be that of a stop.
    CompletableFuture<?> whenUnneeded(Duration limit) {
        var unneeded = new CompletableFuture<Boolean>();
        inputs.add(() -> departures.add(unneeded));
        return hasEnded
                ? CompletableFuture.completedFuture(true)
                : unneeded.completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    CompletableFuture<?> part(String peer) {
        var parted = new CompletableFuture<Boolean>();
        if (present.stream().noneMatch(route -> route.member().equals(peer))) {
            parted.complete(true);
        } else {
            inputs.add(() -> {
                steps.part(peer, true);
                farewells.begin(peer, parted);
            });
        }
        return parted.completeOnTimeout(false, HAND_OVER.toMillis(), TimeUnit.MILLISECONDS);
    }

    void catchUp(Runnable then) {
        var primary = copiesFor;
        if (primary == null) {
            then.run();
        } else {
            catchUps.add(primary, then);
        }
    }

    NearRole role(long now) {
        return lease.roleAt(now);
    }

    NearRole electedRole(long now) {
        var role = role(now);
        return role.kind() == Kind.WITHDRAWN && !hasEnded ? elected.roleAt(now) : role;
    }

    NearStatus status() {
        return status;
    }

    List<NearRole.Route> present() {
        return present;
    }

    void wake() {
        inputs.add(() -> {});
    }

    void disconnected(String peer) {
        tunnels.over(peer).forEach(OpenTunnel::fail);
        inputs.add(() -> steps.disconnected(peer));
    }

    private boolean reaches(String peer) {
        return connected.contains(peer) && hubs.contains(peer) && !silent.contains(peer);
    }

    private Optional<Function<Tunnel, Tunnel.Listener>> acceptor(long meant) {
        return doors.stream()
                .findFirst()
                .filter(_ -> meant == run && !hasEnded)
                .map(door -> door::accept);
    }

    void received(ReplicaId sender, NearMessage message) {
        var from = sender.name();
        if (message instanceof NearMessage.Probe(var sent)) {
            var events = node.view().clock().get(node.replica());
            // A stopping node remains a member of its group.
            var _ =
                    node.send(
                            from,
                            new NearMessage.Echo(
                                    sent,
                                    true,
                                    counted.contains(from),
                                    status.primary().orElse(""),
                                    events));
            return;
        }
        if (hasEnded || !hubs.contains(from)) {
            return;
        }
        var now = System.nanoTime();
        switch (message) {
            case NearMessage.OfTunnel ofTunnel -> tunnels.received(from, from, ofTunnel);
            case NearMessage.Forwarded forwarded -> tunnels.received(from, forwarded);
            case NearMessage.Copied(var events) -> {
                copies.copied(from, events);
                if (lease.role().kind() == Kind.ENDING) {
                    wake();
                }
            }
            case NearMessage.Echo echo -> {
                catchUps.echoed(sender, echo);
                inputs.add(() -> steps.echoed(from, echo, now));
            }
            case NearMessage.Greeting greeting -> inputs.add(() -> steps.greeted(from, greeting));
            case NearMessage.Farewell farewell ->
                    inputs.add(() -> {
                        steps.part(from, false);
                        farewells.received(from, farewell);
                    });
            case NearMessage.Probe _ -> {}
        }
    }

    /// Confirms the primary's writes. The view is published before [#copiesFor] is read, and a
    /// greeting reads the view after that has changed. So the next primary learns of all that is
    /// confirmed.
    void published(View view) {
        var primary = copiesFor;
        if (primary != null && view.clock().get(primary) > confirmed.get(primary)) {
            confirmed = VectorClock.EMPTY.with(primary, view.clock().get(primary));
            var _ = node.send(primary.name(), new NearMessage.Copied(confirmed));
        }
        catchUps.check();
        if (awaitsView || view.membership() != published) {
            published = view.membership();
            awaitsView = false;
            wake();
        }
    }

    // --- on the thread

    private void stepRegularly() {
        try {
            var pause = Duration.ZERO;
            while (!hasEnded) {
                pause = step(inputs.poll(pause.toNanos(), TimeUnit.NANOSECONDS));
            }
        } catch (InterruptedException _) {
            // The process ends.
        }
        show(
                Lease.unlimited(
                        lease.role().runsCommands() ? lease.role() : NearRole.of(Kind.WITHDRAWN)));
        copiesFor = null;
        copies.step(Map.of(), true, System.nanoTime());
        tunnels.all().forEach(OpenTunnel::fail);
        steps.end();
        left.complete(false);
    }

    /// @return the time until the next step
    private Duration step(@Nullable Runnable first) {
        var now = System.nanoTime();
        followReplica(now);
        var view = node.view();
        followHubs(hubsOf(view));
        steps.begin(now);
        for (var input = first; input != null; input = inputs.poll()) {
            input.run();
        }
        var wasLeaving = isLeaving;
        var fitness = wasLeaving ? Fitness.STOPPING : node.fitness();
        if (!Capability.NEAR_GROUPS.isIn(view.level())) {
            show(
                    Lease.unlimited(
                            fitness == Fitness.LOADING
                                    ? NearRole.of(Kind.WITHDRAWN)
                                    : NearRole.ALONE));
            awaitsView = fitness == Fitness.LOADING;
            noteDeparture(true, wasLeaving);
            return awaitsView ? NearSteps.HURRY : NearSteps.REST;
        }
        awaitsView = !steps.isCalm();
        var pause = steps.finish(fitness);
        report(steps.group());
        keepTunnels(now);
        var isParting = farewells.step(now);
        noteDeparture(tunnels.size() == 0 && !steps.isNeeded(), wasLeaving);
        return isParting || isLeaving || !departures.isEmpty() ? NearSteps.HURRY : pause;
    }

    /// A new replica enters its group as a restarted node does. With the claim of its predecessor,
    /// it would serve without the data of the members, and could displace their primary.
    private void followReplica(long now) {
        var latest = node.replica();
        if (latest.equals(replica)) {
            return;
        }
        replica = latest;
        run = ThreadLocalRandom.current().nextLong();
        steps = new NearSteps(self, nearLimit, near, run, now, new Surroundings());
        elected = Lease.unlimited(NearRole.of(Kind.WITHDRAWN));
        show(elected);
        status = NearStatus.NONE;
        present = List.of();
        copiesFor = null;
        copies.resign(now);
        copies.step(Map.of(), true, now); // the writes of the new replica are not refused
        tunnels.all().forEach(OpenTunnel::fail);
    }

    /// Only hubs are heard. The link to a former one may stay connected, and then reports no loss.
    private void followHubs(Set<ReplicaId> latest) {
        var before = hubReplicas;
        hubReplicas = latest;
        hubs = latest.stream().map(ReplicaId::name).collect(Collectors.toUnmodifiableSet());
        before.stream()
                .filter(hub -> !latest.contains(hub))
                .flatMap(hub -> tunnels.toOrOver(hub.name()))
                .forEach(OpenTunnel::fail);
    }

    private Set<ReplicaId> hubsOf(View view) {
        var membership = view.membership();
        return membership.remaining().stream()
                .filter(member -> !membership.isEdge(member) && !member.name().equals(self))
                .filter(_ -> Capability.NEAR_GROUPS.isIn(view.level()))
                .collect(Collectors.toUnmodifiableSet());
    }

    private Optional<ReplicaId> replicaOf(String name) {
        return node.view().membership().remaining().stream()
                .filter(it -> it.name().equals(name))
                .findAny();
    }

    private void show(Lease next) {
        var isNew = !next.role().equals(lease.role());
        lease = next;
        if (isNew) {
            doors.forEach(Sessions::roleChanged);
        }
    }

    private void afterAllDoors(BiConsumer<Sessions, Runnable> work, Runnable input) {
        var each = new ArrayList<CompletableFuture<Boolean>>();
        for (var door : doors) {
            var done = new CompletableFuture<Boolean>();
            each.add(done);
            work.accept(door, () -> done.complete(true));
        }
        var _ =
                CompletableFuture.allOf(each.toArray(CompletableFuture<?>[]::new))
                        .thenRun(() -> inputs.add(input));
    }

    private void keepTunnels(long now) {
        tunnels.all().forEach(OpenTunnel::flush); // the queue of the link may have been full
        if (now - checkedAt >= IDLE_NANOS) {
            checkedAt = now;
            tunnels.all().forEach(OpenTunnel::checkIfIdle);
        }
    }

    private void noteDeparture(boolean isUnneeded, boolean wasLeaving) {
        if (isUnneeded) {
            departures.forEach(each -> each.complete(true));
        }
        departures.removeIf(CompletableFuture::isDone);
        if (isUnneeded && wasLeaving) {
            left.complete(true);
        }
    }

    private void report(Set<String> group) {
        var primary = steps.primary();
        var members = new TreeSet<>(group);
        members.add(self);
        var isNews = primary.isPresent() && !primary.get().equals(lastPrimary);
        if (isNews) {
            changes += lastPrimary.isEmpty() ? 0 : 1;
            lastPrimary = primary.get();
        }
        if (primary.isPresent()
                && !group.isEmpty()
                && (isNews || status.members().size() != members.size())) {
            LOG.info(
                    "{} runs the Redis commands of the near hubs {}",
                    lastPrimary,
                    String.join(", ", members));
        }
        var role = lease.role();
        var route = role.route();
        status =
                new NearStatus(
                        role.kind(),
                        List.copyOf(members),
                        steps.absent(),
                        steps.down(),
                        primary,
                        Optional.of(route.via()).filter(via -> !via.equals(route.member())),
                        steps.distant(),
                        tunnels.size(),
                        changes,
                        copies.uncopied());
    }

    private final class Surroundings implements NearSteps.Host {

        @Override
        public Collection<String> hubs() {
            return hubs;
        }

        @Override
        public boolean isConnected(String hub) {
            return connected.contains(hub);
        }

        @Override
        public boolean isDown(String hub) {
            return node.isDown(hub);
        }

        @Override
        public VectorClock clock() {
            var view = node.view();
            return view.membership().completed(view.clock());
        }

        @Override
        public boolean awaitsCopies() {
            return !copies.isEmpty();
        }

        @Override
        public void store(List<String> latest) {
            near = latest;
            stored.store(latest);
        }

        @Override
        public void send(String hub, NearMessage message) {
            var _ = node.send(hub, message);
        }

        @Override
        public void probe(String hub) {
            send(hub, new NearMessage.Probe(System.nanoTime()));
        }

        @Override
        public void checkForwarded() {
            tunnels.forwarded().forEach(OpenTunnel::check);
        }

        @Override
        public void lost(String member) {
            tunnels.over(member).forEach(OpenTunnel::fail);
        }

        @Override
        public void resigned() {
            LOG.warn(
                    "this node has stood still, or could not finish its writes: it is no longer the primary, and closes the connections of its clients");
            copies.resign(System.nanoTime());
            doors.forEach(Sessions::abandon);
        }

        @Override
        public void stalled(long next) {
            run = next;
            tunnels.all().forEach(OpenTunnel::fail);
        }

        @Override
        public void carryOut(NearSteps.Decision decision, long now) {
            copies.step(decision.followers(), decision.serves(), now);
            copiesFor = decision.copiesFor().flatMap(NearMember.this::replicaOf).orElse(null);
            present = decision.present();
            counted = decision.counted();
            silent = decision.silent();
            elected = decision.lease();
            var follows = decision.lease().role().kind() == Kind.FOLLOWER;
            var keepsClients = follows && node.isReadOnly();
            show(keepsClients ? Lease.unlimited(NearRole.of(Kind.WITHDRAWN)) : decision.lease());
            node.follows(follows);
        }

        @Override
        public void gather(Runnable input) {
            afterAllDoors(Sessions::gather, input);
        }

        @Override
        public void settle(Runnable input) {
            afterAllDoors(Sessions::settle, input);
        }

        @Override
        public void followedBy(NearRole.Route member) {
            doors.forEach(door -> door.followedBy(member));
        }
    }
}
