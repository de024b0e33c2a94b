package io.minidote.cli;

import io.minidote.cli.server.Serve;
import io.minidote.cli.server.Server;
import io.minidote.cli.warmup.SampleLoad;
import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.Folders;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// `minidote rehearse`: starts a node, sends it various requests, and stops it.
///
/// The launcher runs this once to record the classes that a start needs. It is not meant for users,
/// so `--help` does not show it.
@Command(name = "rehearse", hidden = true, description = "Starts a node, uses it, and stops it.")
final class RehearseCommand implements Callable<Integer> {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /// One key of each common type for the snapshot, and the commands that the [SampleLoad] lacks.
    private static final String REQUESTS =
            """
            SET string value EX 100
            SADD set a b
            HSET hash a 1 b 2
            ZADD scores 1 a 2 b
            RPUSH list a b c
            XADD stream * a 1
            MULTI
            MINIDOTE.UPDATE b counter_pn counter increment 1
            MINIDOTE.UPDATE b register_mv register assign value
            EXEC
            MINIDOTE.READ b counter_pn counter
            MINIDOTE.CLOCK
            MINIDOTE.ADMIN status
            INFO
            """;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var folder = Files.createTempDirectory("minidote-rehearsal-");
        try {
            for (var start = 0; start < 2; start++) { // the second one reads a snapshot
                try (var server = Server.open(configuration(folder))) {
                    use(server.redis().getPort());
                }
            }
        } finally {
            Folders.delete(folder);
        }
        SampleLoad.run(() -> true);
        return ExitCode.OK.number();
    }

    /// Contains the address of a missing peer, so that the link is used too.
    private static Configuration configuration(Path folder) throws IOException {
        var ports = FreePorts.find(2);
        var nodes =
                "a@%s:%d,b@%s:%d"
                        .formatted(NodePlace.HOST, ports.get(0), NodePlace.HOST, ports.get(1));
        var args = new ArrayList<>(List.of("serve", Setting.FOUND.flag()));
        args.addAll(
                List.of(
                        Setting.DATA_DIR.flag(),
                        folder.resolve("data").toAbsolutePath().toString()));
        args.addAll(List.of(Setting.REDIS_PORT.flag(), "0", Setting.HTTP_PORT.flag(), "0"));
        args.addAll(List.of(Setting.NODE_NAME.flag(), "a", Setting.NODES.flag(), nodes));
        return Serve.parse(args.toArray(String[]::new))
                .orElseThrow()
                .configuration(folder, Map.of());
    }

    private static void use(int port) throws IOException, InterruptedException {
        try (var connection = RespConnection.open(NodePlace.HOST, port, PATIENCE)) {
            var until = Instant.now().plus(PATIENCE);
            while (connection.call("GET", "string") instanceof Reply.Failure(var why)) {
                if (!why.startsWith("LOADING") || Instant.now().isAfter(until)) {
                    throw new CommandFailed(ExitCode.FAILED, "the rehearsal received " + why);
                }
                Thread.sleep(Duration.ofMillis(10));
            }
            for (var request : REQUESTS.lines().toList()) {
                if (connection.call(List.of(request.split(" ")))
                        instanceof Reply.Failure(var why)) {
                    throw new CommandFailed(
                            ExitCode.FAILED,
                            "the rehearsal was answered %s to %s".formatted(why, request));
                }
            }
        }
    }
}
