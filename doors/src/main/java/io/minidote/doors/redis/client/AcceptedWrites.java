package io.minidote.doors.redis.client;

import io.minidote.doors.redis.backpressure.Pause;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import java.util.ArrayList;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The wait for the writes that a door has begun, for a stop, CLIENT PAUSE and MINIDOTE.WRITES OFF.
/// Further writes must be held back first, by [#holding] or a drain. From any thread.
public final class AcceptedWrites {
    private static final Executor LATER =
            CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS, Runnable::run);

    private final ReplicaAccess replica;
    private final Collection<Connected> connections;
    private final Pause pause;
    private volatile boolean isClosed;

    /// A flush sends one part after the other, also after its connection has closed.
    private final AtomicInteger flushes = new AtomicInteger();

    /// @param connections follows those of the door
    AcceptedWrites(ReplicaAccess replica, Collection<Connected> connections, Pause pause) {
        this.replica = replica;
        this.connections = connections;
        this.pause = pause;
    }

    void close() {
        isClosed = true;
    }

    /// Holds further writes back while a wait lasts.
    ///
    /// @param begin begins that wait, when they are held
    public <T> CompletableFuture<T> holding(Supplier<CompletableFuture<T>> begin) {
        pause.hold();
        return begin.get()
                .whenComplete((_, _) -> {
                    pause.release();
                    connections.forEach(Connected::wake);
                });
    }

    /// @return reports the end of the flush
    public Runnable beginFlush() {
        flushes.incrementAndGet();
        return flushes::decrementAndGet;
    }

    /// Completes when the replica has received all begun writes.
    public CompletableFuture<Void> handOver() {
        var each = new ArrayList<CompletableFuture<Void>>();
        for (var connection : connections) {
            each.add(when(connection::handOver, connection.thread()));
        }
        return CompletableFuture.allOf(each.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> when(() -> flushes.get() == 0, Runnable::run));
    }

    /// Completes when they have run, and with them the accepted requests of HTTP and Java.
    public CompletableFuture<Void> settle() {
        var settled = new CompletableFuture<Void>();
        var _ = handOver().whenComplete((_, _) -> askReplica(settled));
        return settled;
    }

    private void askReplica(CompletableFuture<Void> settled) {
        replica.settle(response -> {
            if (response instanceof Response.Busy) {
                LATER.execute(() -> askReplica(settled));
            } else {
                settled.complete(null);
            }
        });
    }

    private CompletableFuture<Void> when(BooleanSupplier condition, Executor thread) {
        var met = new CompletableFuture<Void>();
        check(condition, thread, met);
        return met;
    }

    private void check(BooleanSupplier condition, Executor thread, CompletableFuture<Void> met) {
        if (isClosed) {
            met.complete(null);
            return;
        }
        thread.execute(() -> {
            if (condition.getAsBoolean()) {
                met.complete(null);
            } else {
                LATER.execute(() -> check(condition, thread, met));
            }
        });
    }
}
