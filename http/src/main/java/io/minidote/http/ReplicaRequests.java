package io.minidote.http;

import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.doors.users.Access.KeyUse;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.replica.ClientCallback;
import io.minidote.replica.Intent;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import io.minidote.replica.ValueLimit;
import io.minidote.state.Move;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import io.minidote.state.View;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Sends the requests of one client to the replica, and waits for the response.
final class ReplicaRequests {

    /// The parameter for an earlier moment.
    static final String AT = "at";

    private static final Pattern TIME = Pattern.compile("[0-9]{4}-[0-9]{2}-[0-9]{2}T.*");

    private final HttpBackend backend;
    private final ReplicaAccess replica;
    private final Gate gate;
    private final Duration patience;

    /// @param patience the default time for which a request waits until the replica has everything
    ///   that the client's clock covers
    ReplicaRequests(HttpBackend backend, Gate gate, Duration patience) {
        this.backend = backend;
        replica = backend.replica();
        this.gate = gate;
        this.patience = patience;
    }

    ReplicaAccess access() {
        return replica;
    }

    static Response ask(Consumer<Consumer<Response>> question) {
        var response = new CompletableFuture<Response>();
        question.accept(new ClientCallback(response, response::complete)); // it may wait alone
        return response.join();
    }

    Instant deadline(Call call) {
        return Instant.now().plus(call.patience(patience));
    }

    Gate gate() {
        return gate;
    }

    /// The newest view, once it has everything that the client has seen.
    ///
    /// @param command the command to which the user must have the right
    /// @param keys the keys that the user must have the right to read
    View view(Call call, String command, List<KeyUse> keys) {
        var view = newest(call);
        gate.demand(call, view, command, keys);
        return view;
    }

    private View newest(Call call) {
        if (replica.serving() instanceof ReplicaAccess.Serving.NotYet(var progress)) {
            throw new Problem(ProblemType.LOADING, progress);
        }
        var clock = call.clock();
        var newest = replica.view().at(replica::now);
        return newest.clock().covers(clock)
                ? newest
                : covered(ask(answer -> replica.await(clock, deadline(call), answer)));
    }

    /// The view in which a request reads objects: the newest, or that of an earlier moment. The
    /// rights are always the present ones.
    ///
    /// @param moment a time or a clock; empty for the newest view
    View viewOf(List<Key<?, ?, ?>> objects, Call call, String moment) {
        objects.forEach(key -> replica.eviction().used(key.bucket(), key.key()));
        objects.forEach(object -> Gate.demandOpen(object.bucket()));
        var newest = view(call, Gate.READ, Gate.uses(objects, true, false));
        objects.forEach(object -> gate.demandInScope(object.bucket(), object.key()));
        if (moment.isEmpty()) {
            return newest;
        }
        gate.demand(call, newest, Gate.READ_PAST, List.of());
        var then = then(moment);
        var keys = Scope.of(objects.stream().map(Key::key).toList());
        return covered(ask(answer -> replica.earlier(then, keys, deadline(call), answer)));
    }

    private PointInTime then(String moment) {
        if (!TIME.matcher(moment).matches()) {
            return new PointInTime.Had(
                    Call.clock(
                            gate.shards(),
                            Move.NONE,
                            moment,
                            "the parameter %s, which is no time such as 2026-01-31T08:30:00Z,"
                                    .formatted(AT)));
        }
        try {
            return new PointInTime.At(Instant.parse(moment));
        } catch (DateTimeException wrong) {
            throw new Problem(
                    ProblemType.MALFORMED,
                    "the parameter %s is no time such as 2026-01-31T08:30:00Z: %s",
                    AT,
                    String.valueOf(wrong.getMessage()));
        }
    }

    private static View covered(Response response) {
        if (response instanceof Response.Covered(var view)) {
            return view;
        }
        throw Problem.of(response);
    }

    ValueLimit valueLimit() {
        var configuration =
                backend.node().map(Node::configuration).orElseGet(Configuration::defaults);
        return new ValueLimit(configuration.get(Setting.LIMIT_VALUE));
    }

    Response update(Call call, Intent intent) {
        return ask(answer -> {
            replica.update(call.clock(), deadline(call), intent, answer);
            replica.flush();
        });
    }

    /// The client's clock after the reply to an update.
    VectorClock seen(Call call, Response.Updated updated) {
        return replica.view().membership().abridged(updated.clock().join(call.clock()));
    }
}
