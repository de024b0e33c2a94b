package io.minidote.server;

import io.minidote.membership.Membership;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import java.util.List;
import java.util.function.Function;

/// The hubs a, b and c, with the edge x at a.
abstract class EdgeScenario extends TransferScenario {

    final Cluster cluster = new Cluster("a", "b", "c");
    final EdgeLinks links = new EdgeLinks(cluster);
    final Machine a = cluster.machine("a");
    final Machine b = cluster.machine("b");
    final Machine c = cluster.machine("c");
    final Machine x = links.add("x", "", "a");

    private int asked;

    final void pass(long millis) {
        links.pass(millis);
    }

    /// The response to a request after some time.
    final Response ask(Machine at, long millis, Function<CallId, Input> request) {
        var name = "at most " + asked++;
        at.step(request.apply(new Cluster.Asked(name)));
        cluster.deliverAll();
        pass(millis);
        return at.answer(name);
    }

    /// Takes the link of an edge away, until all have noticed.
    final void goOffline(Machine edge) {
        links.disconnect(edge.id.name());
        pass(12_000);
    }

    static Membership members(Machine at) {
        return at.view.membership();
    }

    static <T> List<T> actions(Machine machine, Class<T> kind) {
        return machine.wanted.stream().filter(kind::isInstance).map(kind::cast).toList();
    }
}
