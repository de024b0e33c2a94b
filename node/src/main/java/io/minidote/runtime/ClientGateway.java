package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.base.Bytes;
import io.minidote.limit.Limit;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.KeyChange;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Response;
import io.minidote.replica.WatchEvent;
import io.minidote.replica.Watcher;
import io.minidote.shard.Slots;
import io.minidote.state.StoredIndex;
import io.minidote.state.View;
import io.minidote.transaction.Announcement;
import io.minidote.turn.Mail;
import io.minidote.turn.PendingCall;
import io.minidote.watch.ViewChanges;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// The clients' side of the loop: the view that they read, whether they are served, and the
/// responses to their requests.
///
/// Any thread may read. Only the thread that takes a turn publishes views and passes responses on,
/// in the order of the replica's actions. The view comes first, so a client finds its update in the
/// view when it gets the reply.
public final class ClientGateway {
    private static final Bytes INTERNAL = Bytes.of("minidote:");

    private volatile View view = View.EMPTY;
    private volatile Serving serving = new Serving.NotYet("starting");
    private volatile Opening opening = new Opening(0, List.of());

    /// A moment at which the node began to serve, with the search indexes that it had then.
    public record Opening(long number, List<StoredIndex> indexes) {}

    private volatile SharedEnd served = new SharedEnd();
    private volatile boolean hasServed;

    /// The head of the list of requests that wait for longer than a turn. A set would need the hash
    /// of each. Only the thread that takes a turn uses it.
    private final PendingCall waiting = new PendingCall(_ -> {});

    /// The requests of the current turn. Nearly all are answered before it ends and never join
    /// [#waiting]: a change of that list costs the garbage collector more than a request.
    private List<PendingCall> ofThisTurn = new ArrayList<>();

    private final LimitRefusals refusals = new LimitRefusals();
    private final ChangeJournal journal = new ChangeJournal(this::view);

    /// The watches, by the number the replica has given them.
    private final Map<Long, Watcher> watchers = new ConcurrentHashMap<>();

    /// The subscribers to messages, in every incarnation.
    private final List<Consumer<Announcement>> listeners = new CopyOnWriteArrayList<>();

    /// The listeners to changes of keys, in every incarnation.
    private final List<Consumer<KeyChange>> noticing = new CopyOnWriteArrayList<>();

    /// The bytes that unanswered updates hold.
    private final ByteBudget unanswered;

    /// Runs forwarded commands; empty without a Redis door.
    volatile Optional<Input.Evaluate> evaluation = Optional.empty();

    private final LatencyHistogram updates = new LatencyHistogram();

    /// The time of the current responses, by [System#nanoTime].
    private long now;

    /// @param unanswered limits the bytes that unanswered updates hold
    public ClientGateway(ByteBudget unanswered) {
        this.unanswered = unanswered;
    }

    /// The bytes that unanswered updates hold.
    public ByteBudget unanswered() {
        return unanswered;
    }

    /// The durations of updates, from the request to the response.
    public LatencyHistogram updates() {
        return updates;
    }

    /// The newest published view.
    public View view() {
        return view;
    }

    public Serving serving() {
        return serving;
    }

    public Opening opening() {
        return opening;
    }

    /// Completes when clients are served. Each further time without service has a new one.
    public CompletableFuture<Void> served() {
        return served;
    }

    public ChangeJournal journal() {
        return journal;
    }

    void show(View newest, ViewChanges changes) {
        journal.publish(newest, changes, shown -> view = shown);
        if (newest.move().hasMoved()) {
            endWatches(new Response.Refused(newest.move().redirection(Slots.NONE)));
        }
    }

    /// Keeps only the internal buckets, such as the users, while no client is served.
    void dropData(String why) {
        var last = view;
        var rest =
                last.objects()
                        .only(
                                bucket ->
                                        bucket.startsWith(INTERNAL) && !bucket.equals(Limit.BUCKET),
                                why);
        view =
                new View(
                        last.clock(),
                        last.stable(),
                        last.time(),
                        rest,
                        last.membership(),
                        last.answers(),
                        last.level(),
                        View.NEVER,
                        last.strong(),
                        last.move(),
                        last.returns());
        noticed(new KeyChange.AnyKey());
    }

    void open() {
        if (serving instanceof Serving.NotYet) {
            var indexes = StoredIndex.all(view().bucket(StoredIndex.BUCKET)).stream();
            opening =
                    new Opening(opening.number() + 1, indexes.filter(it -> !it.isAlias()).toList());
        }
        serving = new Serving.Yes();
        hasServed = true;
        served.succeed();
    }

