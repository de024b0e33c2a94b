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
import java.util.List;
import java.util.Optional;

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

    static IndexEdit.Author author(Request request, UserData data) {
        var login =
                request.login().filter(UserRights.class::isInstance).map(UserRights.class::cast);
        var user = login.flatMap(rights -> rights.in(data));
        return new IndexEdit.Author() {
            @Override
            public boolean mayWrite(Bytes prefix) {
                return login.isEmpty()
                        || SearchRights.mayWrite(user, request.command().name(), prefix);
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
