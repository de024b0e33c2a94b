package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SessionToken;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ClientSession;
import io.minidote.doors.redis.client.Incoming;
import io.minidote.doors.redis.client.Pending;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.AdminAccess;
import io.minidote.doors.users.User;
import io.minidote.replica.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Requests that wait for something other than the writer, and that all later requests of their
/// client wait for: WAIT, MINIDOTE.AFTER, MINIDOTE.AT, MINIDOTE.ADMIN, DEBUG SLEEP and others.
///
/// Commands that wait for an element, such as BLPOP, are updates: see [Updates#updateOrBlock]. Runs
/// on the connection's event loop.
public final class BlockingRequests {

    /// The longest time limit that a client may give.
    public static final Duration LONGEST = Duration.ofHours(24);

    /// For requests without a time limit.
    private static final Duration FOREVER = Duration.ofDays(36_500);

    private static final Response UNBLOCKED = new Response.Refused("unblocked");

    private static final Response WITHDRAWN = new Response.Refused("withdrawn");

    /// A request that CLIENT UNBLOCK can end.
    ///
    /// @param timeOut answers it as if its time limit had passed
    /// @param continued gives the request with its remaining time
    private record Awaited(
            Pending.Waiting<Response> waiting, Runnable timeOut, Supplier<Bytes[]> continued) {

        boolean isOpen() {
            return !waiting.ready();
        }
    }

    private final Client client;
    private final Incoming incoming;
    private final ReplyQueue replyQueue;
    private final ClientSession session;
    private final BackupReads exports;

    /// The request at hand, if CLIENT UNBLOCK can end it.
    private Optional<Awaited> awaiting = Optional.empty();

    /// The latest answer to [#count].
    private volatile Optional<Response> counted = Optional.empty();

    BlockingRequests(
            Client client,
            Incoming incoming,
            ReplyQueue replyQueue,
            ClientSession session,
            BackupReads exports) {
        this.client = client;
        this.incoming = incoming;
        this.replyQueue = replyQueue;
        this.session = session;
        this.exports = exports;
    }

    /// WAIT
    public void copies(Request request) {
        replyQueue.whenAlone(() -> copies(request, 1, Answer::number));
    }

    /// MINIDOTE.ADMIN
    public void administer(Request request) {
        var words = request.from(1);
        if (client.login().now().filter(User::mayReadAllKeys).isEmpty()) {
            var texts = words.stream().map(Bytes::text).toList();
            words = AdminAccess.withoutKeys(texts).stream().map(Bytes::of).toList();
        }
        administer(words, answer -> answer);
    }

    /// DEBUG DIGEST
    public void digest() {
        administer(List.of(Bytes.of("digest")), answer -> answer);
    }

    /// SAVE
    public void saveAndWait() {
        administer(
                List.of(Bytes.of("save"), Bytes.of("--wait")),
                answer -> answer instanceof Answer.Failure ? answer : Answer.OK);
    }

    /// BGSAVE and BGREWRITEAOF
    public void save(Request request, Answer begun) {
        if (request.size() > 2 || request.size() == 2 && !request.keyword(1).equals("SCHEDULE")) {
            replyQueue.reply(Errors.SYNTAX);
            return;
        }
        administer(
                List.of(Bytes.of("save")),
                answer -> answer instanceof Answer.Failure ? answer : begun);
    }

    /// Whether it waits for another client or replica, without a time limit.
    boolean areOpen() {
        return awaiting.isPresent();
    }

    /// Answers the request at hand because the door closes.
    void stop() {
        awaiting.filter(Awaited::isOpen)
                .ifPresent(
                        each -> each.waiting().accept(new Response.Stopped("the port is closing")));
    }

    /// Ends the wait of the request at hand without a reply, and makes it the next one again.
    /// Another node has to run it.
    void withdraw() {
        awaiting.filter(Awaited::isOpen).ifPresent(each -> each.waiting().accept(WITHDRAWN));
    }

