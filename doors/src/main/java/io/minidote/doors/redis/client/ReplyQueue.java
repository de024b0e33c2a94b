package io.minidote.doors.redis.client;

import io.minidote.budget.HeapFull;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.doors.redis.script.Scripts;
import io.minidote.replica.Intent;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The unanswered requests of one client. Replies are sent in the order of the requests, whichever
/// thread makes them.
///
/// Later requests are usually begun before earlier ones are answered. Two things prevent that: a
/// _barrier_, a request that all later ones wait for ([#barrier]), and a request that is _held_
/// until a condition is met ([#hold]). Runs on the connection's event loop.
public final class ReplyQueue {

    /// A request that has not begun; the later ones wait behind it.
    ///
    /// @param repeatable the request, if it may begin anew at another node
    private record Held(
            BooleanSupplier ready,
            Runnable begin,
            boolean mayWrite,
            @Nullable Request repeatable) {}

    /// Batches with this memory keep the writer busy. Further ones would only wait in the heap.
    private static final long MOST_BYTES = 4 << 20;

    private final Client client;
    private final Outgoing outgoing;
    private final int most;

    /// The batch that later requests can still join.
    private Pending.@Nullable Batch filling;

    /// Runs when a barrier that waits for an unknown time has its reply.
    private @Nullable Runnable unblocked;

    /// Whether that barrier has its result, which waits only for the disk.
    private volatile boolean isServed;

    /// Requests that have begun and are not answered, in their order.
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();

    /// Number of unanswered requests in batches, without the first of each.
    private int batched;

    /// The memory of the batches that are sent, and not answered.
    private long sentBytes;

    /// Whether the last of them is one that all later ones wait for.
    private boolean barrier;

    private Optional<Held> held = Optional.empty();

    /// The event that the next reply waits for.
    private @Nullable CompletableFuture<?> delay;

    /// Whether the held request waits for the end of CLIENT PAUSE.
    private boolean paused;

    /// The memory of the replies that were made behind unanswered requests.
    private final AtomicLong unsent = new AtomicLong();

    public ReplyQueue(Client client, Channel channel) {
        outgoing = new Outgoing(client, channel, this::clear, this::addMessage);
        this.client = client;
        most = client.door().options().limits().pipeline();
    }

    public Outgoing outgoing() {
        return outgoing;
    }

    public AtomicLong unsent() {
        return unsent;
    }

    /// Whether everything that has begun is answered.
    public boolean isEmpty() {
        return pending.isEmpty();
    }

    /// Whether no request keeps later ones from beginning.
    public boolean isOpen() {
        return !barrier && held.isEmpty() && !client.replica().isWaiting();
    }

    /// Whether the unanswered requests are so many, or they or their replies so large, that no more
    /// are read.
    public boolean isFull() {
        return pending.size() + batched >= most
                || !pending.isEmpty()
                        && (sentBytes >= MOST_BYTES || unsent.get() > Charges.budget().size() / 16);
    }

    /// Makes a reply, and counts its memory for [#isFull].
    public Answer metered(Supplier<Answer> reply) {
        return Errors.unlessFull(pending.isEmpty() ? reply : () -> Charges.holding(unsent, reply));
    }

    /// The same for an intent, which is refused if earlier replies have filled the heap. The writer
    /// runs many requests of a pipeline before their first reply is sent.
    public Intent metered(Intent intent) {
        return intent.instead(writing -> {
            try (var _ = Charges.open(writing)) {
                return Charges.behind(unsent, () -> intent.on(writing));
            } catch (HeapFull full) {
                return new Intent.Outcome.Refused(HeapFull.WHY);
            }
        });
    }

    /// Drops all requests that have begun, without replies.
    void clear() {
        pending.forEach(Pending::drop);
        pending.clear();
        batched = 0;
        sentBytes = 0;
    }

    /// Drops all requests: the connection closes.
    public void end() {
        clear();
        held = Optional.empty();
        setPaused(false);
        if (barrier) {
            lift();
        }
    }

    /// Closes the connection without further replies. A blocked request ends with the connection.
    public void abandon() {
        client.endAfterThis();
        clear();
        client.connected().close();
    }

    public void answerReady() {
        while (!pending.isEmpty() && pending.peek().ready()) {
            if (pending.peek() instanceof LongReply reply) {
                pending.remove();
                reply.send();
            } else if (outgoing.hasRoom()) {
                var next = pending.element();
                var answer = next.answer();
                if (client.isSilent()) {
                    clear();
                    return;
                }
                if (next.isOver()) {
                    pending.remove();
                    sentBytes -= next instanceof Pending.Batch batch ? batch.bytes() : 0;
                } else {
                    batched--;
                }
                write(
                        answer instanceof Answer.Deferred(var reading) ? reading.get() : answer,
                        next.protocol());
            } else {
                return;
            }
        }
    }

