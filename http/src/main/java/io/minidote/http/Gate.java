package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.doors.users.Access;
import io.minidote.doors.users.Access.KeyUse;
import io.minidote.doors.users.LoggedInUser;
import io.minidote.doors.users.LoginBarrier;
import io.minidote.doors.users.StarterData;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import io.minidote.doors.users.Users;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import io.minidote.shard.ShardMap;
import io.minidote.state.Move;
import io.minidote.state.View;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks the user of a request and its rights. Users and their rights are those of the Redis door:
/// each request counts as the Redis command that does the same.
final class Gate {

    static final String READ = "minidote.read";
    static final String UPDATE = "minidote.update";
    static final String WATCH = "minidote.watch";
    static final String READ_PAST = "minidote.at";
    static final String LIST = "scan";
    static final String INFO = "info";
    static final String ADMINISTER = "minidote.admin";

    private static final List<String> ON_DATA = List.of(READ, UPDATE, WATCH, LIST);

    /// The routes for a provisional login. The Redis door checks the login of `/v1/commands`.
    private static final List<String> ABOUT_START =
            List.of("/v1/status", "/v1/pulse", RightsRoute.PATH, "/metrics", "/v1/commands");

    private static final String BASIC = "Basic ";

    private final ReplicaAccess replica;
    private final Users users;

    Gate(ReplicaAccess replica, Users users) {
        this.replica = replica;
        this.users = users;
    }

    /// Null without shards.
    @Nullable ShardMap shards() {
        return replica.shards();
    }

    Move move() {
        return replica.view().move();
    }

    /// The user that a request names in its header `Authorization`, or `default`.
    ///
    /// @param isAboutData whether the request has been admitted to use data. A starting node
    ///   accepts only others
    /// @throws Problem if the password is wrong or missing, or if a starting node can't tell yet
    LoggedInUser login(Call call, HttpAdmission admission, boolean isAboutData) {
        var hasLoaded = replica.hasLoaded();
        var credentials = credentials(call);
        if (credentials.isPresent()) {
            admission.awaitUsers();
        }
        var user = login(call, credentials, hasLoaded);
        if (isAboutData && !hasLoaded) {
            throw replica.serving() instanceof ReplicaAccess.Serving.NotYet(var progress)
                    ? new Problem(ProblemType.LOADING, progress)
                    : notLoaded();
        }
        return user;
    }

    private LoggedInUser login(Call call, Optional<Credentials> credentials, boolean hasLoaded) {
        var data = UserData.of(replica.view());
        if (credentials.isEmpty()) {
            if (users.areOpen(data)) {
                return users.identity(Users.DEFAULT);
            }
            throw new Problem(ProblemType.UNKNOWN_USER, "this node asks for a user and a password");
        }
        var name = credentials.get().user();
        if (!hasLoaded && users.find(data, name).isEmpty()) {
            throw notLoaded();
        }
        var isRight = new CompletableFuture<Boolean>();
        users.login(data, name, credentials.get().password(), call.address(), isRight::complete);
        if (!isRight.join()) {
            throw hasLoaded
                    ? new Problem(ProblemType.UNKNOWN_USER, "the user or the password is wrong")
                    : notLoaded();
        }
        return users.identity(name);
    }

    /// Whether the credentials of a request would now be checked with users that may be old.
    boolean isProvisional(Call call) {
        return credentials(call).isPresent() && new LoginBarrier(replica).isBehind();
    }

    /// Checks a provisional login again behind the barrier, unless its request is about the start.
    ///
    /// @throws Problem if it fails, or if a starting node can't tell yet
    void confirm(Call call, Route route) {
        if (ABOUT_START.contains(route.path())
                || (route.path().equals("/v1/admin")
                        && LoginBarrier.allowsProvisionally(
                                call.json().path("words").path(0).stringValueOpt().orElse("")))) {
            return;
        }
        if (!replica.hasLoaded()) {
            throw notLoaded();
        }
        new LoginBarrier(replica).pass().join();
        var _ = login(call, credentials(call), true);
    }

    private static Problem notLoaded() {
        return Problem.of(new Response.Loading(Users.NOT_LOADED));
    }

    record Credentials(Bytes user, Bytes password) {}

    /// The content of the header `Authorization`, not yet checked.
    static Optional<Credentials> credentials(Call call) {
        var header = call.headers().get("Authorization");
        if (header == null) {
            return Optional.empty();
        }
        var words = decode(header);
        var colon = words.indexOf(':');
        if (colon < 0) {
            throw new Problem(
                    ProblemType.UNKNOWN_USER,
                    "the header Authorization must be `Basic` and user:password in base64");
        }
        var name = colon == 0 ? Users.DEFAULT : Bytes.of(words.substring(0, colon));
        return Optional.of(new Credentials(name, Bytes.of(words.substring(colon + 1))));
    }

