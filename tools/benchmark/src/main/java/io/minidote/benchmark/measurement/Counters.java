package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Guaranteeing;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Named;
import io.minidote.benchmark.system.Programs;
import io.minidote.benchmark.system.Programs.Program;
import io.minidote.benchmark.system.RedisBenchmark;
import io.minidote.local.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Increments at three replicas at once, of systems that take writes at all of them: how many are
/// accepted a second, and how many until every one is visible at all three.
///
/// Minidote is asked by redis-benchmark through sockets. The others have no server to be asked, so
/// each replica increments by itself, in its own process.
public record Counters() implements Measurement {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Target TWENTY_TIMES = new Target.AtLeast(20);

    private static final String MEMBER = "io.minidote.programs.systems.Member";

    /// A system whose replicas merge counters, run by programs of ours.
    ///
    /// @param word by which the program knows it
    record Library(String name, String word, String guarantee) implements Guaranteeing {}

    public static final Library PEKKO_DURABLE =
            new Library(
                    "Pekko durable",
                    "pekko-durable",
                    "what is acknowledged is in the local replica's LMDB file; every replica takes"
                            + " writes, concurrent ones are merged; no order across keys");
    public static final Library PEKKO =
            new Library(
                    "Pekko in memory",
                    "pekko",
                    "what is acknowledged is in the memory of one process; every replica takes writes,"
                            + " concurrent ones are merged; no order across keys");
    public static final Library HAZELCAST =
            new Library(
                    "Hazelcast",
                    "hazelcast",
                    "what is acknowledged is in the memory of one process; every replica takes"
                            + " increments, concurrent ones are merged; a session reads its own");

    @Override
    public String name() {
        return "counters";
    }

    @Override
    public Optional<String> missing() {
        return RedisBenchmark.missing().or(Programs::missing);
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        try (var group = Group.start(bench, List.of(new Minidote()), Increments.SERVERS)) {
            var minidote = group.systems().getFirst();
            Increments.warmUp(bench, minidote);
            return bench.takeTurns(
                    this,
                    List.of(
                            new Quantity(
                                    "increments, accepted",
                                    "thousand/s",
                                    Map.of(PEKKO_DURABLE.name(), TWENTY_TIMES)),
                            new Quantity(
                                    "increments, until visible at all three",
                                    "thousand/s",
                                    Map.of(
                                            PEKKO_DURABLE.name(),
                                            TWENTY_TIMES,
                                            PEKKO.name(),
                                            TWENTY_TIMES))),
                    Duration.ZERO,
                    List.<Named>of(minidote, PEKKO_DURABLE, PEKKO, HAZELCAST),
                    system ->
                            system instanceof Library library
                                    ? increment(bench, library)
                                    : Increments.increment(minidote, 1, bench.scale().requests(1)));
        }
    }

    /// It starts with nothing each time, and works for a while before that counts.
    private static List<Double> increment(Workbench bench, Library library)
            throws IOException, InterruptedException {
        bench.say("%s starts", library.name());
        var folder = bench.freshFolder();
        var ports =
                FreePorts.find(Increments.SERVERS).stream()
                        .map(port -> Integer.toString(port))
                        .collect(Collectors.joining(","));
        var members = new ArrayList<Program>();
        try {
            for (var i = 0; i < Increments.SERVERS; i++) {
                members.add(
                        Programs.start(
                                MEMBER,
                                folder.resolve("m%d.log".formatted(i + 1)),
                                List.of(
                                        library.word(),
                                        folder.toString(),
                                        Integer.toString(i),
                                        ports)));
            }
            for (var member : members) {
                member.answer("serves");
            }
            var before =
                    increment(members, bench.scale().warmUp().multipliedBy(Increments.SERVERS), 0);
            return increment(members, bench.scale().load(), before.total()).perSecond();
        } finally {
            members.forEach(Program::close);
        }
    }

    /// The result of one round.
    ///
    /// @param total what all counters have counted since the beginning
    private record Done(long total, List<Double> perSecond) {}

    /// @param total what the counters have counted already
    private static Done increment(List<Program> members, Duration time, long total)
            throws IOException {
        var began = System.nanoTime();
        for (var member : members) {
            member.tell("increment " + time.toMillis());
        }
        var count = 0L;
        for (var member : members) {
            count += Long.parseLong(member.answer("did").get(1));
        }
        var accepted = System.nanoTime() - began;
        for (var member : members) {
            awaitTotal(member, total + count);
        }
        var visible = System.nanoTime() - began;
        return new Done(total + count, List.of(count * 1e6 / accepted, count * 1e6 / visible));
    }

    private static void awaitTotal(Program member, long expected) throws IOException {
        var until = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            member.tell("total");
            var total = Long.parseLong(member.answer("total").get(1));
            if (total == expected) {
                return;
            }
            if (System.nanoTime() - until > 0) {
                throw new IOException(
                        "the counters of %s have counted %d, not %d"
                                .formatted(member.log(), total, expected));
            }
        }
    }
}