    /// Writes the next reply; another thread encodes it if it is long.
    private void write(Answer answer, int protocol) {
        if (delay != null) {
            writeAfter(delay, answer, protocol);
        } else if (protocol != RespWriter.SILENCE && LongReads.isLong(answer)) {
            writeInBackground(protocol, () -> answer);
        } else {
            outgoing.write(answer, protocol);
        }
    }

    /// Lets the reply that is being made, and all later requests, wait for an event. No earlier
    /// request may be unanswered.
    public void delayReply(CompletableFuture<?> event) {
        delay = event;
    }

    private void writeAfter(CompletableFuture<?> event, Answer answer, int protocol) {
        delay = null;
        var waiting = new Pending.Waiting<Answer>(protocol, this::liftBarrier, client::wake);
        pending.addFirst(waiting);
        raiseBarrier();
        var _ = event.whenComplete((_, _) -> waiting.accept(answer));
    }

    private void writeInBackground(int protocol, Supplier<Answer> reading) {
        var reply = new LongReply(client, outgoing, protocol, reading);
        pending.addFirst(reply);
        client.door().longReads().execute(reply);
    }

    /// Makes a reply on another thread. No earlier request may be unanswered.
    ///
    /// @param reading reads a view, which later requests don't change
    public void replyInBackground(Supplier<Answer> reading) {
        writeInBackground(client.replyMode().protocol(), reading);
    }

    /// Refuses the updates that wait behind a script which has been running for too long. Those
    /// behind a begun request wait their turn: the script may be that request.
    public void refuseBusy() {
        for (var each : pending) {
            if (!each.ready() && client.door().runningScript().isBusy()) {
                each.giveUp(Scripts.BUSY);
            }
            if (!each.ready()) {
                break;
            }
        }
        client.wake();
    }

    public boolean isHolding() {
        return held.isPresent();
    }

    /// Whether a held request may still change data.
    public boolean holdsWrite() {
        return held.isPresent() && held.get().mayWrite();
    }

    /// The request of [#holdForWork], while it waits.
    public Optional<Request> repeatable() {
        return held.map(Held::repeatable);
    }

    /// Forgets the held request, which has not begun.
    public void dropHeld() {
        held = Optional.empty();
        setPaused(false);
    }

    /// Begins the held request if its condition is met.
    public void resume() {
        if (held.isPresent() && held.get().ready().getAsBoolean()) {
            var begin = held.get().begin();
            held = Optional.empty();
            begin.run();
        }
    }

    /// Begins a request as soon as `ready` is true; later ones wait behind it.
    public void hold(BooleanSupplier ready, Runnable begin) {
        hold(new Held(ready, begin, true, null));
    }

    /// The same for a request that changes no data, so a change of the primary need not wait.
    public void holdWithoutWrite(BooleanSupplier ready, Runnable begin) {
        hold(new Held(ready, begin, false, null));
    }

    /// Holds a request that has changed nothing, until another thread has done some work for it.
    public <T> void holdForWork(Request request, CompletableFuture<T> work, Consumer<T> begin) {
        var _ = work.thenRun(client::wake);
        hold(new Held(work::isDone, () -> begin.accept(work.join()), true, request));
    }

    private void hold(Held request) {
        if (request.ready().getAsBoolean()) {
            request.begin().run();
        } else {
            sendBatch();
            held = Optional.of(request);
        }
    }

    /// Holds a request while another thread decodes its long word, which would delay all clients on
    /// the writer. The earlier requests are answered first, so a client has one decoded word.
    public void holdForDecoding(RedisRoute route, Request request, Runnable begin) {
        whenAlone(() -> decode(route, request, begin));
    }

    private void decode(RedisRoute route, Request request, Runnable begin) {
        holdForWork(
                request,
                client.door().longReads().decode(Objects.requireNonNull(route.decoding()), request),
                outcome -> {
                    request.keepDecoded(outcome);
                    begin.run();
                });
    }

    /// Holds a request until the end of CLIENT PAUSE. Its client counts as blocked meanwhile.
    public void pause(BooleanSupplier ready, Runnable begin) {
        setPaused(true);
        hold(
                ready,
                () -> {
                    setPaused(false);
                    begin.run();
                });
    }

