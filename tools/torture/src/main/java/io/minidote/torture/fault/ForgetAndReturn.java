package io.minidote.torture.fault;

import io.minidote.torture.environment.Broken;
import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.IsolatedWrites;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.environment.NotNow;
import io.minidote.torture.environment.ReturningNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A node is cut off and forgotten while a client writes there, and then returns. When it is ready
/// again, it must show or list each acknowledged write. Another node must get them, too.
///
/// The recorded clients leave the node first: a repetition has other causes than its original, so
/// the judge of histories would refuse it.
///
/// @param killAfter the time after the repair of its links at which the node is killed, if it is
record ForgetAndReturn(String node, Optional<Duration> killAfter) implements Fault {

    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration LATEST_KILL = Duration.ofSeconds(6);
    private static final Duration FORGETTING = Duration.ofSeconds(25);

    /// The removal needs every member, and other faults continue meanwhile.
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    static ForgetAndReturn plan(Chance chance, NodeNames cast) {
        return new ForgetAndReturn(
                chance.oneOf(cast.processes()),
                Optional.of(chance.between(Duration.ZERO, LATEST_KILL))
                        .filter(_ -> chance.percent(50)));
    }

    @Override
    public FaultKind kind() {
        return FaultKind.RETURN;
    }

    @Override
    public List<String> nodes() {
        return List.of(node);
    }

    @Override
    public String detail() {
        return killAfter.map(time -> "killed after " + time.toMillis() + " ms").orElse("");
    }

    @Override
    public void begin(FaultTarget arena) throws IOException, InterruptedException, NotNow {
        arena.vacate(node, () -> arena.links().isolate(node));
    }

    @Override
    public void last(FaultTarget arena, Duration time)
            throws IOException, InterruptedException, Broken {
        var returning = ReturningNode.of(arena.nodes(), node);
        var writes = new IsolatedWrites(arena.nodes().place(node), returning.forgotten());
        var _ = writeUntil(writes, time, () -> false);
        var isForgotten =
                writeUntil(
                        writes, FORGETTING, () -> arena.askToForget(returning.forgotten(), node));
        arena.links().back(node);
        if (killAfter.isPresent()) {
            var _ = writeUntil(writes, killAfter.get(), () -> false);
            arena.nodes().kill(node);
            arena.nodes().start(node);
        }
        if (!writeUntil(writes, PATIENCE, () -> returning.isReady(isForgotten))) {
            throw new Broken(
                    "%s is not ready %d s after its return: %s"
                            .formatted(node, PATIENCE.toSeconds(), returning.obstacle()));
        }
        var listed = returning.listed();
        var lacking = writes.lacking(arena.nodes().place(node), listed);
        if (!lacking.isEmpty()) {
            throw new Broken(
                    "%s has returned and is ready, but %s".formatted(node, lacking.getFirst()));
        }
        awaitArrival(arena, writes, listed);
        returning.deleteArchive();
        if (!isForgotten || writes.isEmpty()) {
            throw new IOException(
                    node + (isForgotten ? " has acknowledged nothing" : " could not be forgotten"));
        }
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    /// @return whether the condition has ended the writing
    private static boolean writeUntil(IsolatedWrites writes, Duration time, Condition condition)
            throws IOException, InterruptedException {
        var until = Instant.now().plus(time);
        while (Instant.now().isBefore(until)) {
            writes.writeNext();
            if (condition.holds()) {
                return true;
            }
            Thread.sleep(PAUSE);
        }
        return false;
    }

    private void awaitArrival(FaultTarget arena, IsolatedWrites writes, String listed)
            throws InterruptedException, Broken {
        var other =
                arena.cast().processes().stream()
                        .filter(name -> !name.equals(node))
                        .findFirst()
                        .orElseThrow();
        var until = Instant.now().plus(PATIENCE);
        while (true) {
            List<String> lacking;
            try {
                lacking = writes.lacking(arena.nodes().place(other), listed);
            } catch (IOException unanswered) {
                lacking = List.of(String.valueOf(unanswered.getMessage()));
            }
            if (lacking.isEmpty()) {
                return;
            }
            if (Instant.now().isAfter(until)) {
                throw new Broken(
                        "%s has returned, but at %s %s".formatted(node, other, lacking.getFirst()));
            }
            Thread.sleep(PAUSE.multipliedBy(25));
        }
    }

    @Override
    public void end(FaultTarget arena) throws IOException, InterruptedException {
        arena.links().back(node);
        arena.nodes().start(node);
        arena.turnstiles().open(node);
    }
}
