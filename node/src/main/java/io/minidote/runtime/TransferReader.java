package io.minidote.runtime;

import io.minidote.broadcast.AntiEntropy;
import io.minidote.clock.ReplicaId;
import io.minidote.comparison.HashJob;
import io.minidote.replica.Input;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/// Reads frames of the log and checksums for peers, on threads of its own, and puts them into the
/// mailbox.
final class TransferReader {

    private static final int READERS = 2;

    private final Mailbox mailbox;
    private final BiConsumer<Incarnation, Throwable> failed;
    private final ExecutorService reading;
    private final ExecutorService hashing;
    private final RuntimeOptions options;

    /// The number of hash jobs so far.
    private final AtomicLong jobs = new AtomicLong();

    /// @param failed receives errors that stop the node, with the incarnation in which they
    ///   occurred
    TransferReader(
            RuntimeOptions options, Mailbox mailbox, BiConsumer<Incarnation, Throwable> failed) {
        this.mailbox = mailbox;
        this.failed = failed;
        this.options = options;
        hashing =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().daemon().name(options.thread("hash")).factory());
        reading =
                Executors.newFixedThreadPool(
                        READERS,
                        Thread.ofPlatform().daemon().name(options.thread("read-"), 0).factory());
    }

    void fetch(Incarnation incarnation, AntiEntropy.Fetch fetch) {
        read(
                reading,
                incarnation,
                () ->
                        new Input.Fetched(
                                fetch,
                                incarnation.log().read(fetch.origin(), fetch.from(), fetch.bytes()),
                                incarnation.log().wholeFrom(fetch.origin())));
    }

    /// The job makes no rests while a later one waits, or while the memory of its view is needed.
    void hash(Incarnation incarnation, ReplicaId self, HashJob job) {
        var number = jobs.incrementAndGet();
        BooleanSupplier mustHurry =
                () ->
                        job.isUrgent()
                                || jobs.get() != number
                                || hashing.isShutdown()
                                || options.memory().isScarce()
                                || options.memory().isMerging();
        var pace = new HashPace(mustHurry, System::nanoTime, LockSupport::parkNanos);
        read(
                hashing,
                incarnation,
                () -> {
                    pace.begin(job.position(self), job.weight());
                    return new Input.Hashed(job.run(pace));
                });
    }

    private void read(ExecutorService threads, Incarnation incarnation, Callable<Input> work) {
        threads.execute(() -> {
            try {
                mailbox.put(incarnation.number(), work.call());
            } catch (Throwable broken) { // the node must hear of anything
                failed.accept(incarnation, broken);
            }
        });
    }

    /// Accepts no more requests. A read in progress is not interrupted.
    void close() {
        reading.shutdown();
        hashing.shutdown();
    }
}
