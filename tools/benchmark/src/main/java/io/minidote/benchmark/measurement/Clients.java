package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Scale;
import io.minidote.benchmark.system.ClosedLoop;
import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.Steps;
import io.minidote.benchmark.workload.Workload;
import io.minidote.client.RespConnection;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The clients of one workload at several systems. All talk to the first server of their system.
final class Clients implements AutoCloseable {

    private static final int CONNECTIONS = 50;

    private final Steps steps;
    private final Map<Integer, AtPort> byPort = new HashMap<>();

    private record AtPort(ClosedLoop loop, RespConnection control, RespConnection blocked) {}

    /// Replaces the data at these ports with that of the workload.
    Clients(Workload workload, Scale scale, List<Integer> ports) throws IOException {
        steps = workload.steps(scale.keys());
        var data = workload.data(scale.keys());
        for (var port : ports) {
            var at = new AtPort(new ClosedLoop(port, CONNECTIONS), connect(port), connect(port));
            byPort.put(port, at);
            at.control().call("FLUSHALL").text();
            ClosedLoop.fill(port, data);
            if (workload.hasBlockedClient()) {
                at.blocked().send("BLPOP", "other", "0");
                at.blocked().flush();
            }
        }
    }

    private static RespConnection connect(int port) throws IOException {
        return RespConnection.open(NodePlace.HOST, port, Started.PATIENCE);
    }

    Steps steps() {
        return steps;
    }

    /// Thousand replies a second. The time ends when `replicas` other servers have all updates.
    double rate(int port, int replicas, int depth, Duration time) throws IOException {
        var at = Objects.requireNonNull(byPort.get(port));
        var began = System.nanoTime();
        var replies = at.loop().run(steps, depth, time);
        if (replicas > 0) {
            at.control().call("INCR", "rounds").number();
            at.control().call("WAIT", Integer.toString(replicas), "0").number();
        }
        return replies * 1e6 / (System.nanoTime() - began);
    }

    @Override
    public void close() throws IOException {
        for (var at : byPort.values()) {
            at.control().close();
            at.blocked().close();
            at.loop().close();
        }
    }
}
