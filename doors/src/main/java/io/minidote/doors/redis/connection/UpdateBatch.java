package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Brief updates that one client has sent without waiting for replies.
///
/// They go to the replica together and are answered together. Each still has its own transaction,
/// or its own part of one. This saves most of what passes between the threads, which costs as much
/// as a small update.
final class UpdateBatch implements Pending, Consumer<Response> {

    /// The keys of these have room in the processor's cache.
    private static final int MOST = 64;

    /// Larger ones would delay the other clients.
    private static final long MOST_BYTES = 64 << 10;

    private final int protocol;
    private final Consumer<Response.UpdatedEach> onUpdated;
    private final Runnable wake;

    private final List<Intent> intents = new ArrayList<>();
    private @Nullable CommandIntent last;
    private long bytes;

    private volatile @Nullable Response response;

    /// The reply to each update, if they were given up.
    private @Nullable Answer refusal;

    /// How many are answered.
    private int answered;

    /// @param onUpdated is told of the response before the first reply, on the connection's thread
    /// @param wake [Connection#wake], called on any thread
    UpdateBatch(int protocol, Consumer<Response.UpdatedEach> onUpdated, Runnable wake) {
        this.protocol = protocol;
        this.onUpdated = onUpdated;
        this.wake = wake;
    }

    /// Whether another update can be added.
    boolean takes(int protocol) {
        return this.protocol == protocol && intents.size() < MOST && bytes < MOST_BYTES;
    }

    /// @param command the innermost part of `intent`, which can be given up until it has begun
    void add(CommandIntent command, Intent intent) {
        if (last != null) {
            command.follows(last);
        }
        last = command;
        intents.add(intent);
        bytes += intent.bytes();
    }

    List<Intent> intents() {
        return intents;
    }

    @Override
    public void accept(Response response) {
        this.response = response;
        wake.run();
    }

    @Override
    public void giveUp(Answer why) {
        if (response == null && last != null && last.giveUp()) {
            refusal = why;
        }
    }

    @Override
    public int protocol() {
        return protocol;
    }

    @Override
    public boolean ready() {
        return response != null || refusal != null;
    }

    @Override
    public Answer answer() {
        if (answered == 0 && response instanceof Response.UpdatedEach each) {
            onUpdated.accept(each);
        }
        var index = answered++;
        if (refusal != null) {
            return refusal;
        }
        return switch (response) {
            case Response.UpdatedEach(_, var results) ->
                    results.get(index) instanceof Answer answer
                            ? answer
                            : Errors.of((Response) results.get(index));
            case null -> throw new IllegalStateException("the response has not arrived");
            case Response refused -> Errors.of(refused);
        };
    }

    @Override
    public boolean isOver() {
        return answered == intents.size();
    }
}
