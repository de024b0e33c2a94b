package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ClientSession;
import io.minidote.doors.redis.client.Pending;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Batch;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Requests that one client has sent without waiting for replies: updates, transactions, and the
/// reads behind them.
///
/// They go to the replica together and are answered together. Each still has its own transaction,
/// or its own section of one. This saves most of what passes between the threads, which costs as
/// much as a small update. Replies that need no writer, such as QUEUED, wait in their places
/// between them.
///
/// The door checks the connection once for a batch, and the writer looks its user up once. Its
/// replies leave together.
final class UpdateBatch implements Batch, Pending.Batch, Consumer<Response> {

    /// The keys of this number of calls have room in the processor's cache.
    private static final int MOST = 64;

    /// Larger batches would delay the other clients.
    private static final long MOST_BYTES = 64 << 10;

    private static final Answer NO_REPLY = new Answer.Silence();

    private final Client client;
    private final ClientSession session;
    private final Consumer<UpdateBatch> send;
    private final int protocol;
    private final BatchRun run;

    /// For each request its [WriterCall], or its [Answer] if that is known.
    private final List<Object> requests;

    /// For each call the intent that runs it.
    private final List<Intent> intents;

    private long bytes;
    private boolean isBrief = true;
    private boolean mayBlock;

    private volatile @Nullable Response response;

    /// The reply to each update, if they were given up.
    private @Nullable Answer refusal;

    private int answered;
    private int answeredCalls;

    /// @param expected the probable number of calls
    UpdateBatch(
            Client client,
            ClientSession session,
            AtomicLong unsent,
            int expected,
            Consumer<UpdateBatch> send) {
        this.client = client;
        this.session = session;
        this.send = send;
        protocol = client.replyMode().protocol();
        run = new BatchRun(client.login(), unsent);
        requests = new ArrayList<>(expected);
        intents = new ArrayList<>(expected);
    }

    // --- adding

    /// Whether a request with this memory can be added.
    @Override
    public boolean takes(int protocol, long more) {
        return this.protocol == protocol
                && intents.size() < MOST
                && bytes + more <= MOST_BYTES
                && refusal == null;
    }

    /// @param intent the call, or an intent around it
    void add(WriterCall call, Intent intent) {
        call.join(run, intents.size());
        requests.add(call);
        intents.add(intent);
        bytes += call.bytes();
        isBrief &= call.isBrief();
        mayBlock |= call.mayBlock();
    }

    @Override
    public void add(Answer known) {
        requests.add(known);
    }

    boolean mayBlock() {
        return mayBlock;
    }

    @Override
    public void send() {
        send.accept(this);
    }

    List<WriterCall> calls() {
        var calls = new ArrayList<WriterCall>(size());
        for (var request : requests) {
            if (request instanceof WriterCall call) {
                calls.add(call);
            }
        }
        return calls;
    }

    /// From now on it can't be given up.
    void begin() {
        var _ = run.begin();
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
    public boolean isBrief() {
        return isBrief && bytes <= MOST_BYTES;
    }

    @Override
    public Intent intent(int index) {
        return intents.get(index);
    }

    @Override
    public void pause() {
        run.forgetUser();
    }

    @Override
    public void accept(Response response) {
        this.response = response;
        client.wake();
    }

    // --- replies

    @Override
    public void giveUp(Answer why) {
        if (response == null && run.giveUp()) {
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

    /// A request that has [not run][#notRun] gets no reply here.
    @Override
    public Answer answer() {
        if (answered == 0 && response instanceof Response.UpdatedEach each) {
            session.wrote(each.clock());
        }
        var request = requests.get(answered++);
        if (!(request instanceof WriterCall call)) {
            return (Answer) request;
        }
        var index = answeredCalls++;
        if (refusal != null) {
            return refused(call, call.givenUp(refusal));
        }
        if (index >= run.completed(size())) {
            return NO_REPLY;
        }
        var result =
                response instanceof Response.UpdatedEach(_, var results)
                        ? results.get(index)
                        : Objects.requireNonNull(response);
        if (result instanceof Answer answer) {
            return answer;
        }
        call.undo();
        var moved = call.redirection(result, client);
        if (moved != null) {
            return moved;
        }
        return result instanceof Response.Unknown
                ? client.endWithoutReplies()
                : refused(call, Errors.of((Response) result));
    }

    /// A read that the writer has refused uses the published view.
    private Answer refused(WriterCall call, Answer why) {
        return call.onlyLooks() ? call.read(call.runners.here(), session.readContext()) : why;
    }

    @Override
    public boolean isOver() {
        return answered == requests.size();
    }

    /// The command that would have blocked, and those behind it.
    List<CommandCall> notRun() {
        var count = size() - run.completed(size());
        return count == 0
                ? List.of()
                : requests.subList(requests.size() - count, requests.size()).stream()
                        .map(CommandCall.class::cast)
                        .toList();
    }
}
