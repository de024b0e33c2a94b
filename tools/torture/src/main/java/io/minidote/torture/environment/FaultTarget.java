package io.minidote.torture.environment;

import io.minidote.client.Reply;
import io.minidote.local.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The target of faults, and the parts that several kinds of them share.
public record FaultTarget(
        NodeNames cast,
        Nodes nodes,
        Links links,
        SmallDisks disks,
        Clocks clocks,
        Tracers tracers,
        ClientGates turnstiles,
        LostVoters lostVoters) {

    private static final Duration LEAVING_CLIENTS = Duration.ofSeconds(12);

    /// Maximum wait until a node has returned and another one has all it has.
    private static final Duration VACATING = Duration.ofSeconds(15);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);
    private static final Duration JOINING = Duration.ofSeconds(60);
    private static final Duration FORGETTING = Duration.ofSeconds(20);
    private static final Duration ASKING = Duration.ofSeconds(5);
    private static final Duration LEAVING = Duration.ofSeconds(15);

    /// Maximum time, in milliseconds, until another node has all updates of a node that is about to
    /// lose its disk.
    private static final String HAVING_ALL = "4000";

    /// Takes a node from the others: kills it, or cuts it off.
    public interface Separation {
        void run() throws IOException, InterruptedException;
    }

    /// Closes a node to clients, waits until another node has all its updates, and separates it.
    ///
    /// @throws NotNow if that takes too long; the node is then open again
    public void vacate(String node, Separation separation)
            throws IOException, InterruptedException, NotNow {
        var until = Instant.now().plus(VACATING);
        // It may be recovering from another fault.
        while (!serves(node) && Instant.now().isBefore(until)) {
            Thread.sleep(LOOK_AGAIN);
        }
        var done = false;
        try {
            if (!turnstiles.close(node, LEAVING_CLIENTS)) {
                throw new NotNow("clients still wait for " + node);
            }
            while (!done) {
                try {
                    demandSafe(node);
                    lostVoters.add(
                            nodes.running(node)
                                    .orElseThrow(() -> new NotNow(node + " does not run")));
                    done = true;
                } catch (NotNow notNow) {
                    if (Instant.now().isAfter(until)) {
                        throw notNow;
                    }
                    Thread.sleep(LOOK_AGAIN);
                }
            }
            separation.run();
        } finally {
            turnstiles.release();
            if (!done) {
                turnstiles.open(node);
            }
        }
    }

    private void demandSafe(String node) throws InterruptedException, NotNow {
        var clock = clock(node);
        for (var other : nodes.running()) {
            // A closed node may be about to lose its data, too. That includes this one.
            if (!turnstiles.isOpen(other.place().name())) {
                continue;
            }
            try (var connection = other.connect(ASKING)) {
                connection.call("READONLY"); // its primary must not answer for it
                if (!(connection.call("MINIDOTE.AFTER", clock, HAVING_ALL)
                        instanceof Reply.Failure)) {
                    return;
                }
            } catch (IOException _) {
                // Another node may have them.
            }
        }
        throw new NotNow("no other node has every update that " + node + " has");
    }

    private String clock(String node) throws NotNow {
        var process = nodes.running(node);
        if (process.isPresent()) {
            try (var connection = process.get().connect(ASKING)) {
                connection.call("READONLY");
                // After a read, the clock of the connection covers everything that the node shows.
                connection.call("DBSIZE");
                if (connection.call("MINIDOTE.CLOCK") instanceof Reply.Text(var clock)) {
                    return clock;
                }
            } catch (IOException _) {
                // Treated like a node that does not run.
            }
        }
        throw new NotNow(node + " does not serve");
    }

    /// Starts a node with an empty disk, and waits until it has joined the cluster and serves
    /// clients.
    ///
    /// @throws NotNow if that takes longer than [#JOINING]; the node continues its attempt
    public void join(String node) throws IOException, InterruptedException, NotNow {
        turnstiles.open(node);
        if (nodes.running(node).isEmpty()) {
            nodes.start(node);
        }
        var until = Instant.now().plus(JOINING);
        while (!serves(node)) {
            if (Instant.now().isAfter(until)) {
                throw new NotNow(
                        "%s has not joined within %d s: %s"
                                .formatted(node, JOINING.toSeconds(), lastAnswer(node)));
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }

    private String lastAnswer(String node) {
        return nodes.running(node)
                .map(process ->
                        process.probe("MINIDOTE.CLOCK") instanceof Reply.Failure(var why)
                                ? why
                                : "it serves now")
                .orElse("it does not run");
    }

    /// Whether the node serves clients.
    public boolean serves(String node) {
        return nodes.running(node)
                .map(process -> process.probe("MINIDOTE.CLOCK") instanceof Reply.Text)
                .orElse(false);
    }

    /// Waits until all node processes but the spare one serve, at most for this time.
    public void awaitServing(Duration patience) throws InterruptedException {
        var until = Instant.now().plus(patience);
        while (Instant.now().isBefore(until) && !cast.processes().stream().allMatch(this::serves)) {
            Thread.sleep(LOOK_AGAIN);
        }
    }

    public void demandServing(String node) throws NotNow {
        if (!serves(node)) {
            throw new NotNow(node + " does not serve");
        }
    }

    public void demandRunning(String node) throws NotNow {
        if (nodes.running(node).isEmpty()) {
            throw new NotNow(node + " does not run");
        }
    }

    /// Whether the node acknowledges an update of its own. The key is one that no client uses.
    public boolean acknowledges(String node) {
        return nodes.running(node)
                .filter(FaultTarget::runsCommands)
                .map(process -> !(process.probe("SET", "nobody's", node) instanceof Reply.Failure))
                .orElse(false);
    }

    private static boolean runsCommands(NodeProcess process) {
        return !(process.probe("INFO", "minidote") instanceof Reply.Text(var info))
                || info.contains("near_role:none")
                || info.contains("near_role:primary");
    }

    /// Removes a node from the cluster by the command `leave`.
    ///
    /// @return whether it has left; its disk is then wiped
    public boolean leave(String node) throws IOException, InterruptedException {
        var process = nodes.running(node);
        if (process.isEmpty()) {
            return false;
        }
        // The process ends with 0 when it has left, which may be after the timeout here.
        nodes.expect(node, List.of(0));
        try (var connection = process.get().connect(LEAVING.plus(ASKING))) {
            if (connection.call("MINIDOTE.ADMIN", "leave", "--timeout", LEAVING.toSeconds() + "s")
                    instanceof Reply.Failure) {
                return false;
            }
            nodes.awaitEnd(node, LEAVING);
        } catch (IOException broken) {
            return false;
        }
        if (nodes.running(node).isPresent()) {
            return false;
        }
        disks.wipe(node);
        return true;
    }

    /// Destroys a node after another one has all its updates, and tells the others to forget it. If
    /// they cannot do that in time, they forget it when a new node joins under its name.
    ///
    /// @return whether the node is destroyed and forgotten
    public boolean forget(String node) throws IOException, InterruptedException {
        if (nodes.running(node).isPresent()) {
            try {
                vacate(node, () -> nodes.kill(node));
            } catch (NotNow _) {
                return false;
            }
            disks.wipe(node);
            turnstiles.open(node);
        }
        var until = Instant.now().plus(FORGETTING);
        while (Instant.now().isBefore(until)) {
            for (var other : nodes.running()) {
                if (hasForgotten(other, node)) {
                    return true;
                }
            }
            Thread.sleep(LOOK_AGAIN);
        }
        return false;
    }

    /// Asks the other nodes to forget a replica of `node`.
    ///
    /// @return whether one has begun
    public boolean askToForget(String replica, String node) {
        return nodes.running().stream()
                .filter(other -> !other.place().name().equals(node))
                .anyMatch(other -> hasForgotten(other, replica));
    }

    private static boolean hasForgotten(NodeProcess other, String node) {
        try (var connection = other.connect(ASKING)) {
            var reply = connection.call("MINIDOTE.ADMIN", "forget", node);
            return !(reply instanceof Reply.Failure(var why)) || why.contains("is no member");
        } catch (IOException _) {
            return false;
        }
    }

    /// Removes a node by `leave`, or else by `forget`, within `patience`.
    ///
    /// @return whether it is removed
    public boolean retire(String node, Duration patience) throws IOException, InterruptedException {
        var until = Instant.now().plus(patience);
        do {
            if (leave(node) || forget(node)) {
                return true;
            }
        } while (Instant.now().isBefore(until));
        return false;
    }

    /// Repairs all faults, and starts all nodes except the spare one.
    public void heal() throws IOException, InterruptedException {
        tracers.close();
        links.heal();
        for (var node : cast.outside()) {
            clocks.set(node, Duration.ZERO);
            disks.makeRoom(node);
            nodes.signal(node, "CONT");
            turnstiles.open(node);
        }
        for (var node : cast.processes()) {
            nodes.start(node);
        }
    }
}
