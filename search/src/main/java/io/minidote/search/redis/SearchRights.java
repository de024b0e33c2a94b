package io.minidote.search.redis;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.access.UserRights;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Glob;
import io.minidote.doors.users.Access;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import io.minidote.replica.Writing;
import io.minidote.search.index.Visibility;
import io.minidote.search.schema.SearchException;
import io.minidote.search.service.IndexEdit;
import io.minidote.search.service.SearchCaller;
import io.minidote.state.View;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The rights of a user, as searches and edits need them.
public final class SearchRights {

    private SearchRights() {}

    /// The keys that a user may read by a command; none for a deleted user.
    public static Visibility visibility(Optional<User> user, String command) {
        return visibility(user.map(known -> known.readPatterns(command)).orElse(List.of()));
    }

    static Visibility visibility(List<Bytes> patterns) {
        if (patterns.equals(Visibility.ALL.patterns())) {
            return Visibility.ALL;
        }
        var globs = patterns.stream().map(Glob::exact).toList();
        return new Visibility(patterns, key -> globs.stream().anyMatch(glob -> glob.matches(key)));
    }

    public static boolean mayWrite(Optional<User> user, String command, Bytes prefix) {
        var access = Access.of(command, List.of(new Access.KeyUse(prefix, false, true, true)));
        return user.isPresent() && user.get().denies(access).isEmpty();
    }

    static Visibility visibility(Request request, UserData data) {
        return request.login().orElse(null) instanceof UserRights login
                ? visibility(login.in(data), request.command().name())
                : Visibility.ALL;
    }

    static SearchCaller caller(Request request) {
        return request.login().orElse(null) instanceof UserRights login
                ? new SearchCaller(login.name(), request.command().name())
                : SearchCaller.NODE;
    }

    /// The rights of the callers in an `FT._SHARD`. The request's own user may use all keys.
    record ForOtherShards(Request request, String shard) implements SearchCaller.Rights {
        @Override
        public Visibility visibility(SearchCaller caller, List<Bytes> patterns, View view) {
            return SearchRights.visibility(
                    caller.equals(SearchCaller.NODE)
                            ? patterns
                            : user(caller, view).readPatterns(caller.command()));
        }

        @Override
        public IndexEdit.Author author(SearchCaller caller, View view) {
            if (caller.equals(SearchCaller.NODE)) {
                return SearchRights.author(request, UserData.of(view));
            }
            var user = Optional.of(user(caller, view));
            return deleting(request, prefix -> mayWrite(user, caller.command(), prefix));
        }

        private User user(SearchCaller caller, View view) {
            var found =
                    request.login().orElse(null) instanceof UserRights login
                            ? login.users().find(UserData.of(view), caller.user())
                            : Optional.<User>empty();
            var user = found.orElseThrow(() -> denied(caller, "does not exist"));
            if (!user.isOn()) {
                throw denied(caller, "is disabled");
            }
            if (user.denies(Access.of(caller.command(), List.of())).isPresent()) {
                throw denied(
                        caller,
                        "has no permissions to run the '%s' command"
                                .formatted(SearchException.shortened(caller.command())));
            }
            return user;
        }

        private SearchException denied(SearchCaller caller, String reason) {
            return new SearchException(
                    SearchException.Reason.DENIED,
                    "User %s %s at the shard %s"
                            .formatted(SearchException.shortened(caller.user()), reason, shard));
        }
    }

    static IndexEdit.Author author(Request request, UserData data) {
        if (!(request.login().orElse(null) instanceof UserRights login)) {
            return deleting(request, _ -> true);
        }
        var user = login.in(data);
        return deleting(request, prefix -> mayWrite(user, request.command().name(), prefix));
    }

    private static IndexEdit.Author deleting(Request request, Predicate<Bytes> writablePrefixes) {
        return new IndexEdit.Author() {
            @Override
            public boolean mayWrite(Bytes prefix) {
                return writablePrefixes.test(prefix);
            }

            @Override
            public void delete(Writing writing, Bytes bucket, Bytes key) {
                if (request.deleting().delete(writing, bucket, key)
                        instanceof Answer.Failure(var error)) {
                    throw new SearchException(SearchException.Reason.INVALID, error);
                }
            }
        };
    }

    /// A cursor ends for its user when the user's patterns change.
    static Object ownerOfCursor(Request request, UserData data) {
        return request.login().orElse(null) instanceof UserRights login
                ? List.of(login.name(), visibility(login.in(data), "ft.aggregate").patterns())
                : List.of();
    }
}
