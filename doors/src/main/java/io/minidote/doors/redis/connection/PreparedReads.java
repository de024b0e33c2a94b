package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ClientSession;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import java.util.List;
import java.util.function.Consumer;

/// Runs reads that choose their view themselves: see [Fact.Preparation].
final class PreparedReads {

    private PreparedReads() {}

    /// Prepares the requests when all earlier ones are answered. Later ones wait for the reply.
    static void read(
            Client client,
            ReplyQueue replyQueue,
            ClientSession session,
            Fact.Preparation preparation,
            List<Request> requests,
            Consumer<ReadContext> reply) {
        replyQueue.whenAlone(() -> {
            var context = preparation.prepare(requests, session.otherShards());
            if (!context.isDone()) {
                var _ = context.whenComplete((_, _) -> client.wake());
            }
            replyQueue.hold(
                    context::isDone,
                    () -> {
                        session.saw(client.replica().view().clock());
                        reply.accept(context.join());
                    });
        });
    }
}
