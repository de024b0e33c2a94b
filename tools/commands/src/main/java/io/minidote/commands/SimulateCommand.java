package io.minidote.commands;

import io.minidote.client.ExitCode;
import io.minidote.client.PluginCommand;
import io.minidote.sim.Campaign;
import io.minidote.sim.checker.MemberFault;
import io.minidote.sim.cost.Measurement;
import io.minidote.sim.options.SimulationOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/// `minidote simulate`: runs whole clusters in one thread, each from one seed.
@Command(
        name = "simulate",
        description = {
            "Simulates a cluster in one thread from one seed. The network loses, repeats and delays"
                    + " messages, disks lose what was not synced, replicas crash, and checkers test"
                    + " the promises. Equal seeds give equal runs. Exits with 1 at the first seed that"
                    + " breaks a promise, with the command that repeats it.",
            "",
            "Each seed from 100000000 on draws its own features, kinds of faults, limits, size and length. Lower seeds have fixed ones.",
            "",
            "Examples:",
            "  minidote simulate",
            "  minidote simulate --seed 100000065",
            "  minidote simulate --seeds 100000000..100004999 --keep-going",
            "  minidote simulate --replicas 5 --steps 20000",
            "  minidote simulate --measure 3,10,30,100"
        })
public final class SimulateCommand implements PluginCommand {

    /// A range of seeds; both ends are included.
    private record Seeds(long first, long last) {}

    /// Parses `65` and `1..100`.
    private static final class SeedsConverter implements ITypeConverter<Seeds> {
        @Override
        public Seeds convert(String text) {
            try {
                var dots = text.indexOf("..");
                var first = Long.parseLong(dots < 0 ? text : text.substring(0, dots));
                var last = dots < 0 ? first : Long.parseLong(text.substring(dots + 2));
                if (first <= last) {
                    return new Seeds(first, last);
                }
            } catch (NumberFormatException _) {
                // Reported like a range in the wrong order.
            }
            throw new TypeConversionException(
                    "'%s' is no seed and no range of seeds; expected 65 or 1..100".formatted(text));
        }
    }

    /// Flushes each text at once, because it shows the progress of a long run.
    private record Prompt(PrintWriter out) implements Appendable {
        @Override
        public Appendable append(CharSequence text) {
            out.append(text).flush();
            return this;
        }

        @Override
        public Appendable append(CharSequence text, int start, int end) {
            return append(text.subSequence(start, end));
        }

        @Override
        public Appendable append(char letter) {
            return append(String.valueOf(letter));
        }
    }

    @Spec private CommandSpec spec;

    @Option(
            names = {"--seed", "--seeds"},
            paramLabel = "N[..M]",
            defaultValue = SimulationOptions.DRAWN_FROM + ".." + (SimulationOptions.DRAWN_FROM + 9),
            converter = SeedsConverter.class,
            description =
                    "One seed, or a range with one run for each (default:" + " ${DEFAULT-VALUE}).")
    private Seeds seeds = new Seeds(SimulationOptions.DRAWN_FROM, SimulationOptions.DRAWN_FROM + 9);

    @Option(
            names = "--keep-going",
            description =
                    "Goes on past failures, and sums them up by promise. Exits with 1 if there were any.")
    private boolean keepsGoing;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Number of replicas (default: drawn by the seed, mostly 3).")
    private Optional<Integer> replicas = Optional.empty();

    @Option(
            names = "--steps",
            paramLabel = "N",
            description =
                    "Number of events before the faults stop (default: drawn by the seed, mostly 5000).")
    private Optional<Integer> steps = Optional.empty();

    @Option(
            names = "--faulty",
            paramLabel = "FAULT",
            description =
                    "At the end one member turns faulty, and must be noticed: ${COMPLETION-CANDIDATES}.")
    private Optional<MemberFault> faulty = Optional.empty();

    @Option(
            names = "--measure",
            paramLabel = "N[,N...]",
            arity = "0..1",
            split = ",",
            fallbackValue = "3,10,30,100",
            description =
                    "Instead, measure clusters of these sizes without faults: the bytes of an update for"
                            + " its dependencies, and the bytes that each replica sends, at 0.1, 1"
                            + " and 10 updates per network delay (${FALLBACK-VALUE}).")
    private List<Integer> measured = List.of();

    @Option(
            names = "--updates",
            paramLabel = "N",
            description = "Number of measured updates (default: ${DEFAULT-VALUE}).")
    private int updates = 2_000;

    @Option(
            names = "--sites",
            paramLabel = "N",
            description = "Number of sites of the measured clusters (default: none).")
    private int sites;

    @Override
    public Integer call() throws IOException {
        try {
            return (measured.isEmpty() ? simulate() : measure()).number();
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(
                    spec.commandLine(), String.valueOf(wrong.getMessage()), wrong);
        }
    }

    private ExitCode measure() throws IOException {
        Measurement.table(measured, updates, sites, out());
        return ExitCode.OK;
    }

    private ExitCode simulate() throws IOException {
        System.setProperty("log.consensus", "OFF"); // MicroRaft would report the injected faults
        var held = Campaign.run(this::options, seeds.first(), seeds.last(), keepsGoing, out());
        return held ? ExitCode.OK : ExitCode.FAILED;
    }

    private SimulationOptions options(long seed) {
        var usual = faulty.isPresent() ? SimulationOptions.of(seed) : SimulationOptions.drawn(seed);
        return new SimulationOptions(
                seed, replicas.orElse(usual.replicas()), steps.orElse(usual.steps()), faulty);
    }

    private Prompt out() {
        return new Prompt(spec.commandLine().getOut());
    }
}
