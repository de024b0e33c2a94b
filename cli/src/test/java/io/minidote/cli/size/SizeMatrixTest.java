package io.minidote.cli.size;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.programs.OnlyLong;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// A node can save, send, merge and back up all data that it has accepted. Each [Cell] runs on each
/// [Shape], and must leave equal data and living nodes below 90 % of their memory.
@Tag("slow")
@EnabledOnOs(OS.LINUX)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class SizeMatrixTest {

    /// A regular expression for the names of the wanted cells.
    private static final String CELLS = "minidote.cells";

    /// The name of a node that the shapes fill in equal shares. Values from 1 MiB on don't fit.
    private static final String TOGETHER = "together";

    /// The memory of a huge key beside the last shape of the sample. Other shapes get one pipeline.
    private static final long SHARE = 300 << 10;

    @TempDir private Path folder;
    private final List<String> failures = new ArrayList<>();

    @AfterEach
    void allCellsHold() {
        assertThat(failures).isEmpty();
    }

    /// All types share one node, and one huge key takes most of it.
    @Test
    @DisabledIfSystemProperty(named = CELLS, matches = ".+")
    void sampleWithEveryTypeAndOperation() throws Exception {
        var random = new Random(Long.getLong("minidote.seed", 1));
        var huge =
                choose(Shape.all().stream().filter(shape -> shape.valueBytes() == 2_000), random);
        var shapes = new ArrayList<Shape>();
        for (var entry : DataTypes.ALL) {
            if (entry.type() != huge.type()) {
                shapes.add(
                        choose(
                                Shape.of(entry.type()).stream()
                                        .filter(shape -> shape.valueBytes() < Shape.WASTEFUL),
                                random));
            }
        }
        shapes.add(huge);
        var cells =
                Stream.of(Cell.Operation.values())
                        .map(operation ->
                                random.nextBoolean()
                                        ? new Cell(operation, Cell.Victim.NONE)
                                        : choose(Cell.of(operation).stream(), random));
        var wanted = Pattern.compile(System.getProperty("minidote.sample", "")).asPredicate();
        run(
                "all+" + huge,
                shapes,
                shape -> shape.keys() == Shape.Keys.HUGE ? SHARE : 1,
                cells.map(Cell::inSample).filter(cell -> wanted.test(cell.toString())).toList(),
                size("reduced"));
    }

    @Test
    @DisabledIfSystemProperty(named = CELLS, matches = ".+")
    @OnlyLong
    void backupOfOneStreamRestores() throws Exception {
        backUp(EntryStream.TYPE);
    }

    @Test
    @OnlyLong
    void backupOfOneExpiringHashRestores() throws Exception {
        backUp(RecursiveResetMap.TYPE);
    }

    @Test
    @DisabledIfSystemProperty(named = CELLS, matches = ".+")
    @OnlyLong
    void largestMembersMoveToOtherShards() throws Exception {
        run(
                new Shape(ScoredSet.TYPE, Shape.Keys.HUGE, Shape.LARGEST, false),
                List.of(new Cell(Cell.Operation.RESHARDING, Cell.Victim.NONE)),
                SmallNode.Size.FULL);
    }

    @Test
    @DisabledIfSystemProperty(named = CELLS, matches = ".+")
    @OnlyLong
    void documentsOfLongStringsAreImported() throws Exception {
        run(
                new Shape(JsonDocument.TYPE, Shape.Keys.HUGE, Shape.WASTEFUL, true),
                List.of(new Cell(Cell.Operation.EXPORT, Cell.Victim.NONE)),
                SmallNode.Size.FULL);
    }

    @Test
    @DisabledIfSystemProperty(named = CELLS, matches = ".+")
    @OnlyLong
    void backupReplacesTheDataOfAFullNode() throws Exception {
        var name = System.getProperty("minidote.shape", "string/tiny/1500/expiring");
        var full = new FullNode(Files.createTempDirectory(folder, "shape"), SmallNode.Size.FULL);
        var file = full.folder.resolve("backup").toString();
        try {
            completes(
                    name + "/replacement",
                    full,
                    () -> {
                        full.fill(
                                Shape.all().stream()
                                        .filter(shape -> shape.toString().equals(name))
                                        .toList(),
                                _ -> 0);
                        var expected = full.values();
                        full.run("backup", "--at", full.node.address(), file);
                        full.run("restore", "--flush", "--at", full.node.address(), file);
                        full.anomalies.clear(); // the restore has replaced the client's key, too
                        assertThat(ValueSums.of(full.node)).isEqualTo(expected);
                    });
        } finally {
            full.end();
        }
    }

    private void backUp(DataType<?, ?, ?> type) throws Exception {
        run(
                new Shape(type, Shape.Keys.HUGE, 500, true),
                List.of(new Cell(Cell.Operation.BACKUP, Cell.Victim.NONE)),
                SmallNode.Size.FULL);
    }

    @Test
    @EnabledIfSystemProperty(named = CELLS, matches = ".+")
    @Timeout(value = 2, unit = TimeUnit.DAYS)
    void chosenCells() throws Exception {
        var size = size("full");
        var count = chosen(TOGETHER).size();
        if (count > 0) {
            var shapes =
                    Shape.all().stream()
                            .filter(shape -> shape.valueBytes() < Shape.WASTEFUL)
                            .toList();
            run(TOGETHER, shapes, _ -> size.data * 3L / 4 / shapes.size(), chosen(TOGETHER), size);
        }
        for (var shape : Shape.all()) {
            var cells = chosen(shape.toString());
            if (!cells.isEmpty()) {
                run(shape, cells, size);
            }
            count += cells.size();
        }
        assertThat(count).as("cells that match " + CELLS).isPositive();
    }

    private static List<Cell> chosen(String data) {
        var wanted = Pattern.compile(System.getProperty(CELLS)).asPredicate();
        return Stream.of(Cell.Operation.values())
                .flatMap(operation ->
                        Boolean.getBoolean("minidote.both")
                                ? Stream.of(Cell.withAllKills(operation))
                                : Cell.of(operation).stream())
                .filter(cell -> wanted.test(data + "/" + cell))
                .toList();
    }

    private static SmallNode.Size size(String usual) {
        return SmallNode.Size.valueOf(
                System.getProperty("minidote.size", usual).toUpperCase(Locale.ROOT));
    }

    private static <T> T choose(Stream<T> options, Random random) {
        var all = options.toList();
        return all.get(random.nextInt(all.size()));
    }

    private void run(Shape shape, List<Cell> cells, SmallNode.Size size) throws Exception {
        run(shape.toString(), List.of(shape), _ -> size.data, cells, size);
    }

    private void run(
            String data,
            List<Shape> shapes,
            ToLongFunction<Shape> share,
            List<Cell> cells,
            SmallNode.Size size)
            throws Exception {
        var name = data + "/";
        var full = new FullNode(Files.createTempDirectory(folder, "shape"), size);
        try {
            if (!completes(
                    name + "fill",
                    full,
                    () -> {
                        full.fill(shapes, share);
                        var restarts = cells.stream().anyMatch(Cell::restarts);
                        if (restarts) {
                            var _ = full.digest();
                        }
                        if (restarts || cells.size() > 1) {
                            full.keepCopy();
                        }
                    })) {
                return;
            }
            var isIntact = true;
            for (var cell : cells) {
                var startsOver = !isIntact;
                isIntact =
                        completes(
                                        name + cell,
                                        full,
                                        () -> {
                                            if (startsOver) {
                                                full.startOver();
                                            }
                                            var reads = full.reads();
                                            cell.run(full);
                                            if (cell.operation() != Cell.Operation.RESHARDING) {
                                                full.await(
                                                        "a read of the client",
                                                        () -> full.reads() > reads);
                                            }
                                        })
                                && cell.keepsData();
                full.tidy();
            }
        } finally {
            full.end();
        }
    }

    /// Prints the line of a cell, and notes its failure. Too much memory does not stop the work.
    private boolean completes(String name, FullNode full, Executable work) throws Exception {
        var began = Instant.now();
        var peak = 0L;
        var problem = "";
        try {
            full.anomalies.clear();
            work.execute();
            assertThat(full.anomalies).isEmpty();
            peak = full.takePeak();
            problem = peak < full.size.mebibytes * 0.9 ? "" : "too much memory";
        } catch (InterruptedException timeout) {
            throw timeout;
        } catch (Throwable failed) {
            problem = failed.toString().replaceAll("\\s+", " ");
        }
        System.out.printf(
                "cell %-55s %4d s %4d MiB  %s%n",
                name,
                Duration.between(began, Instant.now()).toSeconds(),
                peak,
                problem.isEmpty() ? "ok" : "FAILED: " + problem);
        if (!problem.isEmpty()) {
            failures.add(name + ": " + problem);
            full.printLogs();
        }
        return peak > 0;
    }
}