    /// Fails the waits for service. Later callers only learn whether the node has ever served.
    void endWaits(Throwable cause) {
        served.fail(cause);
        if (hasServed) {
            var over = new SharedEnd();
            over.succeed();
            served = over;
        }
    }

    void shut(String progress) {
        if (served.state() == Future.State.SUCCESS) {
            served = new SharedEnd();
        }
        serving = new Serving.NotYet(progress);
    }

    /// Adds a request that is about to go to the replica.
    void add(PendingCall request) {
        ofThisTurn.add(request);
    }

    /// Forgets the added requests that return to the mailbox.
    void withdraw(List<Mail> mails) {
        var calls = new HashSet<CallId>();
        for (var mail : mails) {
            if (mail instanceof Mail.Request request) {
                calls.add(request.input().id());
            }
        }
        ofThisTurn.removeIf(calls::contains);
    }

    /// Moves the unanswered requests of the turn to those that wait.
    void endTurn() {
        var blocked = 0L;
        for (var request : ofThisTurn) {
            if (!request.isAnswered()) {
                request.join(waiting);
                blocked += request.releaseBlocked();
            }
        }
        if (blocked > 0) {
            unanswered.giveBack(blocked);
        }
        ofThisTurn = new ArrayList<>();
    }

    /// The requests that were refused because of a limit.
    public LimitRefusals refusals() {
        return refusals;
    }

    /// Gives back the memory of the requests that are answered next. Once for all of them, because
    /// the threads of clients use the same budget, and each change of it delays them.
    void beginAnswers(List<Action> actions) {
        now = System.nanoTime();
        var bytes = 0L;
        for (var action : actions) {
            if (action instanceof Action.Reply(PendingCall to, _)) {
                bytes += to.bytes();
            }
        }
        if (bytes > 0) {
            unanswered.giveBack(bytes);
        }
    }

    void answer(PendingCall request, Response response) {
        request.leaveList();
        if (request.began() != 0) {
            switch (response) {
                case Response.Updated _ -> updates.add(now - request.began());
                case Response.UpdatedEach(_, var results) ->
                        updates.add(now - request.began(), results.size());
                default -> {}
            }
        }
        refusals.note(response);
        callBack(request::answer, response);
    }

    /// A caller's mistake harms only its own request.
    static void callBack(Consumer<Response> answer, Response response) {
        try {
            answer.accept(response);
        } catch (Exception | AssertionError | LinkageError thrown) {
            LOG.error("request callback failed on response {}", response, thrown);
        }
    }

    public void listen(Consumer<Announcement> listener) {
        listeners.add(listener);
    }

    void announce(Announcement announcement) {
        tell(listeners, announcement);
    }

    public void notice(Consumer<KeyChange> listener) {
        noticing.add(listener);
    }

    public void ignore(Consumer<KeyChange> listener) {
        noticing.remove(listener);
    }

    /// Whether there are listeners to changes of keys.
    public boolean isNoticing() {
        return !noticing.isEmpty();
    }

    void noticed(KeyChange notice) {
        tell(noticing, notice);
    }

    private static <T> void tell(List<Consumer<T>> all, T news) {
        for (var listener : all) {
            try {
                listener.accept(news);
            } catch (Exception | AssertionError | LinkageError thrown) {
                LOG.error("listener failed on event {}", news, thrown);
            }
        }
    }

    /// Adds the watcher for a watch that the replica has begun.
    public void watches(long number, Watcher watcher) {
        watchers.put(number, watcher);
    }

    public void unwatch(long number) {
        watchers.remove(number);
    }

    /// @return whether the watch continues
    boolean tell(long number, WatchEvent event) {
        var watcher = Optional.ofNullable(watchers.get(number));
        var listens = watcher.isPresent() && watcher.get().told(event);
        if (!listens) {
            watchers.remove(number);
        }
        return listens;
    }

    /// Answers all waiting requests with one response, and ends the watches.
    void answerAll(Response response) {
        endTurn();
        while (waiting.first() != waiting) {
            unanswered.giveBack(waiting.first().bytes());
            answer(waiting.first(), response);
        }
        endWatches(response);
    }

    private void endWatches(Response why) {
        watchers.values().forEach(watcher -> watcher.ended(why));
        watchers.clear();
    }
}
