package io.minidote.near.host;

import io.minidote.clock.ReplicaId;
import io.minidote.near.NearMessage;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/// The waits of a follower until it has the writes that its primary has answered. For any thread.
final class CatchUps {

    /// A primary that takes longer is probably failing.
    private static final Duration LIMIT = Duration.ofSeconds(2);

    private static final class Wait {
        final ReplicaId primary;
        final long asked = System.nanoTime();
        final CompletableFuture<Boolean> over = new CompletableFuture<>();

        /// The events of the primary, once it has told them.
        volatile long needed = Long.MAX_VALUE;

        Wait(ReplicaId primary) {
            this.primary = primary;
        }
    }

    private final HostNode node;
    private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();

    CatchUps(HostNode node) {
        this.node = node;
    }

    void add(ReplicaId primary, Runnable then) {
        var wait = new Wait(primary);
        waits.add(wait);
        var _ =
                wait.over
                        .completeOnTimeout(false, LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                        .thenRun(() -> {
                            waits.remove(wait);
                            then.run();
                        });
        var _ = node.send(primary.name(), new NearMessage.Probe(wait.asked));
    }

    void echoed(ReplicaId from, NearMessage.Echo echo) {
        for (var wait : waits) {
            if (wait.primary.equals(from) && echo.sent() - wait.asked >= 0) {
                wait.needed = Math.min(wait.needed, echo.events());
            }
        }
        check();
    }

    /// Ends the waits for which the view has enough.
    void check() {
        if (!waits.isEmpty()) {
            var clock = node.view().clock();
            waits.stream()
                    .filter(wait -> clock.get(wait.primary) >= wait.needed)
                    .forEach(wait -> wait.over.complete(true));
        }
    }
}
