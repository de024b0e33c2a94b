package io.minidote.torture.environment;

import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.local.Shell;
import io.minidote.local.Surroundings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// The node processes: starts and ends them.
///
/// A fault that ends a node announces it here. Any other end is a finding, and is recorded with its
/// exit code.
public final class Nodes implements AutoCloseable {

    private static final Duration STOPPING = Duration.ofSeconds(20);

    /// Small limits, so that logs are often pruned and state transfers are frequent.
    private static final Map<String, String> SMALL =
            Map.of(
                    "test.faults", "true",
                    "limit.transaction", "64KiB",
                    "limit.tail", "64KiB",
                    "log.segment.bytes", "256KiB",
                    "snapshot.log-bytes", "1MiB",
                    "snapshot.every", "10s",
                    "log.retention.bytes", "1MiB");

    /// The memory of a node process that is kept full, in bytes.
    public static final long MEMORY = 512L << 20;

    /// With the small limits, full nodes would write snapshots all the time.
    private static final Map<String, String> FULL =
            Map.of("snapshot.log-bytes", "32MiB", "snapshot.every", "30s");

    /// The exit codes of a node that was told to end: after its start is complete, and before.
    private static final List<Integer> ASKED = List.of(0, 143);

    /// An unexpected end of a node.
    public record Ended(String node, int status, Instant at) {}

    private record Member(NodePlace place, Surroundings surroundings, List<String> arguments) {}

    private final Map<String, Member> members = new TreeMap<>();

    /// Freed memory is overwritten, so that a read of it returns nonsense, which the judges find.
    private static final Surroundings POISONING =
            new Surroundings(List.of("env", "POISON_FREED_MEMORY=1"));

    private final Map<String, NodeProcess> running = new TreeMap<>();
    private final List<Ended> ended = new ArrayList<>();
    private final Map<String, List<Integer>> expected = new TreeMap<>();
    private final Network network;
    private final SmallDisks disks;
    private final Clocks clocks;
    private final Path logs;
    private final SequencedMap<String, String> settings = new TreeMap<>(SMALL);
    private final boolean full;
    private boolean closing;
    private long starts;

    /// @param logs the folder for the logs of all nodes
    /// @param more additional settings of all nodes
    /// @param full whether each node has only [#MEMORY]
    public Nodes(
            Network network,
            SmallDisks disks,
            Clocks clocks,
            Path logs,
            Map<String, String> more,
            boolean full) {
        this.full = full;
        if (full) {
            settings.putAll(FULL);
        }
        this.network = network;
        this.disks = disks;
        this.clocks = clocks;
        this.logs = logs;
        settings.putAll(more);
    }

    /// The settings of all nodes, by their keys.
    public SequencedMap<String, String> settings() {
        return new TreeMap<>(settings);
    }

    /// A node's name and address, as in the settings of its peers.
    public String peer(String name) {
        return "%s@%s:%d".formatted(name, network.host(name), network.advertisedPort(name));
    }

    /// Adds a node, without starting it.
    ///
    /// @param arguments with the addresses of its peers
    public synchronized void add(String name, List<String> arguments)
            throws IOException, InterruptedException {
        var ports = network.ports(name);
        var place =
                new NodePlace(
                        name,
                        network.host(name),
                        ports.redis(),
                        ports.peers(),
                        disks.make(name),
                        logs.resolve(name + ".log"));
        var surroundings = network.around(name).with(clocks.around(name)).with(POISONING);
        var all = new ArrayList<>(arguments);
        if (full) {
            surroundings =
                    surroundings.with(
                            new Surroundings(
                                    List.of("env", "MINIDOTE_JAVA_OPTS=-XX:MaxRAM=" + MEMORY)));
            all.add("--memory-total=" + MEMORY); // for a start without the launcher
        }
        settings.forEach(
                (key, value) -> all.add("--%s=%s".formatted(key.replace('.', '-'), value)));
        members.put(name, new Member(place, surroundings, List.copyOf(all)));
    }

    /// Starts a node, if it does not run. Returns before it serves clients.
    public void start(String name) throws IOException {
        start(name, List.of());
    }

