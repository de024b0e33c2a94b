package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.broadcast.PeerMessage;
import io.minidote.link.HeapShortage;
import io.minidote.node.report.ComparisonReport;
import io.minidote.node.report.Unready;
import io.minidote.node.report.Unready.Kind;
import io.minidote.replica.Input;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Status;
import io.minidote.runtime.DiskWatch;
import io.minidote.runtime.FailoverGate;
import io.minidote.runtime.Loop;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/// The list of reasons why clients should avoid this node. Health checks, Sentinel replies, the
/// status and the metrics all show it. For any thread: it needs no turn of the loop, which may be
/// waiting for the disk.
///
/// Some reasons count only while a healthy member is reachable. A member with any reason is not
/// healthy, so these never take all nodes out: if all disks are full, all nodes still serve reads.
public final class Readiness {
    private static final Duration CHECK_EVERY = Duration.ofMillis(500);

    /// A write or sync of this duration hangs.
    private static final Duration HANGING = Duration.ofSeconds(5);

    /// From this duration on, the node looks for a healthy member.
    private static final Duration SLOW = Duration.ofSeconds(2);

    /// A small disk or the memory is often full for a moment.
    private static final int CHECKS_UNTIL_FULL = 6;

    /// A node that has just begun to serve gives the members this long to report their health.
    private static final int CHECKS_FOR_ANSWERS = 3;

    /// A node lacks copies for a moment when a member restarts.
    private static final int CHECKS_WITHOUT_COPIES = 2;

    private final NodeRuntime node;
    private final Loop loop;
    private final FailoverGate failover;
    private final IndexRebuilds indexes;
    private final DiskWatch disk;
    private final String path;
    private final MemberHealth members;
    private final MemoryAdvice memoryAdvice = new MemoryAdvice();

    /// The numbers of consecutive checks with each condition.
    private final AtomicLong fullDisk = new AtomicLong();

    private final AtomicLong fullMemory = new AtomicLong();
    private final AtomicLong withoutCopies = new AtomicLong();
    private final AtomicLong serving = new AtomicLong();

    private volatile boolean lacksDiskForState;
    private volatile String redisAddress = "";
    private volatile Optional<String> refusal = Optional.empty();

    // Only the thread that watches uses these.
    private boolean wasReady = true;
    private boolean hasWarned;

    Readiness(NodeRuntime node, DiskWatch disk, FailoverGate failover, IndexRebuilds indexes) {
        this.node = node;
        this.disk = disk;
        this.failover = failover;
        this.indexes = indexes;
        loop = node.loop;
        members = new MemberHealth(node);
        path = node.storage.log().path("");
    }

    /// Sets the `host:port` to which other members may send their Redis clients.
    public void offer(String redisAddress) {
        this.redisAddress = redisAddress;
    }

    /// The reasons why this node is not ready; none if it is.
    public List<Unready> reasons() {
        var mayHaveHealthyMember =
                members.isAnyHealthy()
                        || serving.get() < CHECKS_FOR_ANSWERS && members.isAnyConnected();
        return conditions().entrySet().stream()
                .filter(each -> mayHaveHealthyMember || !each.getKey().needsHealthyMember())
                .map(each -> new Unready(each.getKey(), each.getValue()))
                .toList();
    }

    /// The [#reasons] in one line.
    public Optional<String> trouble() {
        return Unready.text(reasons());
    }

    /// Why this node refuses requests about data: most members contradict its data, and one of them
    /// is healthy. Clients that ask no health check would read wrong values otherwise.
    Optional<String> refusal() {
        return refusal;
    }

    private Optional<String> contradiction() {
        return loop.status().flatMap(it -> new ComparisonReport(it).contradiction());
    }

