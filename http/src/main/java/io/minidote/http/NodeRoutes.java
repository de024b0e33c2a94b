package io.minidote.http;

import io.minidote.base.Excerpt;
import io.minidote.doors.users.AdminAccess;
import io.minidote.doors.users.User;
import io.minidote.http.Route.Right;
import io.minidote.node.Administration;
import io.minidote.node.Node;
import io.minidote.node.OwnShard;
import io.minidote.node.Setting;
import io.minidote.node.report.Unready;
import io.minidote.replica.ReplicaAccess.Serving;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Requests for the state of the node, and for its administration.
final class NodeRoutes {

    private final HttpBackend backend;
    private final Gate gate;
    private final Pulse pulse;
    private final List<String> nodes;

    /// @param nodes the addresses of the consoles of other nodes
    NodeRoutes(HttpBackend backend, Gate gate, Pulse pulse, List<String> nodes) {
        this.backend = backend;
        this.gate = gate;
        this.pulse = pulse;
        this.nodes = nodes;
    }

    List<Route> routes() {
        return List.of(
                Route.get(
                        "/livez",
                        "isAlive",
                        "text/plain",
                        Right.NONE,
                        "Answers 200 unless the node has failed and must be started again.",
                        _ -> alive()),
                Route.get(
                        "/readyz",
                        "isReady",
                        "text/plain",
                        Right.NONE,
                        "Answers 200 while the node is ready for clients, else 503 with the reasons.",
                        _ -> ready()),
                Route.get(
                        "/v1/status",
                        "showStatus",
                        "Status",
                        Right.READ,
                        "Shows the node, its members, links, log, memory and problems, as"
                                + " `minidote status --json` does.",
                        call -> tell(call, Gate.INFO, List.of("status", "--json"))),
                Route.get(
                        "/v1/lost",
                        "listLostWrites",
                        "LostWrites",
                        Right.READ,
                        "Lists writes of this node that lost against concurrent ones.",
                        call -> tell(call, Gate.ADMINISTER, List.of("lost", "--json"))),
                Route.get(
                        "/v1/pulse",
                        "showPulse",
                        "Pulse",
                        Right.READ,
                        "Shows rates and latencies of the last minutes.",
                        this::pulse),
                Route.post(
                        "/v1/admin",
                        "administer",
                        "Administration",
                        "Told",
                        Right.ADMINISTER,
                        "Runs an administrative command, as MINIDOTE.ADMIN does: save, leave,"
                                + " forget, and for tests cut and heal.",
                        this::administer));
    }

    /// Includes the features that the console may offer.
    private Reply pulse(Call call) {
        gate.demand(call, Gate.INFO);
        var body = pulse.json();
        nodes.forEach(body.putArray("consoles")::add);
        body.put(
                "test_faults",
                backend.node()
                        .filter(node -> node.configuration().get(Setting.TEST_FAULTS))
                        .isPresent());
        return Reply.json(body);
    }

    private Reply alive() {
        return backend.node()
                .flatMap(Node::failure)
                .map(why -> Reply.text(500, "the node has stopped: " + why.getMessage() + "\n"))
                .orElseGet(() -> Reply.text(200, "alive\n"));
    }

    /// A new shard passes, because the other shards may reach it through a load balancer.
    private Reply ready() {
        var reasons = unready(backend);
        if (reasons.size() == 1
                && backend.node()
                        .flatMap(Node::shard)
                        .filter(OwnShard::onlyAwaitsOthers)
                        .isPresent()) {
            return Reply.text(200, "ready for the other shards\n");
        }
        return ready(reasons);
    }

    static List<Unready> unready(HttpBackend backend) {
        var serving = backend.replica().serving();
        return backend.node()
                .map(node -> node.readiness().reasons())
                .orElseGet(() -> Unready.of(serving));
    }

    static Reply ready(List<Unready> reasons) {
        return Unready.text(reasons)
                .map(why -> Reply.text(503, why + "\n"))
                .orElseGet(() -> Reply.text(200, "ready\n"));
    }

    private Reply administer(Call call) {
        gate.demand(call, Gate.ADMINISTER);
        var words = call.json().path("words");
        if (!words.isArray() || !words.valueStream().allMatch(word -> word.isString())) {
            throw Problem.malformed(
                    "the body is %s, but must be such as {\"words\": [\"heal\", \"all\"]}",
                    Excerpt.of(call.json().toString()));
        }
        var body = Json.object();
        body.put(
                "said",
                run(
                        call,
                        Gate.ADMINISTER,
                        words.valueStream().map(word -> word.stringValue()).toList()));
        return Reply.json(body);
    }

    /// @param command the command to which the user must have the right
    private Reply tell(Call call, String command, List<String> words) {
        var text = run(call, command, words);
        return new Reply(200, Reply.JSON, text.getBytes(StandardCharsets.UTF_8));
    }

    private String run(Call call, String command, List<String> words) {
        gate.demand(call, command, AdminAccess.keys(words.isEmpty() ? "" : words.getFirst()));
        var showsKeys = gate.allows(call, backend.replica().view(), User::mayReadAllKeys);
        return tell(showsKeys ? words : AdminAccess.withoutKeys(words));
    }

    private String tell(List<String> words) {
        var node = backend.node();
        if (node.isEmpty()) {
            throw new Problem(
                    ProblemType.LOADING,
                    backend.replica().serving() instanceof Serving.NotYet(var progress)
                            ? progress
                            : "starting");
        }
        var answer = new CompletableFuture<Administration.Answer>();
        node.get().administration().run(words, answer::complete);
        return switch (answer.join()) {
            case Administration.Answer.Told(var text) -> text;
            case Administration.Answer.Refused(var why) ->
                    throw new Problem(ProblemType.REFUSED, why);
        };
    }
}
