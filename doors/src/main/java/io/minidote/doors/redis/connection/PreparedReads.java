package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ClientSession;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import java.util.List;
import java.util.function.Function;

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
            Function<ReadContext, Answer> reply) {
        replyQueue.whenAlone(() -> {
            var context = preparation.prepare(requests, session.otherShards());
            Function<ReadContext, Answer> answer =
                    prepared -> {
                        session.saw(client.replica().view().clock());
                        return reply.apply(prepared);
                    };
            if (context.isDone()) {
                replyQueue.reply(answer.apply(context.join()));
            } else {
                var _ = context.thenAccept(replyQueue.barrier(answer));
            }
        });
    }
}
