package io.minidote.doors.redis.connection;

import io.minidote.budget.HeapFull;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.KeptKey;
import io.minidote.doors.redis.client.LongReads;
import io.minidote.doors.redis.client.RedisRoute;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Permissions;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.statistics.Tally;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Runs the commands of one client on one kind of thread: checks the user's rights in the data that
/// a command uses, shows it to monitors, and counts it.
final class CommandRunner {

    /// The runners of a client.
    ///
    /// @param here for its event loop
    /// @param apart for the threads of long reads
    record Each(CommandRunner here, CommandRunner atWriter, CommandRunner apart) {
        static Each of(Client client) {
            var stats = client.door().commandStats();
            return new Each(
                    new CommandRunner(client, stats.ofThisThread(), false),
                    new CommandRunner(client, stats.ofWriter(), true),
                    new CommandRunner(client, stats.ofAnyThread(), false));
        }
    }

    private final Client client;
    private final Tally tally;
    private final boolean isWriter;

    private CommandRunner(Client client, Tally tally, boolean isWriter) {
        this.client = client;
        this.tally = tally;
        this.isWriter = isWriter;
    }

    /// The client's user in some data; empty if it has been deleted.
    Optional<User> user(UserData data) {
        return client.login().in(data);
    }

    Optional<Answer> refuses(
            RedisRoute route, Request request, Optional<User> user, Permissions.Context place) {
        return client.login().refuses(route.command(), request, user, place);
    }

    /// Runs a read outside of a transaction.
    Answer read(RedisRoute route, Request request, ReadContext context) {
        return read(route, request, context, user(context), Permissions.Context.TOPLEVEL);
    }

    /// Runs a read. The writer leaves a long one to the thread that encodes the reply.
    ///
    /// @throws HeapFull only in a transaction, which then fails
    Answer read(
            RedisRoute route,
            Request request,
            ReadContext context,
            Optional<User> user,
            Permissions.Context place) {
        var began = begin(route, request);
        var refused = refuses(route, request, user, place);
        if (refused.isPresent()) {
            return done(route, request, began, refused.get());
        }
        try (var _ = Charges.open()) {
            var answer =
                    isWriter
                            ? LongReads.answer(route, request, context)
                            : route.reading().answer(context, request);
            return done(route, request, began, answer, context);
        } catch (HeapFull full) {
            if (place == Permissions.Context.EXEC) {
                throw full;
            }
            return done(route, request, began, Errors.HEAP_FULL);
        }
    }

    /// Keeps the objects of a read, and leaves the rest to the runner of the event loop.
    Answer defer(
            RedisRoute route,
            Request request,
            ReadContext context,
            Optional<User> user,
            CommandRunner here) {
        client.show(route.command(), request);
        var refused = refuses(route, request, user, Permissions.Context.TOPLEVEL);
        if (refused.isPresent()) {
            return done(route, request, System.nanoTime(), refused.get());
        }
        var kept = new KeptKey(context, request.bucket(), request.word(1));
        return new Answer.Deferred(() -> here.readKept(route, request, kept));
    }

    private Answer readKept(RedisRoute route, Request request, KeptKey kept) {
        var began = System.nanoTime();
        try (var _ = Charges.open()) {
            return done(route, request, began, LongReads.answer(route, request, kept), kept);
        } catch (HeapFull full) {
            return done(route, request, began, Errors.HEAP_FULL);
        }
    }

    /// Runs an update to which the user has the right.
    Answer change(RedisRoute route, Request request, Attempt attempt) {
        var began = begin(route, request);
        return done(route, request, began, attempt.answer(route.changing(), request), attempt);
    }

    /// Shows a command to the monitors, and returns [System#nanoTime].
    long begin(RedisRoute route, Request request) {
        client.show(route.command(), request);
        return System.nanoTime();
    }

    /// Counts a command that has read no keys, and returns its reply.
    Answer done(RedisRoute route, Request request, long began, Answer answer) {
        return done(route, request, began, answer, null);
    }

    /// @param context the data that the command has read
    Answer done(
            RedisRoute route,
            Request request,
            long began,
            Answer answer,
            @Nullable ReadContext context) {
        if (isWriter && !Charges.counts()) {
            return answer;
        }
        route.calls()
                .count(
                        tally,
                        request,
                        client.clientInfo(),
                        System.nanoTime() - began,
                        answer,
                        context);
        return answer;
    }

    /// Records a use of the keys of a request. On the event loop, which has less to do than the
    /// writer.
    void noteUse(RedisRoute route, Request request) {
        if (route.isUse() && client.clientInfo().touches) {
            client.door().use().note(route.command().keys(), request, client.roundBegan());
        }
    }

    /// Precedes the forwarding of a command.
    void forwards(RedisRoute route, Request request) {
        client.door().invalidations().readsElsewhere(route.command(), request);
    }

    /// Shows and counts a command that the leader has run.
    void ranAtLeader(RedisRoute route, Request request, Answer answer) {
        var _ = done(route, request, begin(route, request), answer);
    }
}
