package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.crdt.PlainUpdate;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.ShortReplies;
import io.minidote.doors.users.User;
import io.minidote.replica.Batch;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Brief updates that one client has sent without waiting for replies.
///
/// They go to the replica together and are answered together. Each still has its own transaction,
/// or its own part of one. This saves most of what passes between the threads, which costs as much
/// as a small update.
final class UpdateBatch implements Batch, Pending, Consumer<Response> {

    /// The keys of these have room in the processor's cache.
    private static final int MOST = 64;

    /// Larger ones would delay the other clients.
    private static final long MOST_BYTES = 64 << 10;

    private final Connection connection;
    private final int protocol;
    private final UpdateGate gate = new UpdateGate();
    private final List<Intent> intents;
    private long bytes;

    /// The latest update, unless it is plain.
    private Optional<CommandIntent> last = Optional.empty();

    /// The user whose rights were checked for the plain requests.
    private Optional<User> user = Optional.empty();

    private volatile @Nullable Response response;

    /// The reply to each update, if they were given up.
    private @Nullable Answer refusal;

    /// How many are answered.
    private int answered;

    private int answeredTogether;

    /// @param expected the probable number of updates
    UpdateBatch(Connection connection, int protocol, int expected) {
        intents = new ArrayList<>(expected);
        this.connection = connection;
        this.protocol = protocol;
    }

    // --- adding

    /// Whether another update can be added.
    ///
    /// @param checked the user of a plain request
    @SuppressWarnings("ReferenceEquality") // another version of a user is another object
    boolean takes(int protocol, Optional<User> checked) {
        return this.protocol == protocol
                && intents.size() < MOST
                && bytes < MOST_BYTES
                && (user.isEmpty() || checked.isEmpty() || user.get() == checked.get());
    }

    /// @param command the innermost part of `intent`, which can be given up until it has begun
    void add(CommandIntent command, Intent intent) {
        command.join(gate, last);
        last = Optional.of(command);
        add(intent);
    }

    void add(Command command, Bytes[] words, PlainUpdate update, User checked) {
        if (user.isEmpty()) {
            user = Optional.of(checked);
        }
        last = Optional.empty();
        add(new PlainRequest(connection, gate, command, words, update));
    }

    private void add(Intent intent) {
        intents.add(intent);
        bytes += intent.bytes();
    }

    /// The user of the latest request, if that is plain.
    Optional<User> plainUser() {
        return last.isEmpty() ? user : Optional.empty();
    }

    // --- on the writer's thread

    @Override
    public int size() {
        return intents.size();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public Intent intent(int index) {
        return intents.get(index);
    }

    @Override
    public Optional<PlainUpdate> plain(int index) {
        return intents.get(index) instanceof PlainRequest request
                ? Optional.of(request.update())
                : Optional.empty();
    }

    @Override
    public boolean beginPlain(Writing writing, Object run) {

        return gate.begin()
                && !connection.door().commandStats().timesEachUpdate()
                && connection
                        .door()
                        .plainRun()
                        .begin(run, writing, connection.login(), user.orElseThrow());
    }

    /// Counts the calls, each with the same share of the time.
    @Override
    @SuppressWarnings("ReferenceEquality") // each command exists once
    public void endPlain(int from, int to) {
        var nanos = connection.door().plainRun().end() / Math.max(1, to - from);
        var first = from;
        for (var next = from + 1; next <= to; next++) {
            if (next == to || command(next) != command(first)) {
                connection
                        .door()
                        .commandStats()
                        .of(command(first))
                        .countOfWriter(next - first, nanos);
                first = next;
            }
        }
    }

    private Command command(int index) {
        return ((PlainRequest) intents.get(index)).command();
    }

    @Override
    public void accept(Response response) {
        this.response = response;
        connection.wake();
    }

    // --- replies

    @Override
    public void giveUp(Answer why) {
        if (response == null && gate.giveUp()) {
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
            connection.session().wrote(each.clock());
        }
        var index = answered++;
        answeredTogether = 1;
        if (refusal != null) {
            return refusal;
        }
        return switch (response) {
            case Response.UpdatedEach(_, var results) ->
                    switch (results.get(index)) {
                        case Long _ -> plainReplies(results, index);
                        case Answer answer -> answer;
                        case Object refused -> Errors.of((Response) refused);
                    };
            case null -> throw new IllegalStateException("the response has not arrived");
            case Response refused -> Errors.of(refused);
        };
    }

    /// The replies to all plain updates that follow each other, written in one piece.
    private Answer plainReplies(List<Object> results, int from) {
        while (answered < results.size() && results.get(answered) instanceof Long) {
            answered++;
        }
        answeredTogether = answered - from;
        var replies = new ShortReplies(answeredTogether);
        for (var i = from; i < answered; i++) {
            replies.addOk();
        }
        return replies.answer();
    }

    @Override
    public int answeredTogether() {
        return answeredTogether;
    }

    @Override
    public boolean isOver() {
        return answered == intents.size();
    }
}
