package io.minidote.torture;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.torture.environment.Disturbance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.verdict.MovingCounter;
import io.minidote.torture.verdict.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;

/// A client without a clock follows a counter through a stop, a start and the loss of a node.
///
/// It runs after the repair, because a random partition would excuse every old value.
final class FailoverDrill {
    private static final String KEY = "failover:count";
    private static final int INCREMENTS = 20;
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(10);

    /// A cut takes effect within this time.
    private static final Duration CUTTING = Duration.ofSeconds(1);

    private final FaultTarget target;
    private final String home;
    private final String other;
    private final MovingCounter counter = new MovingCounter();

    FailoverDrill(FaultTarget target) {
        this.target = target;
        home = target.cast().processes().getFirst();
        other = target.cast().hubProcesses().getLast();
    }

    /// Leaves the first node killed.
    List<Verdict> run() throws InterruptedException {
        try {
            if (!home.equals(other)) {
                stopWithoutDirectLink();
                startWithTwoCopies();
                loseNode();
            }
        } catch (IOException failed) {
            counter.failed(failed.toString());
        }
        return counter.verdicts();
    }

    private void stopWithoutDirectLink() throws IOException, InterruptedException {
        target.links()
                .disturb(
                        Disturbance.NONE.isolating(
                                new TreeSet<>(List.of(home)), List.of(home, other)));
        Thread.sleep(CUTTING);
        increment(home);
        target.nodes().stop(home);
        counter.read("at %s after the stop of %s".formatted(other, home), read(other));
        target.links().disturb(Disturbance.NONE);
    }

    private void startWithTwoCopies() throws IOException, InterruptedException {
        increment(other);
        target.nodes().start(home, List.of("--write-copies=2"));
        counter.read("at %s after its start".formatted(home), read(home));
    }

    private void loseNode() throws IOException, InterruptedException {
        increment(home);
        target.links().isolate(home);
        var until = Instant.now().plus(CUTTING);
        try (var connection = connect(home, CUTTING)) {
            while (Instant.now().isBefore(until)) {
                var reply = connection.call("INCR", KEY);
                if (reply instanceof Reply.Failure) {
                    break;
                }
                counter.acknowledged(reply.number());
            }
        } catch (IOException _) {
            // The last increment waits for its copy, and is not acknowledged.
        }
        target.nodes().kill(home);
        var first = read(other);
        var last = first;
        until = Instant.now().plus(PATIENCE);
        while (!counter.isCoveredBy(last) && Instant.now().isBefore(until)) {
            Thread.sleep(LOOK_AGAIN);
            last = read(other);
        }
        counter.readAfterLoss("at %s after the loss of %s".formatted(other, home), first, last);
    }

    private void increment(String node) throws IOException, InterruptedException {
        for (var i = 0; i < INCREMENTS; i++) {
            counter.acknowledged(call(node, "INCR").number());
        }
    }

    private long read(String node) throws IOException, InterruptedException {
        return call(node, "GET") instanceof Reply.Text(var value) ? Long.parseLong(value) : 0;
    }

    /// The first reply to a new connection that is no refusal.
    private Reply call(String node, String command) throws IOException, InterruptedException {
        var until = Instant.now().plus(PATIENCE);
        var problem = "";
        while (Instant.now().isBefore(until)) {
            try (var connection = connect(node, PATIENCE)) {
                var reply = connection.call(command, KEY);
                if (!(reply instanceof Reply.Failure(var why))) {
                    return reply;
                }
                problem = why;
            } catch (IOException failed) {
                problem = failed.toString();
            }
            Thread.sleep(LOOK_AGAIN);
        }
        throw new IOException("%s does not answer %s: %s".formatted(node, command, problem));
    }

    private RespConnection connect(String node, Duration patience) throws IOException {
        var place = target.nodes().place(node);
        return RespConnection.open(place.host(), place.redisPort(), patience);
    }
}
