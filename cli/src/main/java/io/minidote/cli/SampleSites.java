package io.minidote.cli;

import static java.util.stream.Collectors.joining;

import io.minidote.cli.server.Serve;
import io.minidote.cli.server.Server;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.local.SlowLinks;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Three distant members in this process, with files and ports as in production.
final class SampleSites implements AutoCloseable {
    static final int SIZE = 3;

    /// Each member fills up to three segments in advance, and a temporary folder may be small.
    private static final String SEGMENT_BYTES = Integer.toString(8 << 20);

    private final SlowLinks lines = new SlowLinks(Duration.ofMillis(15));
    private final List<Integer> ports = FreePorts.find(SIZE);
    private final List<Integer> distantPorts = new ArrayList<>();
    private final List<Server> running = new ArrayList<>();
    private final Path folder;

    SampleSites(Path folder) throws IOException {
        this.folder = folder;
        for (var port : ports) {
            distantPorts.add(lines.to(port));
        }
    }

    Server start(int member) throws IOException {
        var nodes =
                IntStream.range(0, SIZE)
                        .mapToObj(
                                i -> "n%d@%s:%d".formatted(i, NodePlace.HOST, distantPorts.get(i)))
                        .collect(joining(","));
        var data = folder.resolve("n" + member).toAbsolutePath();
        var args = new ArrayList<>(List.of("serve", Setting.DATA_DIR.flag(), data.toString()));
        args.addAll(List.of(Setting.REDIS_PORT.flag(), "0", Setting.HTTP_PORT.flag(), "0"));
        args.addAll(List.of(Setting.NODE_NAME.flag(), "n" + member, Setting.NODES.flag(), nodes));
        args.addAll(List.of(Setting.PEER_PORT.flag(), ports.get(member).toString()));
        args.addAll(List.of(Setting.LOG_SEGMENT_BYTES.flag(), SEGMENT_BYTES));
        var serve = Serve.parse(args.toArray(String[]::new)).orElseThrow();
        running.add(Server.open(serve.configuration(folder, Map.of())));
        return running.getLast();
    }

    void stop(Server server) {
        running.remove(server);
        server.close();
    }

    @Override
    public void close() throws IOException {
        try (lines) {
            running.forEach(Server::close);
        }
    }
}
