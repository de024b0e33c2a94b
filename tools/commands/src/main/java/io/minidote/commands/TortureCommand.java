package io.minidote.commands;

import io.minidote.client.CommandFailed;
import io.minidote.client.DurationConverter;
import io.minidote.client.ExitCode;
import io.minidote.client.PluginCommand;
import io.minidote.torture.Torture;
import io.minidote.torture.TortureOptions;
import io.minidote.torture.fault.FaultKind;
import io.minidote.torture.verdict.PublishedRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `minidote torture`: tests a cluster of processes under faults, and judges the recorded history.
@Command(
        name = "torture",
        description = {
            "Runs a cluster of processes on this machine. Clients write and read, while nodes are killed,"
                    + " links cut, disks wiped and more. At the end all faults are healed, all nodes must"
                    + " agree, and the replies to the clients are checked. As root on Linux each node has a"
                    + " network of its own; without root fewer faults are possible, and the others are"
                    + " listed. Exits with 1 if a promise is broken, and then keeps the history, the logs,"
                    + " the data and a picture of the run.",
            "",
            "Without root the nodes listen at 127.0.0.1, in a free block of 64 ports from 20000 on; as root"
                    + " at free addresses of 10.77.0.0/16, which no other machine reaches.",
            "",
            "Examples:",
            "  minidote torture",
            "  minidote torture --time 10min --seed 42",
            "  minidote torture --time 30min --full",
            "  minidote torture --nodes 5 --sites 3          two nodes at each site",
            "  minidote torture --near --one-at-a-time       one Redis through single failures",
            "  minidote torture --near --nodes 5 --sites 2 --round-trip 80ms",
            "  minidote torture --edges 2                    two further nodes are edges",
            "  minidote torture --nodes 5 --clients 20 --faults kill,partition,wipe",
            "  minidote torture --keep --folder ./run"
        })
public final class TortureCommand implements PluginCommand {

    private static final int MOST_CLIENTS = 1_000;

    /// Sites at this distance are far beyond the default of `peer.near`.
    private static final Duration SHORTEST_ROUND_TRIP = Duration.ofMillis(20);

    private static final Duration LONGEST_ROUND_TRIP = Duration.ofMillis(500);
    private static final String ALL = "all";
    private static final String NONE = "none";

