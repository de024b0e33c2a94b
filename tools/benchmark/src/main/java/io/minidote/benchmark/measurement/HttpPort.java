package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.system.ClientPort;
import io.minidote.benchmark.system.ClientPort.Protocol;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// Requests that one node answers a second at its HTTP port and at its Redis port, without a
/// pipeline. The same client asks at both.
public record HttpPort() implements Measurement {

    private static final int CONNECTIONS = 50;

    @Override
    public String name() {
        return "http";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var ports = FreePorts.find(3);
        var place = LocalCluster.place(bench.freshFolder(), "n1", ports.get(0), ports.get(1));
        var places = List.of(place.withHttp(ports.get(2)));
        try (var node = LocalCluster.start(places, List.of(), () -> {})) {
            node.awaitServing();
            return compare(
                    this,
                    bench,
                    List.of(
                            new ClientPort("Minidote, HTTP", ports.get(2), Protocol.HTTP),
                            new ClientPort("Minidote, Redis port", ports.get(0), Protocol.REDIS)));
        }
    }

    /// Measures reads and increments at each port.
    static List<Row> compare(Measurement measurement, Workbench bench, List<ClientPort> ports)
            throws IOException, InterruptedException {
        var load = bench.scale().load();
        return bench.takeTurns(
                measurement,
                List.of(quantity("reads of a string"), quantity("increments of a string")),
                bench.scale().warmUp(),
                ports,
                port ->
                        List.of(
                                port.thousandsPerSecond(false, CONNECTIONS, load),
                                port.thousandsPerSecond(true, CONNECTIONS, load)));
    }

    private static Quantity quantity(String work) {
        return new Quantity(
                "%s, %d connections".formatted(work, CONNECTIONS), "thousand/s", Map.of());
    }
}