    /// All reasons, regardless of the health of the members.
    private Map<Kind, String> conditions() {
        var found = new EnumMap<Kind, String>(Kind.class);
        if (node.loadingOrServing() instanceof Serving.NotYet(var progress)) {
            found.put(Kind.LOADING, progress);
        } else if (failover.isCatchingUp()) {
            found.put(Kind.FROZEN, "catching up after a freeze");
        }
        if (!found.containsKey(Kind.LOADING)) {
            failover.returning().ifPresent(why -> found.put(Kind.RETURNING, why));
        }
        if (diskHangs()) {
            found.put(
                    Kind.DISK_HANGS,
                    "the disk of %s hangs: a write has waited for %d s"
                            .formatted(path, diskWait().toSeconds()));
        }
        var status = loop.status();
        contradiction().ifPresent(why -> found.put(Kind.CONTRADICTED, why));
        status.flatMap(it -> it.clocks().troubleOf(it.self()))
                .ifPresent(why -> found.put(Kind.WRONG_CLOCK, why));
        if (fullDisk.get() >= CHECKS_UNTIL_FULL && loop.writer().diskFull()) {
            found.put(
                    Kind.DISK_FULL,
                    "the disk of %s is full, and another member has room".formatted(path));
        } else if (lacksDiskForState) {
            found.put(
                    Kind.DISK_FULL,
                    "the disk of %s has no room for the state of another member".formatted(path));
        }
        if (fullMemory.get() >= CHECKS_UNTIL_FULL) {
            found.put(Kind.MEMORY_FULL, memoryAdvice.text());
        }
        var isBehind = failover.isBehind();
        if (isBehind) {
            found.put(Kind.BEHIND, status.map(Status::progress).orElse("catching up"));
        }
        indexes.describe(loop.gateway().opening(), isBehind)
                .ifPresent(why -> found.put(Kind.INDEXING, why));
        return found;
    }

    /// A write that was in progress during a freeze has not waited for the disk meanwhile.
    private Duration diskWait() {
        return failover.sinceStall(disk.longestWait());
    }

    boolean diskHangs() {
        return diskWait().compareTo(HANGING) >= 0;
    }

    /// Another attempt to fetch a state does not end the lack.
    private boolean lacksMemory() {
        var hasLacked = fullMemory.get() >= CHECKS_UNTIL_FULL;
        return node.memory.holdsBackPeers()
                || loop.status()
                        .filter(it ->
                                it.memory().holdsBackPeers()
                                        || hasLacked && it.states().fetching().isPresent())
                        .isPresent();
    }

    /// The same for the disk.
    private boolean lacksDisk() {
        return loop.status()
                .map(Status::states)
                .filter(it -> it.lacksDisk() || lacksDiskForState && it.fetching().isPresent())
                .isPresent();
    }

    private MemoryAdvice.Lack lackOfMemory() {
        if (fullMemory.get() == 0) {
            return MemoryAdvice.Lack.NONE;
        }
        var status = loop.status().orElse(null);
        if (status == null || status.states().fetching().isPresent() || node.memory.isMerging()) {
            return MemoryAdvice.Lack.FETCHING;
        }
        return status.states().refusal().isPresent() && !status.states().lacksDisk()
                ? MemoryAdvice.Lack.REFUSED
                : MemoryAdvice.Lack.WAITING;
    }

    /// Whether this node is not ready or refuses writes, and its clients have a better one. Any
    /// connected member is better than a hanging disk, also one whose release does not report its
    /// health. A member that refuses writes is better only than a node with a grave reason.
    public boolean shouldClientsLeave() {
        if (members.isAnyWritable()) {
            return writableMember().isPresent() || trouble().isPresent();
        }
        return diskHangs() && members.isAnyConnected()
                || members.isAnyHealthy()
                        && reasons().stream().anyMatch(it -> !it.kind().needsHealthyMember());
    }

    /// Whether this node is ready, and takes writes.
    boolean suitsClients() {
        return !refusesWrites() && reasons().isEmpty();
    }