    /// @param more arguments for this start only
    public synchronized void start(String name, List<String> more) throws IOException {
        var member = member(name);
        if (running.containsKey(name) || closing) {
            return;
        }
        var process =
                NodeProcess.start(
                        member.place(),
                        member.surroundings(),
                        members.size() + 1,
                        Stream.concat(member.arguments().stream(), more.stream()).toList());
        running.put(name, process);
        expected.remove(name);
        starts++;
        process.ended().thenAccept(status -> hasEnded(name, process, status));
    }

    private synchronized void hasEnded(String name, NodeProcess process, int status) {
        if (running.remove(name, process)
                && !expected.getOrDefault(name, List.of()).contains(status)) {
            hasEndedBadly(name, status);
        }
    }

    /// Announces that the present process of a node may end with one of these codes, at any later
    /// time.
    public synchronized void expect(String name, List<Integer> statuses) {
        expected.put(name, List.copyOf(statuses));
    }

    public synchronized Optional<NodeProcess> running(String name) {
        return Optional.ofNullable(running.get(name));
    }

    /// The nodes that were started and have not ended.
    public synchronized List<NodeProcess> running() {
        return List.copyOf(running.values());
    }

    private synchronized Optional<NodeProcess> take(String name) {
        return Optional.ofNullable(running.remove(name));
    }

    /// Sends `SIGKILL`, if the node runs.
    public void kill(String name) throws InterruptedException {
        var process = take(name);
        if (process.isPresent()) {
            process.get().kill();
        }
    }

    /// Sends `SIGTERM`, if the node runs, and waits for its end.
    public void stop(String name) throws InterruptedException {
        var process = take(name);
        if (process.isPresent()) {
            process.get().stop(STOPPING);
            // The reporting thread may need the lock, so this waits without it.
            int status = process.get().ended().join();
            if (!ASKED.contains(status) && !process.get().failedBeforeMain()) {
                hasEndedBadly(name, status);
            }
        }
    }

    private synchronized void hasEndedBadly(String name, int status) {
        ended.add(new Ended(name, status, Instant.now()));
    }

    /// Waits for the end of a node, no longer than `patience`.
    public void awaitEnd(String name, Duration patience) throws InterruptedException {
        var process = running(name);
        if (process.isPresent()) {
            try {
                int status = process.get().ended().get(patience.toMillis(), TimeUnit.MILLISECONDS);
                // The report of the process may come later, when other exit codes are expected.
                hasEnded(name, process.get(), status);
            } catch (TimeoutException _) {
                // It still runs.
            } catch (ExecutionException impossible) {
                throw new IllegalStateException("the end of a process fails", impossible);
            }
        }
    }

    /// Sends a signal, if the node runs.
    public void signal(String name, String signal) throws IOException, InterruptedException {
        var process = running(name);
        if (process.isPresent()) {
            Shell.run("kill", "-" + signal, Long.toString(process.get().pid()));
        }
    }

    /// The number of starts of all nodes.
    public synchronized long starts() {
        return starts;
    }

    /// The unexpected ends of nodes.
    public synchronized List<Ended> ended() {
        return List.copyOf(ended);
    }

    private Member member(String name) {
        return Optional.ofNullable(members.get(name))
                .orElseThrow(() -> new IllegalArgumentException("no node is called " + name));
    }

    public synchronized NodePlace place(String name) {
        return member(name).place();
    }

    /// Ends all nodes by `SIGTERM`, and prevents further starts.
    @Override
    public void close() throws InterruptedException {
        List<String> names;
        synchronized (this) {
            closing = true;
            names = List.copyOf(running.keySet());
        }
        var stopping = new ArrayList<Thread>();
        for (var name : names) {
            stopping.add(
                    Thread.ofVirtual()
                            .start(() -> {
                                try {
                                    stop(name);
                                } catch (InterruptedException interrupted) {
                                    Thread.currentThread().interrupt();
                                }
                            }));
        }
        for (var thread : stopping) {
            thread.join();
        }
    }

    /// Kills all nodes at once.
    public void killAll() throws InterruptedException {
        List<String> names;
        synchronized (this) {
            closing = true;
            names = List.copyOf(running.keySet());
        }
        for (var name : names) {
            kill(name);
        }
    }
}
