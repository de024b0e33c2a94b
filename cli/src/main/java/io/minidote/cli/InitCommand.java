package io.minidote.cli;

import io.minidote.cli.init.ClusterFolder;
import io.minidote.cli.init.EdgeGrants;
import io.minidote.client.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `minidote init`: writes the settings and secrets of a cluster.
@Command(
        name = "init",
        description = {
            "Writes a folder for each machine of a secured cluster: settings, certificate and password.",
            "",
            "A later run adds machines. It changes no secret and no edited file. Needs openssl.",
            "",
            "Examples:",
            "  minidote init --nodes a@10.0.0.1,b@10.0.0.2,c@10.0.0.3 shop",
            "  minidote init --nodes a@10.0.0.1/berlin,b@10.1.0.1/paris shop",
            "  minidote init --nodes d@db4.example.org shop",
            "  minidote init --edges shop17,shop18 --read 'product:*' shop",
            "  minidote init --edges till1@192.168.1.11/shop19,till2@192.168.1.12/shop19 shop",
            "  minidote init --shards 2 --nodes a@127.0.0.1:7810,b@127.0.0.1:7820 trial",
            "  minidote init --from shop --shards 3 shop2"
        })
final class InitCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "FOLDER", description = "A new folder, or that of an earlier run.")
    private Path folder = Path.of("");

    @Option(
            names = "--nodes",
            paramLabel = "LIST",
            description =
                    "The machines as NAME@HOST[:PEERS[:REDIS[:HTTP]]][/SITE], with commas between. The ports are 7800, 6379"
                            + " and 8080, or follow another port for peers. Further nodes of a host get the next ones.")
    private List<String> nodes = new ArrayList<>();

    @Option(
            names = "--edges",
            paramLabel = "LIST",
            description =
                    "Edges as NAME[@HOST[:PEERS[:REDIS[:HTTP]]]][/SITE], with commas between. An edge"
                            + " dials out, and works offline. HOST is its address for clients and for the edges of"
                            + " its site (default: loopback). No other node's folder changes.")
    private List<String> edges = new ArrayList<>();

    @ArgGroup(
            exclusive = false,
            heading =
                    "%nThe scope of the edges. Without --write or --all they get the keys and channels NAME:*,%nor SITE:* at a site:%n")
    private ScopeOptions scope = new ScopeOptions();

    @Option(
            names = "--offline",
            description =
                    "Call no hub to grant the scope of an edge, and print the command instead.")
    private boolean offline;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description =
                    "Divide the keys among N shards. Each machine runs a node of each, and a HAProxy.")
    private @Nullable Integer shards;

    @Option(
            names = "--from",
            paramLabel = "OLD",
            description =
                    "The folder of a database that will move to this one. The new database gets its authority and"
                            + " password, but other ports. Its machines and shards are the defaults.")
    private @Nullable Path from;

    @Option(
            names = "--ca-key",
            paramLabel = "FILE",
            description =
                    "For a later run or --from: the authority's key, if it is not ca.key in that folder.")
    private @Nullable Path caKey;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var granted = scope.words(spec.commandLine());
        if (!granted.isEmpty() && edges.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "a scope belongs to edges: name them by --edges");
        }
        new ClusterFolder(folder, new EdgeGrants(granted, offline), spec.commandLine().getOut())
                .write(
                        String.join(",", nodes),
                        edges.isEmpty() ? Optional.empty() : Optional.of(String.join(",", edges)),
                        Optional.ofNullable(shards),
                        Optional.ofNullable(caKey),
                        Optional.ofNullable(from));
        return ExitCode.OK.number();
    }
}