    /// @param at the position of the time limit, which is the last word or is missing
    /// @param limit zero stays zero
    private static Supplier<Bytes[]> continued(Request request, int at, Duration limit) {
        var began = System.nanoTime();
        return () -> {
            var left = limit.minusNanos(System.nanoTime() - began).toMillis();
            var words = request.from(0).toArray(new Bytes[at + 1]);
            words[at] = Bytes.of(Long.toString(limit.isZero() ? 0 : Math.max(1, left)));
            return words;
        };
    }

    /// A clock that a client waits for, and the time limit.
    private record Until(VectorClock clock, Duration patience) {}

    /// Reads the clock in word 1 and the milliseconds in word 2, which may be missing. Replies with
    /// an error and returns nothing if one is malformed.
    private Optional<Until> until(Request request, boolean isNewest) {
        var patience = client.door().options().sessionTimeout();
        if (request.size() == 3) {
            var millis = request.word(2).integer();
            if (millis.isEmpty()
                    || millis.getAsLong() < 0
                    || millis.getAsLong() > LONGEST.toMillis()) {
                replyQueue.reply(
                        Answer.error(
                                "timeout is not an integer from 0 to %d milliseconds"
                                        .formatted(LONGEST.toMillis())));
                return Optional.empty();
            }
            patience = Duration.ofMillis(millis.getAsLong());
        }

        if (isNewest) {
            return Optional.of(new Until(VectorClock.EMPTY, patience));
        }
        var move = client.replica().view().move();
        return switch (SessionToken.parse(request.door().shards(), move, request.word(1).text())) {
            case Decoded.Malformed<VectorClock> malformed -> {
                replyQueue.reply(Answer.error("this is no clock: " + malformed));
                yield Optional.empty();
            }
            case Decoded.Value<VectorClock>(var clock) -> {
                session.presented(request.word(1).text());
                yield Optional.of(new Until(clock, patience));
            }
        };
    }

    /// MINIDOTE.AFTER NOW
    private void afterNewest(Request request, Until until) {
        if (client.replica().view().strong().isEmpty()) {
            replyQueue.reply(Answer.OK);
            return;
        }
        var waiting =
                replyQueue.waiting((Response response) -> {
                    if (response instanceof Response.Covered(var view)) {
                        session.saw(view.clock());
                    }
                    return answer(response);
                });
        Runnable timeOut =
                () -> {
                    if (!waiting.ready()) {
                        waiting.accept(new Response.NoQuorum("no answer within the timeout"));
                    }
                };
        await(waiting, timeOut, continued(request, 2, until.patience()));
        var cancel = client.later(until.patience(), timeOut);
        client.replica().newest(waiting.andThen(_ -> cancel.run()));
    }

    /// MINIDOTE.AFTER
    public void after(Request request) {
        if (request.size() > 3) {
            replyQueue.reply(Errors.wrongArity("minidote.after"));
            return;
        }
        if (request.isKeyword(1, "NOW")) {
            until(request, true).ifPresent(until -> afterNewest(request, until));
            return;
        }
        until(request, false)
                .ifPresent(until -> {
                    var replica = client.replica();
                    var clock = until.clock();
                    var waiting =
                            replyQueue.waiting((Response response) -> {
                                if (response instanceof Response.Covered) {
                                    session.saw(clock);
                                    client.clientInfo().bringsClock = true;
                                }
                                return answer(response);
                            });
                    await(
                            waiting,
                            () -> replica.await(clock, Instant.EPOCH, waiting),
                            continued(request, 2, until.patience()));
                    replica.await(clock, Instant.now().plus(until.patience()), waiting);
                });
    }

    /// MINIDOTE.BEGIN. The view of the transaction covers the clock of the session and the given
    /// one.
    void open(Request request, Function<Response.Opened, Answer> begin) {
        if (request.size() > 3) {
            replyQueue.reply(Errors.wrongArity("minidote.begin"));
        } else if (request.size() == 1) {
            open(new Until(VectorClock.EMPTY, client.door().options().sessionTimeout()), begin);
        } else {
            until(request, false).ifPresent(until -> open(until, begin));
        }
    }