    private void setPaused(boolean now) {
        if (paused != now) {
            paused = now;
            client.clientInfo().waits = now;
            client.door().counters().waiting.addAndGet(now ? 1 : -1);
        }
    }

    /// Begins a request when all earlier ones are answered; later ones wait until it has begun.
    public void whenAlone(Runnable begin) {
        hold(pending::isEmpty, begin);
    }

    /// Adds a request that has begun.
    public void add(Pending waiting) {
        if (pending.isEmpty() && unsent.get() > 0) {
            unsent.set(0);
        }
        sendBatch();
        pending.add(waiting);
    }

    /// Adds a batch with one request.
    public void addBatch(Pending.Batch batch) {
        add(batch);
        filling = batch;
    }

    /// The batch that later requests can still join.
    public Pending.@Nullable Batch filling() {
        return filling;
    }

    /// Counts a request that has joined it.
    public void addedToBatch() {
        batched++;
    }

    /// Sends that batch to the writer.
    public void sendBatch() {
        var whole = filling;
        if (whole != null) {
            filling = null;
            sentBytes += whole.bytes();
            whole.send();
        }
    }

    /// Whether the next replies are those of the batch that is being filled, and take no longer
    /// than a turn.
    public boolean awaitsBriefBatch() {
        return filling != null && filling.isBrief() && pending.size() == 1;
    }

    /// Adds a barrier that waits for an unknown time.
    ///
    /// @param then runs when it has its reply
    public void addBlocked(Pending waiting, Runnable then) {
        addBarrier(waiting);
        unblocked = then;
        isServed = false;
    }

    /// Tells whether the blocked request has found its element. From any thread.
    public void served(boolean served) {
        isServed = served;
    }

    /// Adds a request that has begun and that all later ones wait for. Its reply goes through
    /// [#liftBarrier].
    private void addBarrier(Pending waiting) {
        add(waiting);
        raiseBarrier();
    }

    /// Adds a barrier that lasts until the returned consumer gets a result.
    public <T> Pending.Waiting<T> barrier(Function<T, Answer> meaning) {
        var waiting = waiting(meaning);
        addBarrier(waiting);
        return waiting;
    }

    /// A request that is answered by [Pending.Waiting#accept], which lets the later ones begin.
    public <T> Pending.Waiting<T> waiting(Function<T, Answer> meaning) {
        return new Pending.Waiting<>(
                client.replyMode().protocol(),
                result -> liftBarrier(meaning.apply(result)),
                client::wake);
    }

    private void raiseBarrier() {
        barrier = true;
        client.clientInfo().waits = true;
        client.door().counters().waiting.incrementAndGet();
    }

    /// Lets the later requests begin, behind this reply.
    public Answer liftBarrier(Answer answer) {
        lift();
        return answer;
    }

    private void lift() {
        barrier = false;
        client.clientInfo().waits = false;
        if (unblocked != null) {
            unblocked.run();
            unblocked = null;
        }
        client.door().counters().waiting.decrementAndGet();
    }

    /// Sends a message of a subscription behind the replies to all requests that have begun, but
    /// before that of one that is still blocked.
    void addMessage(Answer message) {
        var said = new Pending.Known(client.clientInfo().protocol, message);
        if (pending.isEmpty()) {
            outgoing.write(said.answer(), said.protocol());
        } else if (unblocked != null && !isServed && !pending.getLast().ready()) {
            var last = pending.removeLast();
            pending.add(said);
            pending.add(last);
        } else {
            add(said);
        }
    }

    /// Replies when all earlier requests are answered.
    public void reply(Answer answer) {
        var protocol = client.replyMode().protocol();
        if (pending.isEmpty()) {
            write(answer, protocol);
        } else if (filling != null && filling.takes(protocol, 0)) {
            filling.add(answer);
            batched++;
        } else {
            add(new Pending.Known(protocol, answer));
        }
    }

    /// Makes the reply with `read` when all earlier requests are answered. Later ones may have
    /// begun by then.
    public void replyInTurn(Supplier<Answer> read) {
        var protocol = client.replyMode().protocol();
        if (pending.isEmpty()) {
            write(read.get(), protocol);
        } else {
            add(new Pending.Due(protocol, read));
        }
    }

    /// Makes the reply with `read` when all earlier requests are answered, and before later ones
    /// begin.
    public void replyAlone(Supplier<Answer> read) {
        whenAlone(() -> write(read.get(), client.replyMode().protocol()));
    }
}
