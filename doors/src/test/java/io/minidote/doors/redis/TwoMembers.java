package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.replica.Response;
import io.minidote.state.Digest;
import io.minidote.store.Layout;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// A cluster of two members with their doors, whose time follows the machine's clock.
final class TwoMembers implements AutoCloseable {

    interface Work<T> {
        T run() throws IOException;
    }

    private final Replicas replicas = Replicas.running(Layout.TINY, "a", "b");
    private final DoorNode a = replicas.node("a");
    private final DoorNode b = replicas.node("b");
    private final RedisDoor first = open(a);
    private final RedisDoor second = open(b);

    TwoMembers(ScheduledExecutorService time) throws IOException {
        var _ =
                time.scheduleWithFixedDelay(
                        () -> replicas.tick(Instant.now()), 1, 1, TimeUnit.MILLISECONDS);
    }

    private static RedisDoor open(DoorNode node) throws IOException {
        return RedisDoor.open(RedisDoorOptions.at(0), node, Admin.none(), NodeInfo.none());
    }

    InetSocketAddress first() {
        return first.address();
    }

    InetSocketAddress second() {
        return second.address();
    }

    /// Runs work at the first member, and waits until the second one shows its updates.
    ///
    /// @param isStable whether updates may become stable during the work
    <T> T run(boolean isStable, Work<T> work) throws IOException {
        if (!isStable) {
            b.stopDisk();
        }
        try {
            return work.run();
        } finally {
            b.startDisk();
            var shown = new CompletableFuture<Response>();
            b.await(a.view().clock(), Instant.now().plusSeconds(60), shown::complete);
            assertThat(shown.orTimeout(70, TimeUnit.SECONDS).join())
                    .isInstanceOf(Response.Covered.class);
        }
    }

    /// The digests of both members if they differ. They are comparable only at equal clocks.
    List<String> differentDigests() {
        synchronized (replicas) {
            var one = a.view();
            var other = b.view();
            if (!one.clock().equals(other.clock())) {
                return List.of();
            }
            var stable = one.stable().join(other.stable());
            var digests = List.of(Digest.of(one, stable), Digest.of(other, stable));
            return digests.getFirst().equals(digests.getLast())
                    ? List.of()
                    : List.of("the digests differ: " + digests);
        }
    }

    @Override
    public void close() {
        first.close();
        second.close();
    }
}
