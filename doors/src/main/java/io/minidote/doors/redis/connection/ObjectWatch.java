package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.codec.SessionToken;
import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ClientSession;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.doors.users.UserData;
import io.minidote.replica.Response;
import io.minidote.replica.WatchEvent;
import io.minidote.replica.Watched;
import io.minidote.replica.Watcher;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The watches of one client (MINIDOTE.WATCH): it receives each transaction that changes a watched
/// object, with the clock from which a new watch can resume, here or elsewhere.
///
/// Events are limited like all other output to the client. Beyond the limit its connection is
/// closed, and the client can resume from the last clock that it received.
public final class ObjectWatch {

    /// The arguments of a watch.
    private record Wish(List<Watched> what, Optional<VectorClock> from) {}

    /// One watch, which receives the replica's events.
    private final class Told implements Watcher {

        private final Command command;
        private final Request request;
        private volatile boolean over;

        /// The replica's number of the watch, once it has begun. Used on the event loop.
        private Optional<Long> number = Optional.empty();

        Told(Request request) {
            this.request = request;
            command = request.door().commands().asked(request).orElseThrow();
        }

        /// Checked for each event, because the user may have lost the right since.
        private boolean isPermitted() {
            return client.login()
                    .refuses(
                            command,
                            request,
                            UserData.of(client.door().replica().view()),
                            Login.Context.TOPLEVEL)
                    .isEmpty();
        }

        @Override
        public boolean told(WatchEvent event) {
            if (!over && !isPermitted()) {
                ended(new Response.Refused("the user may no longer watch this"));
            }
            if (!over) {
                var words = new ArrayList<Answer>();
                words.add(Answer.bulk(event instanceof WatchEvent.Gap ? "gap" : "change"));
                words.add(Answer.bulk(ClockText.print(event.clock())));
                if (event instanceof WatchEvent.Happened(_, var objects)) {
                    for (var object : objects) {
                        words.add(new Answer.Bulk(object.bucket()));
                        words.add(Answer.bulk(object.type().name()));
                        words.add(new Answer.Bulk(object.key()));
                    }
                }
                hear(new Answer.Push(words));
            }
            return !over;
        }

        @Override
        public void ended(Response why) {
            if (!over) {
                over = true;
                var said = Errors.of(why) instanceof Answer.Failure(var error) ? error : "";
                hear(new Answer.Push(List.of(Answer.bulk("end"), Answer.bulk(said))));
            }
        }
    }

    private final Client client;
    private final ReplyQueue replyQueue;
    private final ClientSession session;
    private volatile Optional<Told> told = Optional.empty();

    ObjectWatch(Client client, ReplyQueue replyQueue, ClientSession session) {
        this.client = client;
        this.replyQueue = replyQueue;
        this.session = session;
    }

    /// The approximate memory of the watch.
    long weight() {
        return told.map(here -> here.request.weight()).orElse(0L);
    }

    /// Whether events may still arrive.
    boolean isOpen() {
        var here = told;
        return here.isPresent() && !here.get().over;
    }

    private void hear(Answer answer) {
        replyQueue.outgoing().hear(answer, weight(answer), () -> told.isPresent());
    }

    private static long weight(Answer answer) {
        return answer instanceof Answer.Push(var words)
                ? 64
                        + words.stream()
                                .mapToLong(word ->
                                        word instanceof Answer.Bulk(var bytes) ? bytes.weight() : 0)
                                .sum()
                : 64;
    }

    public void begin(Request request) {
        if (isOpen()) {
            replyQueue.reply(
                    Answer.error("this connection watches already: MINIDOTE.UNWATCH ends that"));
            return;
        }
        switch (wish(request)) {
            case Decoded.Malformed<Wish> malformed ->
                    replyQueue.reply(Answer.error("this is no clock: " + malformed));
            case Decoded.Value<Wish>(var wish) -> {
                var foreign = foreignKey(wish);
                if (wish.what().isEmpty()) {
                    replyQueue.reply(Errors.SYNTAX);
                } else if (foreign.isPresent()) {
                    replyQueue.reply(Answer.error(foreign.get()));
                } else {
                    replyQueue.whenAlone(() -> begin(wish, request));
                }
            }
        }
    }

