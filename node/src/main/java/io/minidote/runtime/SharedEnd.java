package io.minidote.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The end of a long wait, as one future that all callers share and that none can complete.
///
/// A copy for each caller would stay in memory until the wait ends, and callers poll.
final class SharedEnd extends CompletableFuture<Void> {

    void succeed() {
        super.complete(null);
    }

    void fail(Throwable cause) {
        super.completeExceptionally(cause);
    }

    @Override
    public boolean complete(@Nullable Void value) {
        return false;
    }

    @Override
    public boolean completeExceptionally(Throwable cause) {
        return false;
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
        return false;
    }

    /// Returns a future of the caller's own, which this one forgets at the timeout.
    @Override
    public CompletableFuture<Void> orTimeout(long timeout, TimeUnit unit) {
        return or(new CompletableFuture<Void>().orTimeout(timeout, unit));
    }

    @Override
    public CompletableFuture<Void> completeOnTimeout(
            @Nullable Void value, long timeout, TimeUnit unit) {
        return or(new CompletableFuture<Void>().completeOnTimeout(null, timeout, unit));
    }

    @Override
    public CompletableFuture<Void> completeAsync(
            Supplier<? extends Void> supplier, Executor executor) {
        return or(new CompletableFuture<Void>().completeAsync(supplier, executor));
    }

    @Override
    public void obtrudeValue(@Nullable Void value) {
        throw new UnsupportedOperationException("only the node completes this future");
    }

    @Override
    public void obtrudeException(Throwable cause) {
        throw new UnsupportedOperationException("only the node completes this future");
    }

    private CompletableFuture<Void> or(CompletableFuture<Void> own) {
        var _ =
                anyOf(this, own)
                        .whenComplete((_, failure) -> {
                            if (failure == null) {
                                own.complete(null);
                            } else {
                                own.completeExceptionally(failure);
                            }
                        });
        return own;
    }
}
