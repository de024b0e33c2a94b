package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.crdt.Key;
import io.minidote.http.Route.Right;
import io.minidote.replica.Response;
import io.minidote.state.TakenBack;
import io.minidote.state.View;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Interactive transactions. All reads use one view, and the updates are sent with the commit.
final class TransactionRoutes {

    private static final String ONE = "/v1/transactions/{transaction}";
    private static final String TRANSACTION = "transaction";
    private static final int ID_BYTES = 16;

    /// @param number the replica's number of the transaction
    private record Open(long number, View view, Instant until) {}

    private final ReplicaRequests replica;
    private final SecureRandom random = new SecureRandom();

    /// Transactions by their ids, which cannot be guessed.
    private final Map<String, Open> open = new ConcurrentHashMap<>();

    TransactionRoutes(ReplicaRequests replica) {
        this.replica = replica;
    }

    List<Route> routes() {
        return List.of(
                Route.post(
                        "/v1/transactions",
                        "beginTransaction",
                        "Nothing",
                        "Transaction",
                        Right.READ,
                        "Begins a transaction that reads first and updates later. Its reads see the data as it was at its start.",
                        this::begin),
                ElementChoice.offeredBy(
                        Route.post(
                                ONE + "/read",
                                "readInTransaction",
                                "Reading",
                                "Objects",
                                Right.READ,
                                "Returns the values of objects at the moment of the transaction.",
                                this::read)),
                Route.post(
                        ONE + "/commit",
                        "commitTransaction",
                        "Committing",
                        "Objects",
                        Right.WRITE,
                        "Applies updates in the transaction and ends it; only if the objects in"
                                + " `unchanged` are as they were.",
                        this::commit),
                Route.delete(
                        ONE,
                        "abortTransaction",
                        "Nothing",
                        Right.READ,
                        "Ends a transaction without updates.",
                        this::abort));
    }

    private Reply begin(Call call) {
        open.values().removeIf(each -> each.until().isBefore(Instant.now()));
        var _ = replica.view(call, "minidote.begin", List.of());
        var response =
                ReplicaRequests.ask(answer ->
                        replica.access().open(call.clock(), replica.deadline(call), answer));
        if (!(response instanceof Response.Opened opened)) {
            throw Problem.of(response);
        }
        var bytes = new byte[ID_BYTES];
        random.nextBytes(bytes);
        var id = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        var until = Instant.now().plus(opened.atMost());
        open.put(
                id, new Open(opened.transaction(), opened.view().at(replica.access()::now), until));
        var body = Json.object();
        body.put(TRANSACTION, id);
        body.put("open_until", until.toString());
        return new Reply(201, Reply.JSON, Json.write(body))
                .with("Location", "/v1/transactions/" + id)
                .at(opened.view());
    }

    private static Problem notOpen(Bytes id) {
        return new Problem(
                ProblemType.NOT_FOUND,
                "there is no open transaction %s: it has ended, or was open for longer than"
                        + " transaction.timeout, or was ended by limit.old-versions",
                Excerpt.of(id.text()));
    }

    private Reply read(Call call) {
        var id = call.variable(TRANSACTION);
        var transaction = open.get(id.text());
        if (transaction == null) {
            throw notOpen(id);
        }
        var json = call.json();
        Json.demandOnly(json, "the body", "objects");
        var objects = ObjectRoutes.keys(json, "objects");
        var _ = replica.viewOf(objects, call, ""); // checks the present rights
        try {
            return ObjectRoutes.objects(transaction.view(), objects, ElementChoice.of(call));
        } catch (TakenBack _) {
            open.remove(id.text());
            throw notOpen(id);
        }
    }

    /// An invalid request leaves the transaction open. A repeated commit finds it ended; with a
    /// request id, it gets the same reply again.
    private Reply commit(Call call) {
        var json = call.json();
        Json.demandOnly(json, "the body", "updates", "unchanged");
        var update = ObjectUpdate.parse(call, replica, json);
        var intent = update.intent();
        var unchanged =
                json.has("unchanged")
                        ? ObjectRoutes.keys(json, "unchanged")
                        : List.<Key<?, ?, ?>>of();
        if (!unchanged.isEmpty()) {
            var _ =
                    replica.viewOf(
                            unchanged, call, ""); // the reply tells whether they have changed
        }
        var id = call.variable(TRANSACTION);
        var transaction = open.remove(id.text());
        if (transaction == null && call.requestId().isEmpty()) {
            throw notOpen(id);
        }
        var number = transaction == null ? -1 : transaction.number();

        var response =
                ReplicaRequests.ask(
                        answer -> replica.access().commit(number, unchanged, intent, answer));
        return update.reply(response);
    }

    private Reply abort(Call call) {
        var id = call.variable(TRANSACTION);
        var transaction = open.remove(id.text());
        if (transaction == null) {
            throw notOpen(id);
        }
        var response =
                ReplicaRequests.ask(answer -> replica.access().abort(transaction.number(), answer));
        if (response instanceof Response.Aborted) {
            return Reply.json(Json.object());
        }
        throw Problem.of(response);
    }
}