    /// Waits for the newest writes of strong keys if the request's clock is `now`. All later views
    /// show them, so the request continues without a clock.
    void awaitNewest(Call call) {
        if (call.headers().contains(Call.CLOCK, "now", true)) {
            var response = new CompletableFuture<Response>();
            replica.newest(response::complete);
            if (!(response.join() instanceof Response.Covered)) {
                throw Problem.of(response.join());
            }
            call.headers().remove(Call.CLOCK);
        }
    }

    private static String decode(String credentials) {
        try {
            return credentials.regionMatches(true, 0, BASIC, 0, BASIC.length())
                    ? new String(
                            Base64.getDecoder().decode(credentials.substring(BASIC.length())),
                            StandardCharsets.UTF_8)
                    : "";
        } catch (IllegalArgumentException noBase64) {
            return "";
        }
    }

    /// @throws Problem if the user lacks a right
    void demand(Call call, View view, String command, List<KeyUse> keys) {
        var refusal = refusal(call, UserData.of(view), Access.of(command, keys));
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    /// The same for a command without keys, by the newest rights.
    void demand(Call call, String command) {
        demand(call, replica.view(), command, List.of());
    }

    /// The same for a command whose reply may name any key, in any shard.
    void demand(Call call, String command, List<KeyUse> keys) {
        var denial = denial(call, UserData.of(replica.view()), Access.of(command, keys));
        if (denial.isPresent()) {
            throw denial.get();
        }
    }

    /// Whether the user of a request passes a test, according to a view. Nothing is logged.
    boolean allows(Call call, View view, Predicate<User> test) {
        return user(call, view).filter(test).isPresent();
    }

    /// @throws Problem if the user of the request is disabled or deleted
    User activeUser(Call call) {
        var user = user(call, replica.view());
        return user.filter(User::isOn).orElseThrow(() -> inactive(user));
    }

    private static Problem inactive(Optional<User> user) {
        return new Problem(
                ProblemType.UNKNOWN_USER,
                user.isEmpty() ? "the user was deleted" : "the user is disabled");
    }

    /// The keys whose names the user sees in lists.
    Predicate<Bytes> readableKeys(Call call, View view) {
        return user(call, view).map(User::readableKeys).orElse(_ -> false);
    }

    private static Optional<User> user(Call call, View view) {
        return call.user().flatMap(identity -> identity.in(UserData.of(view)));
    }

    /// The reason why the user lacks a right according to `data`, or why this shard does not serve
    /// the keys.
    Optional<Problem> refusal(Call call, UserData data, Access access) {
        var denial = denial(call, data, access);
        var move = move();
        if (denial.isEmpty() && !move.takesReads() && ON_DATA.contains(access.command())) {
            return Optional.of(ShardRouting.refusal(move, access));
        }
        var shards = shards();
        return denial.isPresent() || shards == null
                ? denial
                : new ShardRouting(shards).refusal(access);
    }

    private Optional<Problem> denial(Call call, UserData data, Access access) {
        var user = call.user().flatMap(identity -> identity.in(data));
        if (user.filter(User::isOn).isEmpty()) {
            return Optional.of(inactive(user));
        }
        return user.orElseThrow()
                .denies(access)
                .map(denied -> {
                    var reason = denied.reason().name().toLowerCase(Locale.ROOT);
                    users.denials()
                            .add(
                                    reason,
                                    "toplevel",
                                    denied.object(),
                                    user.orElseThrow().name().text(),
                                    "addr=" + call.address() + " name=HTTP");
                    return new Problem(
                                    ProblemType.DENIED,
                                    "user %s may not use the %s %s",
                                    user.orElseThrow().name(),
                                    reason,
                                    Bytes.of(denied.object()))
                            .with(reason, denied.object());
                });
    }

    /// Refuses a key outside the scope of an edge.
    void demandInScope(Bytes bucket, Bytes key) {
        var scope = replica.scope();
        var refusal = scope.isAll() ? Optional.<String>empty() : scope.refusalToRead(bucket, key);
        if (refusal.isPresent()) {
            throw Problem.of(new Response.Refused(refusal.get()));
        }
    }

    /// The use of the keys of objects, as rights are defined for it.
    static List<KeyUse> uses(List<? extends Key<?, ?, ?>> objects, boolean reads, boolean writes) {
        return objects.stream().map(each -> new KeyUse(each.key(), reads, writes)).toList();
    }

    /// Also refuses the buckets of the Spring starter.
    static void demandWritable(Bytes bucket) {
        demandOpen(bucket);
        if (StarterData.isIn(bucket)) {
            throw new Problem(ProblemType.DENIED, "%s", StarterData.refusal(bucket));
        }
    }

    /// Refuses the bucket with the users. It has their passwords, and only ACL may read and change
    /// it.
    static void demandOpen(Bytes bucket) {
        if (bucket.equals(Users.BUCKET)) {
            throw new Problem(
                    ProblemType.DENIED, "the bucket %s is reserved for users", Users.BUCKET);
        }
    }
}