    private void open(Until until, Function<Response.Opened, Answer> begin) {
        replyQueue.whenAlone(() -> {
            var replica = client.replica();
            var waiting =
                    replyQueue.barrier((Response response) ->
                            response instanceof Response.Opened opened
                                    ? begin.apply(opened)
                                    : answer(response));
            replica.open(
                    until.clock().join(session.seen()),
                    Instant.now().plus(until.patience()),
                    response -> {
                        if (response instanceof Response.Opened opened && client.hasLeft()) {
                            client.door().replica().abort(opened.transaction(), _ -> {});
                        }
                        waiting.accept(response);
                    });
        });
    }

    /// Counts the members that have the latest update of this client, then runs `then`.
    void count(Runnable then) {
        replyQueue.whenAlone(() -> {
            counted = Optional.empty();
            client.replica()
                    .acknowledged(
                            session.wrote(),
                            Integer.MAX_VALUE,
                            Instant.EPOCH,
                            response -> {
                                counted = Optional.of(response);
                                client.wake();
                            });
            replyQueue.hold(() -> counted.isPresent(), then);
        });
    }

    /// The reply to WAIT in a transaction, where it does not wait: the result of [#count].
    public Answer counted(Request request) {
        var wrong = wrong(request, 1);
        if (wrong.isPresent()) {
            return wrong.get();
        }
        return counted.isPresent() && counted.get() instanceof Response.Acknowledged(var have)
                ? Answer.number(have)
                : Answer.ZERO;
    }

    /// MINIDOTE.AT
    public void at(Request request) {
        switch (PointInTimeRead.of(request, exports)) {
            case PointInTimeRead.Wrong(var why) -> replyQueue.reply(why);
            case PointInTimeRead.Question(var then, var scope, var meaning) -> {
                var waiting =
                        replyQueue.barrier((Response response) -> {
                            if (response instanceof Response.Covered(var view)) {
                                session.saw(view.clock());
                                try (var _ = Charges.open()) {
                                    return replyQueue.metered(() -> meaning.apply(view));
                                }
                            }
                            return answer(response);
                        });
                var deadline = Instant.now().plus(client.door().options().sessionTimeout());
                client.replica().earlier(then, scope, deadline, waiting);
            }
        }
    }

    /// @param at the position of the number of members; the time limit follows it
    /// @param answer makes the reply from the number of members that have the update
    private void copies(Request request, int at, LongFunction<Answer> answer) {
        var wrong = wrong(request, at);
        if (wrong.isPresent()) {
            replyQueue.reply(wrong.get());
            return;
        }
        var most = (int) Math.min(request.word(at).integer().orElse(0), Integer.MAX_VALUE);
        var millis = request.word(at + 1).integer().orElse(0);
        var wait = millis == 0 ? FOREVER : Duration.ofMillis(millis);
        var clock = session.wrote();
        var replica = client.replica();
        var waiting =
                replyQueue.waiting((Response response) ->
                        switch (response) {
                            case Response.Acknowledged(var have) -> answer.apply(have);
                            case Response.Stopped _ -> client.endWithoutReply();
                            default -> answer(response);
                        });
        await(
                waiting,
                () -> replica.acknowledged(clock, most, Instant.EPOCH, waiting),
                continued(request, at + 1, Duration.ofMillis(millis)));
        replica.acknowledged(clock, most, Instant.now().plus(wait), waiting);
    }

    /// The error in the number of members or the time limit, if there is one.
    private static Optional<Answer> wrong(Request request, int at) {
        var members = request.word(at).integer();
        var millis = request.word(at + 1).integer();
        if (members.isEmpty() || members.getAsLong() < 0) {
            return Optional.of(Errors.NOT_AN_INTEGER);
        }
        if (millis.isEmpty() || millis.getAsLong() > FOREVER.toMillis()) {
            return Optional.of(Errors.TIMEOUT_NOT_AN_INTEGER);
        }
        return millis.getAsLong() < 0 ? Optional.of(Errors.TIMEOUT_NEGATIVE) : Optional.empty();
    }

