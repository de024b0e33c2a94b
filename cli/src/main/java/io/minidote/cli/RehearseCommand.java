package io.minidote.cli;

import io.minidote.cli.server.Server;
import io.minidote.cli.warmup.SampleLoad;
import io.minidote.cli.warmup.Workloads;
import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.Folders;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `minidote rehearse`: starts three nodes, sends them various requests, and stops them.
///
/// The launcher runs this once to record the classes that a start needs, and the profiles of busy
/// code. It is not meant for users, so `--help` does not show it.
@Command(name = "rehearse", hidden = true, description = "Starts nodes, uses them, and stops them.")
final class RehearseCommand implements Callable<Integer> {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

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
            COMMAND DOCS
            INCR number
            WAIT 2 1000
            """;

    @Option(names = "--load", description = "Sends enough requests for profiles.")
    private boolean isLoaded;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var folder = Folders.temporary("minidote-rehearsal-");
        try (var sites = new SampleSites(folder)) {
            var servers = new ArrayList<Server>();
            for (var member = 0; member < SampleSites.SIZE; member++) {
                servers.add(sites.start(member));
            }
            for (var server : servers) {
                use(server.redis().getPort());
            }
            if (isLoaded) {
                Workloads.run(servers.stream().map(Server::redis).toList());
            }
            sites.stop(servers.getFirst());
            use(sites.start(0).redis().getPort()); // this start reads a snapshot
        } finally {
            Folders.delete(folder);
        }
        SampleLoad.run(() -> true);
        return ExitCode.OK.number();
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
