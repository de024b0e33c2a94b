package io.minidote.benchmark.system;

import io.minidote.base.Bytes;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.local.Shell;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Three members of etcd with its default settings.
public final class EtcdCluster implements Arbiter {
    public static final String NAME = "etcd";

    private final List<Integer> ports = FreePorts.find(2 * SERVERS);
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final Thread last = new Thread(this::kill, "stop-etcd");

    public EtcdCluster(Path folder) throws IOException {
        Runtime.getRuntime().addShutdownHook(last);
        var all =
                IntStream.range(0, SERVERS)
                        .mapToObj(i -> "e" + i + "=" + url(SERVERS + i))
                        .collect(Collectors.joining(","));
        for (var i = 0; i < SERVERS; i++) {
            var command =
                    new ProcessBuilder(
                            NAME,
                            "--name=e" + i,
                            "--data-dir=" + folder.resolve("e" + i),
                            "--listen-client-urls=" + url(i),
                            "--advertise-client-urls=" + url(i),
                            "--listen-peer-urls=" + url(SERVERS + i),
                            "--initial-advertise-peer-urls=" + url(SERVERS + i),
                            "--initial-cluster=" + all);
            processes.add(
                    command.redirectErrorStream(true)
                            .redirectOutput(folder.resolve("e" + i + ".log").toFile())
                            .start());
        }
    }

    public static boolean isInstalled() {
        return Shell.has(NAME);
    }

    private String url(int index) {
        return "http://" + NodePlace.HOST + ":" + ports.get(index);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Client connect(int server) throws IOException {
        return new EtcdClient(ports.get(server));
    }

    @Override
    public boolean leads(int server) throws IOException {
        var request = URI.create(url(server) + "/metrics").toURL().openConnection(Proxy.NO_PROXY);
        request.setReadTimeout((int) Started.PATIENCE.toMillis());
        try (var metrics = request.getInputStream()) {
            return Bytes.owning(metrics.readAllBytes())
                    .text()
                    .contains("\netcd_server_is_leader 1");
        } catch (ConnectException _) {
            return false; // it is starting
        }
    }

    private void kill() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Override
    public void close() {
        kill();
        Runtime.getRuntime().removeShutdownHook(last);
    }
}