    /// The refusal of a key outside the scope of an edge, whose changes would never be reported.
    private Optional<String> foreignKey(Wish wish) {
        var scope = client.door().scope();
        return wish.what().stream()
                .flatMap(watched ->
                        !scope.isAll() && watched instanceof Watched.OfKey(var bucket, var key)
                                ? scope.refusalToRead(bucket, key).stream()
                                : Stream.empty())
                .findFirst();
    }

    /// Sends OK on the path of the events, so that it precedes them.
    private void begin(Wish wish, Request request) {
        var here = new Told(request);
        told = Optional.of(here);
        var door = client.door();
        var silent = client.replyMode().protocol() == RespWriter.SILENCE;
        var waiting = replyQueue.barrier((Response response) -> begun(here, response));
        client.replica()
                .watch(
                        wish.what(),
                        wish.from().orElseGet(() -> session.newestView().clock()),
                        Instant.now().plus(door.options().sessionTimeout()),
                        here,
                        response -> {
                            if (response instanceof Response.Watching && !silent) {
                                hear(Answer.OK);
                            }
                            waiting.accept(response);
                        });
    }

    private Answer begun(Told here, Response response) {
        if (response instanceof Response.Watching(var number)) {
            here.number = Optional.of(number);
            return new Answer.Silence();
        }
        here.over = true;
        return Errors.of(response);
    }

    /// Parses `[FROM clock]`, followed by any number of `KEY bucket key`, `PREFIX bucket prefix`
    /// and `BUCKET bucket`. If these are invalid, the result has nothing to watch.
    private static Decoded<Wish> wish(Request request) {
        var from = Optional.<VectorClock>empty();
        var at = 1;
        if (request.size() > 2 && request.keyword(1).equals("FROM")) {
            switch (SessionToken.parse(
                    request.door().shards(),
                    DoorContext.of(request).replica().view().move(),
                    request.word(2).text())) {
                case Decoded.Malformed<VectorClock>(var offset, var expected, var found) -> {
                    return new Decoded.Malformed<>(offset, expected, found);
                }
                case Decoded.Value<VectorClock>(var clock) -> from = Optional.of(clock);
            }
            at = 3;
        }
        var what = new ArrayList<Watched>();
        while (at < request.size()) {
            var found = watched(request.from(at));
            if (found.isEmpty()) {
                return new Decoded.Value<>(new Wish(List.of(), from));
            }
            what.add(found.get());
            at += found.get() instanceof Watched.OfBucket ? 2 : 3;
        }
        return new Decoded.Value<>(new Wish(what, from));
    }

    private static Optional<Watched> watched(List<Bytes> words) {
        var kind = Request.upper(words.getFirst());
        if (kind.equals("BUCKET") && words.size() > 1) {
            return Optional.of(new Watched.OfBucket(words.get(1)));
        }
        if (kind.equals("KEY") && words.size() > 2) {
            return Optional.of(new Watched.OfKey(words.get(1), words.get(2)));
        }
        return kind.equals("PREFIX") && words.size() > 2
                ? Optional.of(new Watched.OfPrefix(words.get(1), words.get(2)))
                : Optional.empty();
    }

    /// Tells the client that the watch ends, because its session moves to another node.
    void interrupt() {
        told.ifPresent(here -> here.ended(new Response.Stopped("the primary has changed")));
    }

    /// Ends the watch.
    public void end() {
        told.ifPresent(here -> {
            here.over = true;
            here.number.ifPresent(client.door().replica()::unwatch);
        });
        told = Optional.empty();
    }
}
