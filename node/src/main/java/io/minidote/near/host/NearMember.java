package io.minidote.near.host;

import io.minidote.base.Capability;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.link.HeapShortage;
import io.minidote.membership.Membership;
import io.minidote.near.Election;
import io.minidote.near.Fitness;
import io.minidote.near.NearGroup.Sessions;
import io.minidote.near.NearMessage;
import io.minidote.near.NearRole;
import io.minidote.near.NearRole.Kind;
import io.minidote.near.NearStatus;
import io.minidote.near.Nearness;
import io.minidote.near.Stance;
import io.minidote.near.Stance.Claim;
import io.minidote.near.Tunnel;
import io.minidote.state.View;
import java.time.Duration;
import java.util.ArrayList;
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

/// Runs the [Election] of a node on a thread of its own, and carries its decisions out. So a busy
/// writer is no failure. The pieces of tunnels and the confirmations of copies don't pass this
/// thread.
final class NearMember {

    private static final Logger LOG = LoggerFactory.getLogger(NearMember.class);

    /// The longest wait for the members before a door closes.
    static final Duration HAND_OVER = Duration.ofSeconds(2);

    /// The time between two steps while something is awaited, and without other members.
    private static final Duration HURRY = Duration.ofMillis(15);

    private static final Duration REST = Duration.ofMillis(500);

    /// An idle tunnel is checked after this time.
    private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

    final HostNode node;
    final Tunnels tunnels;
    final SharedCopies copies = new SharedCopies();
    private final String self;
    private final List<Sessions> doors;
    private final Set<String> connected;
    private final BlockingQueue<Runnable> inputs = new LinkedBlockingQueue<>();
    private final Thread thread;
    private final CatchUps catchUps;
    private final Farewells farewells;
    private final CompletableFuture<Boolean> left = new CompletableFuture<>();

    // Only the thread changes these.
    private volatile NearRole role = NearRole.SEEKING;
    private volatile NearStatus status = NearStatus.NONE;
    private volatile List<NearRole.Route> present = List.of();
    private volatile Set<String> hubs = Set.of();
    private volatile @Nullable ReplicaId copiesFor;
    private volatile long run;
    private volatile long leaseEnds;
    private volatile boolean needsLease;
    private volatile boolean awaitsView = true;

    private volatile boolean isLeaving;
    private volatile boolean hasEnded;

    // Only the writer uses these.
    private VectorClock confirmed = VectorClock.EMPTY;
    private Membership published = Membership.NONE;

    // Only the thread uses the rest.
    private final Nearness nearness;
    private final Election election;
    private Set<String> followers = Set.of();
    private @Nullable Claim claim;
    private String lastPrimary = "";
    private long changes;
    private long checkedAt = System.nanoTime();

    /// @param doors and `connected` follow those of the node
    NearMember(HostNode node, Duration limit, List<Sessions> doors, Set<String> connected) {
        this.node = node;
        this.doors = doors;
        this.connected = connected;
        self = node.replica().name();
        tunnels = new Tunnels(self, node::send, connected::contains, this::acceptor);
        catchUps = new CatchUps(node);
        farewells = new Farewells(node, tunnels);
        nearness = new Nearness(self, limit);
        election =
                new Election(
                        self,
                        ThreadLocalRandom.current().nextLong(),
                        System.nanoTime(),
                        new Consequences());
        run = election.run();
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
    }

