package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.doors.heap.OutputBudget;
import io.minidote.doors.users.Access;
import io.minidote.doors.users.Access.KeyUse;
import io.minidote.doors.users.UserData;
import io.minidote.http.Route.Right;
import io.minidote.replica.Response;
import io.minidote.replica.Watched;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The feed of changes.
final class ChangeRoutes {

    /// The header that browsers send when they reconnect.
    private static final String LAST_EVENT = "Last-Event-ID";

    private static final String BUCKET = "bucket";

    private final ReplicaRequests replica;
    private final OutputBudget output;
    private final PrintedChange printed = new PrintedChange();

    ChangeRoutes(ReplicaRequests replica, OutputBudget output) {
        this.replica = replica;
        this.output = output;
    }

    List<Route> routes() {
        return List.of(
                Route.get(
                                "/v1/changes/{bucket}",
                                "followChanges",
                                "text/event-stream",
                                Right.READ,
                                "Reports changes as server-sent events, in causal order. The id of an event"
                                        + " is a clock: `Last-Event-ID` resumes there, at any node.",
                                this::follow)
                        .with("key", "string", "Only this key; may be repeated.")
                        .with("prefix", "string", "Only keys with this prefix.")
                        .with("from", "string", "The clock from which to report changes.")
                        .with("values", "boolean", "Whether events have the objects' values."));
    }

    /// A browser does not reconnect after an error. So if this node still lacks something that the
    /// clock covers, the reply is a feed that ends at once.
    private HttpAnswer follow(Call call) {
        var resumed = Optional.ofNullable(call.headers().get(LAST_EVENT));
        try {
            var from =
                    resumed.or(() -> call.parameter("from"))
                            .map(clock ->
                                    Call.clock(
                                            replica.gate().shards(),
                                            replica.gate().move(),
                                            clock,
                                            "the clock to resume from"));
            Gate.demandOpen(call.variable(BUCKET));
            var view = replica.view(call, Gate.WATCH, uses(call));
            call.bytes("key")
                    .forEach(key -> replica.gate().demandInScope(call.variable(BUCKET), key));
            return follow(call, from.orElseGet(view::clock));
        } catch (Problem problem) {
            if (resumed.isEmpty() || problem.type().status != ProblemType.BEHIND.status) {
                throw problem;
            }
            return (HttpFeed) events -> events.send(ChangeFeed.tryAgain(problem));
        }
    }

    private HttpFeed follow(Call call, VectorClock from) {
        var access = Access.of(Gate.WATCH, uses(call));
        var feed =
                new ChangeFeed(
                        replica.access(),
                        output,
                        printed,
                        () -> replica.gate().refusal(call, data(), access),
                        call.isSet("values"),
                        from);
        var response =
                ReplicaRequests.ask(answer ->
                        replica.access()
                                .watch(watched(call), from, replica.deadline(call), feed, answer));
        if (response instanceof Response.Watching(var number)) {
            return feed.numbered(number);
        }
        throw Problem.of(response);
    }

    private UserData data() {
        return UserData.of(replica.access().view());
    }

    /// The keys in the request. A prefix stands for all keys that begin with it; without either,
    /// the request is for the whole bucket.
    private static List<KeyUse> uses(Call call) {
        var uses = new ArrayList<KeyUse>();
        call.bytes("key").forEach(key -> uses.add(new KeyUse(key, true, false)));
        call.bytes("prefix").forEach(prefix -> uses.add(new KeyUse(prefix, true, false, true)));
        return uses.isEmpty() ? List.of(new KeyUse(Bytes.EMPTY, true, false, true)) : uses;
    }

    private static List<Watched> watched(Call call) {
        var bucket = call.variable(BUCKET);
        var watched = new ArrayList<Watched>();
        call.bytes("key").forEach(key -> watched.add(new Watched.OfKey(bucket, key)));
        call.bytes("prefix").forEach(prefix -> watched.add(new Watched.OfPrefix(bucket, prefix)));
        return watched.isEmpty() ? List.of(new Watched.OfBucket(bucket)) : watched;
    }
}
