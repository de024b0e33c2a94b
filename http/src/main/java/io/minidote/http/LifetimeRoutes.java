package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.base.Fingerprint;
import io.minidote.doors.redis.data.Deleting;
import io.minidote.doors.redis.data.Lifetimes;
import io.minidote.doors.redis.data.Lifetimes.Life;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.Access;
import io.minidote.doors.users.Access.KeyUse;
import io.minidote.doors.users.LoggedInUser;
import io.minidote.doors.users.UserData;
import io.minidote.http.Route.Right;
import io.minidote.node.Setting;
import io.minidote.replica.Intent;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.Response;
import io.minidote.replica.Writing;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/// Requests that delete a key or change its time to live, as DEL, EXPIRE and PERSIST do.
final class LifetimeRoutes {

    private static final String KEY = "/v1/keys/{bucket}/{key}";
    private static final String SECONDS = "seconds";

    /// About 3,000 years, so that the year of an expiry has four digits.
    private static final long LONGEST_SECONDS = 100_000_000_000L;

    private static final Answer NO_KEY = Answer.error("the key does not exist");

    private final HttpBackend backend;
    private final ReplicaRequests replica;

    LifetimeRoutes(HttpBackend backend, ReplicaRequests replica) {
        this.backend = backend;
        this.replica = replica;
    }

    /// An update of a whole key. Returns a failure if it is refused.
    private interface KeyUpdate {
        Answer on(Writing writing, Bytes bucket, Bytes key);
    }

    List<Route> routes() {
        return List.of(
                Route.delete(
                        KEY,
                        "deleteKey",
                        "Nothing",
                        Right.WRITE,
                        "Deletes the objects of all types at a key, as DEL does.",
                        this::delete),
                Route.post(
                        KEY + "/expiry",
                        "expireKey",
                        "TimeToLive",
                        "Nothing",
                        Right.WRITE,
                        "Sets the time to live of a key: `{\"seconds\": 60}`.",
                        this::expire),
                Route.delete(
                        KEY + "/expiry",
                        "persistKey",
                        "Nothing",
                        Right.WRITE,
                        "Removes the time to live of a key.",
                        call ->
                                update(
                                        call,
                                        "persist",
                                        "",
                                        (writing, bucket, key) ->
                                                give(writing, bucket, key, Life.ENDLESS))));
    }

    private Reply delete(Call call) {
        var node = backend.node().orElseThrow(() -> new Problem(ProblemType.LOADING, "starting"));
        var deleting = new Deleting(node.configuration().get(Setting.REDIS_DELETE_WINS));
        return update(call, "del", "", deleting::delete);
    }

    private Reply expire(Call call) {
        var json = call.json();
        Json.demandOnly(json, "the body", SECONDS);
        var seconds = json.path(SECONDS).longValue(0);
        if (seconds < 1 || seconds > LONGEST_SECONDS) {
            throw Problem.malformed(
                    "the body is %s, but must have a whole number of seconds from 1 to %d",
                    Excerpt.of(json.toString()), LONGEST_SECONDS);
        }
        return update(
                call,
                "expire",
                Long.toString(seconds),
                (writing, bucket, key) ->
                        give(
                                writing,
                                bucket,
                                key,
                                new Life.Until(writing.time().millis() + 1_000 * seconds)));
    }

    private static Answer give(Writing writing, Bytes bucket, Bytes key, Life life) {
        var types = writing.types(bucket, key);
        for (var type : types) {
            if (type.reset().isEmpty() && life instanceof Life.Until) {
                return Answer.error("a " + type.name() + " does not expire");
            }
        }
        return types.isEmpty() ? NO_KEY : Lifetimes.give(writing, bucket, key, life);
    }

    /// @param command the command to which the user must have the right
    /// @param argument tells requests with the same command and key apart
    private Reply update(Call call, String command, String argument, KeyUpdate update) {
        var bucket = call.variable(ObjectName.BUCKET);
        var key = call.variable(ObjectName.KEY);
        Gate.demandOpen(bucket);
        var access = Access.of(command, List.of(new KeyUse(key, false, true)));
        var denied = new AtomicReference<>(Optional.<Problem>empty());
        var hasRun = new AtomicBoolean();
        Intent intent =
                writing -> {
                    hasRun.set(true);
                    denied.set(replica.gate().refusal(call, UserData.of(writing), access));
                    if (denied.get().isPresent()) {
                        return new Intent.Outcome.Refused(
                                "the user lacks the right to this update");
                    }
                    if (writing.conditions().strong().covers(bucket, key)) {
                        writing.conditions()
                                .requireStrong(); // this replica may not know the key yet
                    }
                    return update.on(writing, bucket, key) instanceof Answer.Failure(var why)
                            ? new Intent.Outcome.Refused(why.replaceFirst("^ERR ", ""))
                            : new Intent.Outcome.Done(Bytes.EMPTY);
                };
        var user = call.user().map(LoggedInUser::name).orElse(NamedRequest.DEFAULT_USER);
        var content =
                new Fingerprint().add("http " + command + " " + argument).add(bucket).add(key);
        var once =
                call.requestId()
                        .map(id ->
                                intent.once(
                                        NamedRequest.of(id, user, content, false),
                                        _ -> Bytes.EMPTY));
        var response = replica.update(call, once.orElse(intent));
        if (response instanceof Response.Updated updated) {
            var reply = Reply.json(Json.object()).at(replica.seen(call, updated));
            return hasRun.get() ? reply : reply.with(ObjectUpdate.REPEATED, "true");
        }
        throw denied.get().orElseGet(() -> Problem.of(response));
    }
}
