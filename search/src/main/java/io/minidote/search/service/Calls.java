package io.minidote.search.service;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.replica.Intent;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import io.minidote.search.schema.SearchException;
import io.minidote.shard.Shard;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The blocking calls to the replica and to the other shards.
final class Calls {

    /// Waiting threads cost little.
    static final Executor WAITING =
            task -> Thread.ofVirtual().name("minidote-search-request").start(task);

    private static final int MOST_QUOTED = 64;

    private final Node node;
    volatile ShardTransport transport =
            (_, _) -> {
                throw new IOException(
                        "only a server connects to other shards; ask its Redis or HTTP port");
            };

    Calls(Node node) {
        this.node = node;
    }

    static <T> T join(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    /// Waits until the published view covers a clock.
    void await(VectorClock clock) {
        if (!(node.serving() instanceof ReplicaAccess.Serving.Yes)
                || !node.view().clock().covers(clock)) {
            var _ =
                    ask(
                            Response.Covered.class,
                            (deadline, answer) -> node.await(clock, deadline, answer));
        }
    }

    Response.Updated update(Intent intent) {
        return ask(
                Response.Updated.class,
                (deadline, answer) -> node.update(VectorClock.EMPTY, deadline, intent, answer));
    }

    private <R extends Response> R ask(
            Class<R> expected, BiConsumer<Instant, Consumer<Response>> request) {
        var deadline = node.now().plus(node.configuration().get(Setting.SESSION_TIMEOUT));
        while (true) {
            var answer = new CompletableFuture<Response>();
            request.accept(deadline, answer::complete);
            node.flush();
            var response = answer.join();
            if (expected.isInstance(response)) {
                return expected.cast(response);
            }
            if (!(response instanceof Response.Busy busy && busy.isQueueFull())
                    || node.now().isAfter(deadline)) {
                throw new ReplicaFailure(response);
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    List<Shard> otherShards() {
        var shards = node.shards();
        return shards == null ? List.of() : shards.others();
    }

    /// Asks all other shards at the same time.
    List<CompletableFuture<Bytes>> askOthers(ShardMessage message) {
        var bytes = message.encode();
        return otherShards().stream().map(shard -> ask(shard, bytes)).toList();
    }

    CompletableFuture<Bytes> ask(Shard shard, Bytes message) {
        return CompletableFuture.supplyAsync(() -> call(shard, message), WAITING);
    }

    /// Names the definitions of an index or alias at this shard and at the asking one.
    String difference(Bytes name, List<Bytes> own, List<Bytes> other) {
        var shards = node.shards();
        return "the index %s differs between shards: %s has %s%s"
                .formatted(
                        SearchException.shortened(name),
                        shards == null ? "this node" : shards.own().name(),
                        own.isEmpty() ? "none" : quoted(own),
                        other.isEmpty() ? "" : " instead of " + quoted(other));
    }

    private static String quoted(List<Bytes> words) {
        return words.stream()
                .limit(MOST_QUOTED)
                .map(SearchException::shortened)
                .collect(Collectors.joining(" ", "`", words.size() > MOST_QUOTED ? " ...`" : "`"));
    }

    Bytes call(Shard shard, Bytes message) {
        try {
            return transport.call(shard, message);
        } catch (IOException failed) {
            throw new SearchException(
                    SearchException.Reason.NOT_READY,
                    "the shard %s has not answered, so repeat the command: %s"
                            .formatted(shard.name(), failed.getMessage()));
        }
    }
}