    /// The names of all faults, for the help text.
    static final class Kinds implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return FaultKind.all().stream().map(FaultKind::word).iterator();
        }
    }

    @Spec private CommandSpec spec;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description =
                    "Decides the faults, their times, and the requests of clients (default: random).")
    private @Nullable Long seed;

    @Option(
            names = "--time",
            paramLabel = "DURATION",
            defaultValue = "60s",
            converter = DurationConverter.class,
            description =
                    "Duration of the faults, such as 30s or 10min, without the time for healing and checks"
                            + " (default: ${DEFAULT-VALUE}).")
    private Duration time = Duration.ZERO;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description =
                    "Number of nodes with a process of their own. One more runs inside this process, and one"
                            + " joins and leaves (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--edges",
            paramLabel = "N",
            description =
                    "Number of further processes that are edges. They have clients and faults like the"
                            + " others (default: 0).")
    private int edges;

    @Option(
            names = "--sites",
            paramLabel = "N",
            description =
                    "Divide the nodes, with the one inside this process, among this number of sites."
                            + " About half of the partitions then separate whole sites (default: no sites).")
    private int sites;

    @Option(
            names = "--round-trip",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description =
                    "Delay the links between the sites, and those of edges, to this round trip: 20ms to"
                            + " 500ms. With --near, each site is then a group of its own. The nodes"
                            + " listen at 127.0.0.1, also as root (default: no delay).")
    private Duration roundTrip = Duration.ZERO;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "8",
            description = "Number of clients (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(
            names = "--faults",
            paramLabel = "KIND",
            split = ",",
            defaultValue = ALL,
            completionCandidates = Kinds.class,
            description =
                    "The faults, with commas between, or none (default: ${DEFAULT-VALUE})."
                            + " Possible: ${COMPLETION-CANDIDATES}.")
    private List<String> faults = List.of();

    @Option(
            names = "--one-at-a-time",
            description =
                    "Let the nodes recover from each fault before the next. Otherwise faults overlap, which"
                            + " ends the promise of near hubs for most of the run.")
    private boolean oneAtATime;

    @Option(
            names = "--near",
            description =
                    "Let the hubs act as one Redis, as near hubs do by default. Otherwise each runs the"
                            + " commands of its own clients, as distant ones do.")
    private boolean near;

    @Option(
            names = "--no-strong",
            description = "Use no strong keys. Otherwise as many further clients write them.")
    private boolean noStrong;

    @Option(
            names = "--full",
            description = "Give each node process 512 MiB, and keep it nearly full of data.")
    private boolean full;

    @Option(
            names = "--tls",
            description = "Nodes speak TLS with each other, with a certificate made for this run.")
    private boolean tls;

    @Option(
            names = "--unprivileged",
            description = "Use no root privileges, although this is root.")
    private boolean unprivileged;

    @Option(
            names = "--folder",
            paramLabel = "DIR",
            description =
                    "Folder for data, logs and results; it must be empty or not exist (default: a"
                            + " temporary one).")
    private @Nullable Path folder;

    @Option(names = "--keep", description = "Keep the folder even if every promise was kept.")
    private boolean keep;

    @Override
    public Integer call() throws IOException {
        demand("--nodes", nodes, TortureOptions.LEAST_NODES, TortureOptions.MOST_NODES);
        demand("--edges", edges, 0, TortureOptions.MOST_EDGES);
        demand("--sites", sites, 0, nodes + 1);
        demand("--clients", clients, 1, MOST_CLIENTS);
        if (!roundTrip.isZero()) {
            checkRoundTrip();
        }
        var options =
                new TortureOptions(
                        seed == null ? new SecureRandom().nextInt(1_000_000) : seed,
                        time,
                        nodes,
                        edges,
                        sites,
                        roundTrip,
                        clients,
                        near,
                        kinds(),
                        oneAtATime,
                        !noStrong,
                        full,
                        tls,
                        !unprivileged,
                        emptyFolder(),
                        keep);
        var torture = new Torture(options, new PublishedRules(), spec.commandLine().getOut());
        try {
            return (torture.run() ? ExitCode.OK : ExitCode.FAILED).number();
        } catch (InterruptedException stopped) {
            throw new CommandFailed(
                    ExitCode.FAILED, "stopped before the end; the run was not judged", stopped);
        }
    }

    private void demand(String option, int value, int least, int most) {
        if (value < least || value > most) {
            throw new ParameterException(
                    spec.commandLine(),
                    "%s is %d, but must be %d to %d".formatted(option, value, least, most));
        }
    }

    private void checkRoundTrip() {
        if (roundTrip.compareTo(SHORTEST_ROUND_TRIP) < 0
                || roundTrip.compareTo(LONGEST_ROUND_TRIP) > 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--round-trip is %d ms, but must be %d to %d ms"
                            .formatted(
                                    roundTrip.toMillis(),
                                    SHORTEST_ROUND_TRIP.toMillis(),
                                    LONGEST_ROUND_TRIP.toMillis()));
        }
        if (sites < 2) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--round-trip delays the links between sites; add --sites 2 or more");
        }
        if (tls) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--tls hides the site of a connection from the relays for --round-trip; leave out"
                            + " one of the two");
        }
    }

    private Set<FaultKind> kinds() {
        var kinds = EnumSet.noneOf(FaultKind.class);
        for (var word : faults) {
            switch (word) {
                case ALL -> kinds.addAll(FaultKind.all());
                case NONE -> {}
                default ->
                        kinds.add(
                                FaultKind.of(word)
                                        .orElseThrow(() ->
                                                new ParameterException(
                                                        spec.commandLine(),
                                                        "--faults: there is no '%s'; there are: %s, %s, %s"
                                                                .formatted(
                                                                        word,
                                                                        FaultKind.words(),
                                                                        ALL,
                                                                        NONE))));
            }
        }
        return kinds;
    }

    private Optional<Path> emptyFolder() throws IOException {
        if (folder == null) {
            return Optional.empty();
        }
        if (Files.exists(folder)) {
            try (var there = Files.list(folder)) {
                if (there.findAny().isPresent()) {
                    throw new ParameterException(
                            spec.commandLine(), "--folder %s is not empty".formatted(folder));
                }
            }
        }
        return Optional.of(folder.toAbsolutePath());
    }
}