    /// WAITAOF
    public void copiesOnDisk(Request request) {
        var wanted = request.word(1).integer();
        if (wanted.isEmpty() || wanted.getAsLong() < 0 || wanted.getAsLong() > 1) {
            replyQueue.reply(Answer.error("value is out of range, must be between 0 and 1"));
            return;
        }
        var sync = client.door().nodeInfo().settings().getOrDefault("log.sync", "always");
        var here = sync.equals("always") ? 1 : 0;
        if (wanted.getAsLong() > here) {
            replyQueue.reply(
                    Answer.error(
                            "with log.sync %s it is not known when it is on this replica's disk"
                                    .formatted(sync)));
            return;
        }
        replyQueue.whenAlone(() ->
                copies(request, 2, have -> Answer.many(Answer.number(here), Answer.number(have))));
    }

    /// Lets later requests wait for the reply to the current one.
    ///
    /// @return takes that reply, on any thread
    public Consumer<Answer> barrier() {
        return replyQueue.barrier((Answer answer) -> answer);
    }

    /// DEBUG SLEEP
    public void sleep(Request request) {
        var seconds = request.word(2).number();
        if (seconds.isEmpty() || !(seconds.getAsDouble() <= LONGEST.toSeconds())) {
            replyQueue.reply(Errors.NOT_A_FLOAT);
            return;
        }
        var waiting = barrier();
        var _ =
                client.later(
                        Duration.ofMillis((long) (seconds.getAsDouble() * 1_000)),
                        () -> waiting.accept(Answer.OK));
    }

    /// CLIENT UNBLOCK
    public void unblock(Request request) {
        var id = request.word(2).integer();
        var reason = request.size() == 4 ? request.keyword(3) : "TIMEOUT";
        if (id.isEmpty()) {
            replyQueue.reply(Errors.NOT_AN_INTEGER);
            return;
        }
        if (request.size() > 4 || !reason.equals("TIMEOUT") && !reason.equals("ERROR")) {
            replyQueue.reply(Answer.error("CLIENT UNBLOCK reason should be TIMEOUT or ERROR"));
            return;
        }
        var waiting = barrier();
        client.door()
                .connection(id.getAsLong())
                .ifPresentOrElse(
                        other ->
                                other.thread()
                                        .execute(() ->
                                                waiting.accept(
                                                        other.unblock(reason.equals("ERROR"))
                                                                ? Answer.ONE
                                                                : Answer.ZERO)),
                        () -> waiting.accept(Answer.ZERO));
    }

    /// @return whether a request was blocked
    boolean unblock(boolean byError) {
        var open = awaiting.filter(Awaited::isOpen);
        open.ifPresent(each -> {
            if (byError) {
                each.waiting().accept(UNBLOCKED);
            } else {
                each.timeOut().run();
            }
        });
        return open.isPresent();
    }

    /// SHUTDOWN. If it succeeds, the connection closes without a reply.
    public void shutDown(Request request) {
        var options = request.from(1).stream().map(Request::upper).distinct().toList();
        if (options.equals(List.of("ABORT"))) {
            replyQueue.reply(Answer.error("No shutdown in progress."));
            return;
        }
        if (!List.of("NOSAVE", "SAVE", "NOW", "FORCE").containsAll(options)
                || options.containsAll(List.of("NOSAVE", "SAVE"))) {
            replyQueue.reply(Errors.SYNTAX);
            return;
        }
        administer(
                List.of(Bytes.of("shutdown")),
                answer -> answer instanceof Answer.Failure ? answer : client.endWithoutReply());
    }

    private void administer(List<Bytes> words, UnaryOperator<Answer> meaning) {
        client.door().admin().run(words, replyQueue.barrier(meaning));
    }

    /// @param timeOut answers it as if its time limit had passed
    private void await(
            Pending.Waiting<Response> waiting, Runnable timeOut, Supplier<Bytes[]> continued) {
        replyQueue.addBlocked(waiting, () -> awaiting = Optional.empty());
        awaiting = Optional.of(new Awaited(waiting, timeOut, continued));
    }

    /// The reply to a wait that was in vain.
    private Answer answer(Response response) {
        if (response.equals(WITHDRAWN)) {
            incoming.putBack(awaiting.orElseThrow().continued().get());
            client.replyMode().again();
            return new Answer.Silence();
        }
        return response.equals(UNBLOCKED) ? Errors.UNBLOCKED : Errors.of(response);
    }
}
