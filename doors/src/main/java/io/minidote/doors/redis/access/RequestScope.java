package io.minidote.doors.redis.access;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.scope.EdgeScope;
import java.util.List;
import java.util.Optional;

/// Refuses a request of an edge's client that names a key or a channel outside the edge's scope.
///
/// Only the effects tell which keys a request changes, so the replica judges those.
public final class RequestScope {

    /// Begins the channels in which a node tells its own clients about keys and servers.
    private static final Bytes LOCAL_CHANNELS = Bytes.of("__");

    private RequestScope() {}

    /// @param request has a valid number of words
    public static Optional<Answer> refusal(EdgeScope scope, Command command, Request request) {
        return scope.isAll()
                ? Optional.empty()
                : foreign(scope, command, request).map(Answer::error);
    }

    /// The same for a request that may run at the leader of the strong keys, which has all data.
    public static Optional<Answer> refusalInGroup(
            EdgeScope scope, Command command, Request request) {
        if (!scope.isAll()
                && (command.manner().flags().contains("admin")
                        || command.has(Trait.MANAGES_FUNCTIONS) && !scope.functions())) {
            return Optional.of(Errors.ONLY_AT_HUBS);
        }
        return refusal(scope, command, request);
    }

    private static Optional<String> foreign(EdgeScope scope, Command command, Request request) {
        if (command.has(Trait.WRAPS_READ) && request.size() > 2) {
            var inside = request.behind(2);
            return request.door()
                    .commands()
                    .asked(inside)
                    .filter(read -> read.reading().isPresent() && read.takes(inside.size()))
                    .flatMap(read -> foreign(scope, read, inside));
        }
        if (command.has(Trait.CALLS_FUNCTION) && !scope.functions()) {
            return Optional.of(scope.refusal("calls a function"));
        }
        return foreignKey(scope, command, request)
                .or(() -> foreignChannel(scope, command, request));
    }

    private static Optional<String> foreignKey(EdgeScope scope, Command command, Request request) {
        var keys = command.keys();
        if (keys.bucketBefore() > 0) {
            for (int at = keys.first(), last = keys.lastOf(request.size());
                    at <= last;
                    at += keys.step()) {
                var refusal = scope.refusalToRead(keys.bucket(request, at), request.word(at));
                if (refusal.isPresent()) {
                    return refusal;
                }
            }
            return Optional.empty();
        }
        // The replica judges the keys of buckets that are named otherwise, or of a second database.
        return !keys.exist() || command.has(Trait.NAMES_BUCKETS)
                ? Optional.empty()
                : keys.in(request.from(0)).stream()
                        .flatMap(List::stream)
                        .limit(command.has(Trait.ACROSS_DATABASES) ? 1 : Long.MAX_VALUE)
                        .flatMap(key -> scope.refusalToRead(request.bucket(), key).stream())
                        .findFirst();
    }

    /// A pattern is served: it gets the messages of the edge's channels.
    private static Optional<String> foreignChannel(
            EdgeScope scope, Command command, Request request) {
        var channels = command.fact(Fact.Channels.class);
        if (channels == null) {
            return Optional.empty();
        }
        return channels.ofWords().apply(request.from(0)).stream()
                .filter(use -> !use.isPattern() && !use.name().startsWith(LOCAL_CHANNELS))
                .flatMap(use -> scope.refusalOfChannel(use.name()).stream())
                .findFirst();
    }
}
