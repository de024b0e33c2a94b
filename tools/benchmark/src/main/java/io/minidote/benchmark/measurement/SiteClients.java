package io.minidote.benchmark.measurement;

import io.minidote.benchmark.system.CatchUp;
import io.minidote.benchmark.system.ClosedLoop;
import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.Steps;
import io.minidote.benchmark.workload.Workload;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The clients of one workload at one system, divided among the servers that take writes.
final class SiteClients implements AutoCloseable {

    private static final int CONNECTIONS = 48;

    private final List<Steps> steps;
    private final List<ClosedLoop> loops = new ArrayList<>();
    private final CatchUp replication;
    private final RespConnection control;

    /// Leaves the data of the system as it is.
    ///
    /// @param steps those of each site
    SiteClients(Started system, List<Steps> steps) throws IOException {
        this.steps = steps;
        replication = new CatchUp(system, system.writers());
        control = system.connect(0);
        replication.await();
        for (var port : system.ports().subList(0, system.writers())) {
            loops.add(new ClosedLoop(port, CONNECTIONS / system.writers()));
        }
    }

    /// Replaces the data of the system.
    SiteClients(Started system, Workload workload, Steps data, List<Steps> steps)
            throws IOException {
        this(system, steps);
        control.call("FLUSHALL").text();
        ClosedLoop.fill(system.port(), data);
        replication.await();
        if (workload.hasBlockedClient()) {
            control.send("BLPOP", "other", "0");
            control.flush();
        }
    }

    /// Runs all clients, and waits until every server has every write.
    ///
    /// @return the number of steps
    long run(int depth, Duration time) throws IOException, InterruptedException {
        var replies = 0L;
        try (var threads = Executors.newFixedThreadPool(loops.size())) {
            var running = new ArrayList<Future<Long>>();
            for (var i = 0; i < loops.size(); i++) {
                var site = i;
                running.add(
                        threads.submit(() -> loops.get(site).run(steps.get(site), depth, time)));
            }
            for (var each : running) {
                replies += each.get();
            }
        } catch (ExecutionException failed) {
            throw new IOException(String.valueOf(failed.getCause()), failed);
        }
        replication.await();
        return replies / steps.getFirst().requests(0, 1);
    }

    @Override
    public void close() throws IOException {
        control.close();
        replication.close();
        for (var loop : loops) {
            loop.close();
        }
    }
}
