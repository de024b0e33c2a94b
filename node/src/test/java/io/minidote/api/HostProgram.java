package io.minidote.api;

import com.sun.management.GarbageCollectionNotificationInfo;
import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.replica.Change;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/// A program with data of its own that embeds nodes, for [GuestHeapTest]. Its arguments are the
/// scenario, the kind of nodes, and a folder. It prints `done` if the nodes have behaved.
final class HostProgram {

    private static final int BLOCK = 16 << 10;
    private static final int KEYS = 16;

    private final Random random = new Random(1);
    private final AtomicBoolean hasForcedCollection = new AtomicBoolean();
    private final List<byte[]> own = new ArrayList<>();
    private final List<Minidote> nodes;
    private final Minidote db;

    private HostProgram(List<Minidote> nodes) {
        this.nodes = nodes;
        db = nodes.getFirst();
        for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            ((NotificationEmitter) collector)
                    .addNotificationListener(
                            (event, _) -> {
                                var data = (CompositeData) event.getUserData();
                                var cause = GarbageCollectionNotificationInfo.from(data);
                                if (cause.getGcCause().contains("System.gc")) {
                                    hasForcedCollection.set(true);
                                }
                            },
                            null,
                            null);
        }
    }

    static void main(String[] args) throws Exception {
        var program = new HostProgram(open(args[1], Path.of(args[2])));
        try {
            switch (args[0]) {
                case "overwrites" -> program.overwrite();
                case "garbage" -> program.makeGarbage();
                case "flood" -> program.flood();
                case "errors" -> program.catchErrors();
                default -> program.grow(args[0]);
            }
            check(!program.hasForcedCollection.get(), "a collection was forced");
            program.nodes.forEach(Minidote::close);
            IO.println("done");
        } catch (Throwable failed) {
            try {
                program.own.clear();
                program.nodes.forEach(it -> it.node().failure().ifPresent(failed::addSuppressed));
                failed.printStackTrace(System.out);
            } finally {
                Runtime.getRuntime().halt(1);
            }
        }
    }

    private static List<Minidote> open(String kind, Path folder) throws IOException {
        return switch (kind) {
            case "memory" -> List.of(Minidote.inMemory());
            case "cluster" -> Minidote.inMemory(List.of("a", "b", "c"));
            default ->
                    List.of(
                            Minidote.open(
                                    Configuration.defaults()
                                            .with(Setting.DATA_DIR, folder)
                                            .with(Setting.LOG_SEGMENT_BYTES, 16L << 20)
                                            .with(Setting.LIMIT_TRANSACTION, 8L << 20)));
        };
    }

    private static void check(boolean holds, String failure) {
        if (!holds) {
            throw new AssertionError(failure);
        }
    }

    private void hold(int percent) {
        while ((long) own.size() * BLOCK < Runtime.getRuntime().maxMemory() / 100 * percent) {
            own.add(new byte[BLOCK]);
        }
    }

    private String text(int length) {
        var bytes = new byte[length];
        Arrays.fill(bytes, (byte) 'x');
        for (var i = 0; i < 16; i++) {
            bytes[i] = (byte) ('a' + random.nextInt(26));
        }
        return Bytes.owning(bytes).text();
    }

    private String[] texts() {
        return IntStream.range(0, 500).mapToObj(_ -> text(100)).toArray(String[]::new);
    }

    private IntConsumer growth(String type) {
        return switch (type) {
            case "sets" -> i -> db.set("0", "k" + i % KEYS).add(texts());
            case "lists" -> i -> db.sequence("0", "k" + i % KEYS).insert(-1, texts());
            case "maps" -> i -> db.map("0", "k" + i % KEYS).string("f" + i).assign(text(50_000));
            case "strings" -> i -> db.string("0", "k" + i).assign(text(3 << 20));
            default -> throw new IllegalArgumentException(type);
        };
    }

    /// The data grows until it is refused. Reads and removals continue, and so do updates once the
    /// program has dropped its own data.
    private void grow(String type) throws InterruptedException {
        db.string("0", "first").assign("value");
        hold(62);
        var growth = growth(type);
        var steps = 0;
        try {
            while (true) {
                growth.accept(steps++);
            }
        } catch (NotDone.OutOfMemory _) {
            check(steps > 1, "nothing was accepted");
        }
        IO.println("refused at step " + steps);
        for (var refusals = 0; refusals < 20; ) {
            try {
                growth.accept(steps++);
            } catch (NotDone.OutOfMemory _) {
                refusals++;
            }
        }
        check(db.string("0", "first").value().text().equals("value"), "a value is lost");
        db.set("0", "k0").reset();
        db.sequence("0", "k0").reset();
        db.map("0", "k0").reset();
        db.string("0", "k0").reset();
        own.clear();
        for (var accepted = 0; accepted < 5; ) {
            try {
                growth.accept(steps++);
                accepted++;
            } catch (NotDone.OutOfMemory _) {
                Thread.sleep(50);
            }
        }
        var session = db.session();
        session.string("0", "last").assign("value");
        nodes.forEach(node -> node.session(session.clock()).string("0", "last").value());
    }

    /// Writes three times the heap.
    private void overwrite() {
        var value = text(100_000);
        for (var i = 0; i < 3 * Runtime.getRuntime().maxMemory() / value.length(); i++) {
            db.string("0", "k").assign(i + value);
        }
        hold(60);
        db.string("0", "other").assign(value);
    }

    /// The program's data dies after it has grown old, so the heap is always full of garbage.
    private void makeGarbage() {
        hold(65);
        var large = (int) Math.min(4 << 20, Runtime.getRuntime().maxMemory() / 64);
        for (var i = 0; i < 300; i++) {
            for (var j = 0; j < own.size() / 50; j++) {
                own.set(random.nextInt(own.size()), new byte[BLOCK]);
            }
            db.string("0", "k" + i).assign(text(10_000));
            try (var transaction = db.transaction()) {
                transaction.string("0", "large").assign(i % 100 == 99 ? text(large) : "");
                transaction.commit();
            }
        }
    }

    /// Asynchronous updates arrive faster than they are written.
    private void flood() {
        hold(62);
        var key = new Key<>(Bytes.of("0"), Bytes.of("k"), StringValue.TYPE);
        var answers = new ArrayList<CompletableFuture<VectorClock>>();
        for (var i = 0; i < 1_000; i++) {
            var assign = new StringValue.Operation.Assign(Bytes.owning(new byte[200_000]));
            answers.add(
                    db.updateObjectsAsync(List.of(new Change<>(key, assign)), VectorClock.EMPTY));
        }
        for (var answer : answers) {
            try {
                answer.join();
            } catch (CompletionException failed) {
                check(
                        failed.getCause() instanceof NotDone.Busy
                                || failed.getCause() instanceof NotDone.OutOfMemory,
                        failed.toString());
            }
        }
        check(db.node().failure().isEmpty(), "the node has stopped");
    }

    /// The program keeps the heap full for a while. Afterwards each node has all its threads, or
    /// has stopped. No caller is left waiting.
    private void catchErrors() throws InterruptedException {
        var threads = lastingThreads();
        var isOver = new AtomicBoolean();
        var calls = new AtomicInteger();
        Runnable caller =
                () -> {
                    while (!isOver.get()) {
                        try {
                            db.counter("0", "n").increment(1);
                            calls.incrementAndGet();
                        } catch (NotDone.Stopped _) {
                            return;
                        } catch (NotDone.OutOfMemory | OutOfMemoryError _) {
                            LockSupport.parkNanos(1_000_000);
                        }
                    }
                };
        var callers = IntStream.range(0, 4).mapToObj(_ -> Thread.ofPlatform().start(caller));
        var started = callers.toList();
        while (calls.get() < 20) {
            Thread.sleep(10);
        }
        fillHeapFor(Duration.ofMillis(1_200).toNanos());
        isOver.set(true);
        for (var thread : started) {
            check(thread.join(Duration.ofSeconds(30)), "a call hangs");
        }
        for (var node : nodes) {
            try {
                node.counter("0", "n").increment(0);
            } catch (NotDone.Stopped _) {
                IO.println("a node has stopped");
                node.node().ended().exceptionally(_ -> null).join();
                return;
            }
        }
        threads.forEach(thread -> check(thread.isAlive(), thread + " has died"));
    }

    private static List<Thread> lastingThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread ->
                        thread.getName().matches("minidote-.*-(readiness|stalls|reissuer)"))
                .toList();
    }

    private static void fillHeapFor(long nanos) {
        Object[] chain = {};
        var until = 0L;
        var size = BLOCK;
        while (until == 0 || System.nanoTime() - until < 0) {
            try {
                chain = new Object[] {chain, new byte[size]};
            } catch (OutOfMemoryError _) {
                size /= 32;
                until = size < 32 && until == 0 ? System.nanoTime() + nanos : until;
            }
        }
    }
}