    /// The [#substitute], if this node refuses writes. It stays ready, because it serves reads.
    public Optional<String> writableMember() {
        return refusesWrites() ? substitute() : Optional.empty();
    }

    /// A move is no such case: it holds the writes at all members.
    private boolean refusesWrites() {
        return node.view().move().isReadOnly(node.name)
                || withoutCopies.get() >= CHECKS_WITHOUT_COPIES;
    }

    /// Asks the members now, so that [#writableMember] is known when the result completes.
    public CompletableFuture<?> findWritableMember() {
        return members.askAndWait(isHealthy());
    }

    /// Notes that Sentinel clients were sent to the [#substitute].
    public void referClients() {
        members.refer();
    }

    /// Whether another member has sent Sentinel clients here.
    public boolean hasReferredClients() {
        return members.hasReferredClients();
    }

    /// The `host:port` of the Redis port of a healthy member that takes writes: that with the
    /// lowest name, so that all connections of a client move to the same one.
    public Optional<String> substitute() {
        return members.substitute();
    }

    private boolean isHealthy() {
        return !loop.writer().diskFull()
                && diskWait().compareTo(SLOW) < 0
                && fullMemory.get() == 0
                && conditions().isEmpty();
    }

    void disconnected(String peer) {
        members.disconnected(peer);
    }

    void told(String peer, PeerMessage.Health health) {
        members.told(peer, health);
        if (!health.isHealthy() && isHealthy() && !refusesWrites()) {
            node.send(peer, new PeerMessage.Health(true, redisAddress));
        }
    }

    /// Asks the members while this node is in trouble, and logs changes. Runs until an interrupt.
    void watch() {
        HeapShortage.outlasting(this::checkRegularly).run();
    }

    private void checkRegularly() {
        try {
            while (!loop.ended().isDone()) {
                Thread.sleep(CHECK_EVERY);
                count(fullDisk, loop.writer().diskFull());
                count(fullMemory, lacksMemory());
                if (memoryAdvice.check(lackOfMemory()) && !wasReady) {
                    LOG.warn("this node is not ready: {}", memoryAdvice.text());
                }
                lacksDiskForState = lacksDisk();
                count(serving, node.isComplete());
                count(
                        withoutCopies,
                        loop.status().flatMap(it -> it.copies().shortage()).isPresent());
                refusal = contradiction().filter(_ -> members.isAnyHealthy());
                var isHealthy = isHealthy();
                if (!isHealthy || refusesWrites()) {
                    members.ask(isHealthy);
                }
                // The replica knows by itself that it loads or was frozen.
                var troubles =
                        reasons().stream()
                                .filter(it -> it.kind() != Kind.LOADING && it.kind() != Kind.FROZEN)
                                .toList();
                if (!troubles.isEmpty() || !wasReady) { // again and again, for a new incarnation
                    loop.tell(new Input.Troubled(!troubles.isEmpty()));
                }
                log(troubles);
            }
        } catch (InterruptedException _) {
            // The node has stopped.
        }
    }

    /// The update of a search index is no fault, so it gets no warning.
    private void log(List<Unready> troubles) {
        var why = Unready.text(troubles).orElse(null);
        if (why == null) {
            if (!wasReady && reasons().isEmpty()) {
                wasReady = true;
                hasWarned = false;
                LOG.info("this node is ready again");
            }
            return;
        }
        var isFault = troubles.stream().anyMatch(it -> it.kind() != Kind.INDEXING);
        if (isFault && !hasWarned) {
            hasWarned = true;
            LOG.warn("this node is not ready: {}", why);
        } else if (wasReady) {
            LOG.info(
                    "this node is not ready yet: {}. That is normal after a start or a state"
                            + " transfer, because the index may lack changes",
                    why);
        }
        wasReady = false;
    }

    private static void count(AtomicLong checks, boolean holds) {
        checks.set(holds ? checks.get() + 1 : 0);
    }
}
