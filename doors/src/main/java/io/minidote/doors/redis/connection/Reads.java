package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ClientSession;
import io.minidote.doors.redis.client.Incoming;
import io.minidote.doors.redis.client.LongReads;
import io.minidote.doors.redis.client.RedisRoute;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Permissions;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.users.User;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The reads of one client.
///
/// A read uses the published view if every earlier request of its client is answered. Otherwise it
/// travels with the updates, and so runs between those before and behind it: a published view that
/// shows the former may show the latter too. Runs on the connection's event loop.
public final class Reads {

    /// Maximum number of keys that are loaded at a time: more would evict each other from the
    /// processor's cache.
    private static final int MOST = 64;

    /// Minimum number for which loading them together is faster.
    private static final int LEAST = 4;

    private final Client client;
    private final Incoming incoming;
    private final ReplyQueue replyQueue;
    private final ClientSession session;
    private final Updates updates;
    private final CommandRunner.Each runners;

    /// The view of the latest read, with its context and user. Requests that were received together
    /// share them.
    private View view = View.EMPTY;

    private @Nullable ReadContext context;
    private Optional<User> user = Optional.empty();

    Reads(
            Client client,
            Incoming incoming,
            ReplyQueue replyQueue,
            ClientSession session,
            Updates updates,
            CommandRunner.Each runners) {
        this.client = client;
        this.incoming = incoming;
        this.replyQueue = replyQueue;
        this.session = session;
        this.updates = updates;
        this.runners = runners;
    }

    /// Drops the shared view, because time passes or the client may change.
    void forget() {
        if (context != null) {
            view = View.EMPTY;
            context = null;
        }
    }

    @SuppressWarnings("ReferenceEquality") // each published view is another object
    private ReadContext context() {
        var newest = client.replica().view();
        if (context == null || view != newest) {
            view = newest;
            context = session.readContext();
            user = runners.here().user(context);
        }
        return context;
    }

    void read(RedisRoute route, Request request) {
        if (replyQueue.isEmpty()) {
            var now = context();
            if (!incoming.isEmpty() && !incoming.isAhead()) {
                fetchAhead(route, request, now);
            }
            read(route, request, now, user);
        } else if (route.command().has(Trait.READS_OTHER_KEYS)
                && LongReads.isLong(route, request, context())) {
            readAlone(route, request);
        } else {
            readAtWriter(route, request);
        }
    }

    private void read(RedisRoute route, Request request, ReadContext now, Optional<User> reader) {
        if (LongReads.isLong(route, request, now)) {
            var own = session.readContext(); // a context is for one thread
            replyQueue.replyInBackground(() -> runners.apart().read(route, request, own));
        } else {
            replyQueue.reply(
                    runners.here().read(route, request, now, reader, Permissions.Context.TOPLEVEL));
        }
    }

    /// Loads the keys of the reads that follow together: in a large database a read mostly waits
    /// for memory.
    private void fetchAhead(RedisRoute first, Request request, ReadContext now) {
        var keys = new ArrayList<Bytes>();
        if (first.command().keys().first() == 1) {
            keys.add(request.word(1));
        }
        while (keys.size() < MOST) {
            var words = incoming.lookAhead();
            var route = client.door().routes().find(words);
            if (route == null
                    || !route.isRead()
                    || route.command().keys().first() != 1
                    || words.length < 2) {
                break;
            }
            keys.add(words[1]);
        }
        if (keys.size() >= LEAST) {
            now.fetch(request.bucket(), keys);
        }
    }

    private void readAtWriter(RedisRoute route, Request request) {
        updates.add(new CommandCall(runners, route, request, true));
    }

    /// Reads the published view when all earlier requests are answered, and before later ones
    /// begin.
    void readAlone(RedisRoute route, Request request) {
        var preparation = route.command().fact(Fact.Preparation.class);
        if (preparation != null) {
            PreparedReads.read(
                    client,
                    replyQueue,
                    session,
                    preparation,
                    List.of(request),
                    prepared -> runners.here().read(route, request, prepared));
            return;
        }
        replyQueue.whenAlone(() -> {
            if (route.command().has(Trait.COUNTS_KEYS) && onlyWriterCounts()) {
                readAtWriter(route, request);
            } else {
                var now = session.readContext();
                read(route, request, now, runners.here().user(now));
            }
        });
    }

    /// If keys may have expired since the view was made, only the writer knows their number.
    private boolean onlyWriterCounts() {
        var door = client.door();
        return door.replica().view().isOutdated(door.replica()::now)
                && !door.runningScript().isBusy();
    }
}