    void leave(Duration limit) {
        isLeaving = true;
        wake();
        left.copy().completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS).join();
        left.complete(false); // a stop waits only once
    }

    CompletableFuture<?> part(String peer) {
        var parted = new CompletableFuture<Boolean>();
        if (present.stream().noneMatch(route -> route.member().equals(peer))) {
            parted.complete(true);
        } else {
            inputs.add(() -> {
                election.part(peer, true);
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
        var latest = role;
        return needsLease && now - leaseEnds > 0 && latest.kind() == Kind.PRIMARY
                ? NearRole.SEEKING
                : latest;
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
        inputs.add(() -> election.disconnected(peer));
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
                            new NearMessage.Echo(sent, true, status.primary().orElse(""), events));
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
                if (role.kind() == Kind.ENDING) {
                    wake();
                }
            }
            case NearMessage.Echo echo -> {
                catchUps.echoed(sender, echo);
                inputs.add(() -> nearness.echoed(from, echo, now));
            }
            case NearMessage.Greeting greeting ->
                    inputs.add(() -> {
                        nearness.greeted(from, greeting.near(), now);
                        followGroup(now);
                        election.greeted(from, greeting);
                    });
            case NearMessage.Farewell farewell ->
                    inputs.add(() -> {
                        election.part(from, false);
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
        if (!role.runsCommands()) {
            show(NearRole.of(Kind.WITHDRAWN));
        }
        needsLease = false;
        copiesFor = null;
        copies.step(Map.of(), true, System.nanoTime());
        tunnels.all().forEach(OpenTunnel::fail);
        left.complete(false);
    }

    /// @return the time until the next step
    private Duration step(@Nullable Runnable first) {
        var now = System.nanoTime();
        election.pass(now);
        var view = node.view();
        followGroup(now);
        for (var input = first; input != null; input = inputs.poll()) {
            input.run();
        }
        var wasLeaving = isLeaving;
        var fitness = wasLeaving ? Fitness.STOPPING : node.fitness();
        if (!Capability.NEAR_GROUPS.isIn(view.level())) {
            show(fitness == Fitness.LOADING ? NearRole.of(Kind.WITHDRAWN) : NearRole.ALONE);
            awaitsView = fitness == Fitness.LOADING;
            noteDeparture(wasLeaving);
            return awaitsView ? HURRY : REST;
        }
        var group = followGroup(now);
        for (var hub : nearness.takeDue(now)) {
            var _ = node.send(hub, new NearMessage.Probe(System.nanoTime()));
        }
        var isMeasuring =
                nearness.isMeasuring(
                        now,
                        hub -> group.contains(hub) || node.isDown(hub) && !connected.contains(hub));
        awaitsView = !election.isCalm();
        election.decide(new Election.Facts(fitness, clock(), isMeasuring, !copies.isEmpty()));
        carryOut(now);
        report(group);
        keepTunnels(now);
        var isParting = farewells.step(now);
        noteDeparture(wasLeaving && tunnels.size() == 0 && role.kind() != Kind.ENDING);
        if (isMeasuring || isParting || isLeaving || !election.isCalm()) {
            return HURRY;
        }
        return group.isEmpty() ? REST : Election.STEP;
    }

    private VectorClock clock() {
        var view = node.view();
        return view.membership().completed(view.clock());
    }

    /// Follows the hubs and their connections, and returns the other members of the group.
    private Set<String> followGroup(long now) {
        var view = node.view();
        var membership = view.membership();
        hubs =
                membership.remaining().stream()
                        .filter(member -> !membership.isEdge(member) && !member.name().equals(self))
                        .map(ReplicaId::name)
                        .filter(_ -> Capability.NEAR_GROUPS.isIn(view.level()))
                        .collect(Collectors.toUnmodifiableSet());
        nearness.hubs(hubs, connected::contains, now);
        var group = nearness.group();
        election.members(group, connected::contains, node::isDown);
        return group;
    }

    private void carryOut(long now) {
        var next = election.role();
        var nowFollowing = election.followers();
        copies.step(nowFollowing, next.kind() == Kind.PRIMARY, now);
        copiesFor = election.copiesFor().flatMap(this::replicaOf).orElse(null);
        present = election.present();
        run = election.run();
        leaseEnds = election.greetedAt() + Election.LEASE;
        needsLease = election.hasCompany();
        var keepsClients = next.kind() == Kind.FOLLOWER && node.isReadOnly();
        show(keepsClients ? NearRole.of(Kind.WITHDRAWN) : next);
        node.follows(next.kind() == Kind.FOLLOWER);
        followClaim(election.claim().orElse(null));
        for (var route : present) {
            if (nowFollowing.containsKey(route.member()) && !followers.contains(route.member())) {
                doors.forEach(door -> door.followedBy(route));
            }
        }
        followers = nowFollowing.keySet();
    }

    private Optional<ReplicaId> replicaOf(String name) {
        return node.view().membership().remaining().stream()
                .filter(it -> it.name().equals(name))
                .findAny();
    }

    private void show(NearRole next) {
        if (!next.equals(role)) {
            role = next;
            doors.forEach(Sessions::roleChanged);
        }
    }

    /// Asks the doors for their part in a stage that has just begun.
    private void followClaim(@Nullable Claim next) {
        var isNew =
                next != null && (claim == null || !claim.is(next) || claim.stage() != next.stage());
        claim = next;
        if (next == null || !isNew) {
            return;
        }
        if (next.stage() == Stance.Stage.GATHERING) {
            afterAllDoors(Sessions::gather, () -> election.moved(next));
        } else if (next.stage() == Stance.Stage.ENDING && next.node().equals(self)) {
            afterAllDoors(Sessions::settle, () -> election.settled(next));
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

    private void noteDeparture(boolean isUnneeded) {
        if (isUnneeded) {
            left.complete(true);
        }
    }

    private void report(Set<String> group) {
        var primary =
                election.claim().filter(it -> it.stage() == Stance.Stage.SERVING).map(Claim::node);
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
        var route = role.route();
        status =
                new NearStatus(
                        role.kind(),
                        List.copyOf(members),
                        election.outOfReach(),
                        election.down(),
                        primary,
                        Optional.of(route.via()).filter(via -> !via.equals(route.member())),
                        nearness.distant(),
                        tunnels.size(),
                        changes,
                        copies.uncopied());
    }

    private final class Consequences implements Election.Output {

        @Override
        public void greet(String member, Stance stance, boolean asks) {
            var _ =
                    node.send(
                            member,
                            new NearMessage.Greeting(stance, nearness.near(), clock(), asks));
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
        public void stalled() {
            run = election.run();
            tunnels.all().forEach(OpenTunnel::fail);
        }
    }
}
