package io.minidote.benchmark.texts;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.Sequence;
import io.minidote.link.MemoryNetwork;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.replica.Change;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/// Types a text again, and tells what it took.
public final class Typing {

    static final Key<Sequence, Sequence.Operation, Sequence.Effect> KEY =
            new Key<>(Bytes.of("0"), Bytes.of("text"), Sequence.TYPE);

    /// How many updates are on their way to a node at once.
    private static final int WINDOW = 500;

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private Typing() {}

    /// Into the data type by itself.
    ///
    /// @return the milliseconds of typing, those of hearing it elsewhere update by update, the
    ///   bytes of all updates, those of the text in memory, those of it written, and the
    ///   milliseconds of reading that
    public static List<Double> type(Trace trace) throws IOException {
        var before = live();
        var authors = new Authors(trace);
        var began = System.nanoTime();
        authors.type();
        var typed = System.nanoTime();
        authors.hear();
        var heard = System.nanoTime();
        var bytes = authors.bytes();
        var text = authors.text();
        authors = null; // so that what is left in memory is the text
        var inMemory = live() - before;
        var out = new CausalWriter();
        Sequence.TYPE.writeState(text, out);
        var written = out.toBytes();
        var reading = System.nanoTime();
        var again = Sequence.TYPE.readState(new CausalReader(written));
        var read = System.nanoTime();
        check("what was written", again, trace);
        return List.of(
                (typed - began) / 1e6,
                (heard - typed) / 1e6,
                (double) bytes,
                (double) inMemory,
                (double) written.length(),
                (read - reading) / 1e6);
    }

    static void check(String who, Sequence has, Trace trace) throws IOException {
        var text = has.text().text();
        if (!text.equals(trace.text())) {
            throw new IOException(
                    "%s ends with another text than the trace: with %d characters in place of %d"
                            .formatted(who, text.length(), trace.text().length()));
        }
    }

    /// The bytes of all reachable objects. A class histogram forces a full collection. With the
    /// launcher's options `System.gc()` does not, and leaves garbage.
    private static long live() throws IOException {
        try {
            var histogram =
                    ManagementFactory.getPlatformMBeanServer()
                            .invoke(
                                    new ObjectName("com.sun.management:type=DiagnosticCommand"),
                                    "gcClassHistogram",
                                    new Object[] {new String[0]},
                                    new String[] {String[].class.getName()});
            // A row has rank, instances, bytes and class. Fillers are gaps in the heap.
            return Pattern.compile("\\d+: +\\d+ +(\\d+) +(.+)")
                    .matcher(histogram.toString())
                    .results()
                    .filter(row -> !row.group(2).contains("jdk.internal.vm.Filler"))
                    .mapToLong(row -> Long.parseLong(row.group(1)))
                    .sum();
        } catch (JMException failed) {
            throw new IOException("this JVM gives no histogram of its heap", failed);
        }
    }

    /// Into a node by the Java API. All is typed at one replica, so the trace has one author.
    ///
    /// @param folder where the node has its data
    /// @return the milliseconds until the last update was acknowledged, and the bytes of the
    ///   snapshot that the node leaves
    public static List<Double> serve(Trace trace, Path folder)
            throws IOException, InterruptedException {
        var configuration =
                Configuration.defaults()
                        .with(Setting.DATA_DIR, folder)
                        .with(Setting.SNAPSHOT_LOG_BYTES, 1L << 40)
                        .with(Setting.SNAPSHOT_EVERY, Duration.ofDays(1));
        var millis = 0.0;
        try (var db = Minidote.over(Node.open(configuration, new MemoryNetwork()))) {
            db.awaitServing(PATIENCE);
            var began = System.nanoTime();
            type(trace, db);
            millis = (System.nanoTime() - began) / 1e6;
            check("the node", db.read(KEY), trace);
        }
        return List.of(millis, bytes(folder.resolve("snapshots")));
    }

    /// Each character is an update by itself.
    private static void type(Trace trace, Minidote db) throws IOException, InterruptedException {
        var window = new Semaphore(WINDOW);
        var failed = new CompletableFuture<Throwable>();
        for (var edit : trace.edits()) {
            for (var operation : edit.operations()) {
                window.acquire();
                db.updateObjectsAsync(List.of(new Change<>(KEY, operation)), VectorClock.EMPTY)
                        .whenComplete((_, failure) -> {
                            if (failure != null) {
                                failed.complete(failure);
                            }
                            window.release();
                        });
            }
        }
        window.acquire(WINDOW);
        if (failed.isDone()) {
            throw new IOException("an update was not made: " + failed.join(), failed.join());
        }
    }

    private static double bytes(Path folder) throws IOException {
        try (var files = Files.list(folder)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }
}
