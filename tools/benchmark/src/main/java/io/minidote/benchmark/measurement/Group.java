package io.minidote.benchmark.measurement;

import io.minidote.benchmark.system.Contender;
import io.minidote.benchmark.system.Started;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Systems that run at the same time, each on fresh data: those whose turn it is not are idle.
record Group(List<Started> systems) implements AutoCloseable {

    /// Starts all of them and waits until they serve.
    ///
    /// @param servers how many processes each has that hold the same data
    static Group start(Workbench bench, List<Contender> contenders, int servers)
            throws IOException, InterruptedException {
        return start(bench, contenders, servers, Contender.Route.DIRECT);
    }

    static Group start(
            Workbench bench, List<Contender> contenders, int servers, Contender.Route route)
            throws IOException, InterruptedException {
        var group = new Group(new ArrayList<>());
        try {
            for (var contender : contenders) {
                group.systems.add(bench.start(contender, bench.freshFolder(), servers, route));
            }
            for (var system : group.systems) {
                system.awaitServing();
            }
            return group;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            group.close();
            throw failed;
        }
    }

    /// The first port of each system.
    List<Integer> ports() {
        return systems.stream().map(Started::port).toList();
    }

    /// The data is not needed again, so no server gets the time to save it.
    @Override
    public void close() {
        try {
            for (var system : systems) {
                system.kill();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
