package io.minidote.http;

import io.minidote.doors.heap.OutputBudget;
import java.util.ArrayList;
import java.util.List;

/// The list of all routes.
final class Routes {

    private Routes() {}

    static List<Route> all(
            HttpBackend backend,
            Gate gate,
            HttpDoorOptions options,
            OutputBudget output,
            HttpStatistics http,
            Pulse pulse) {
        var replica = new ReplicaRequests(backend, gate, options.sessionTimeout());
        var routes = new ArrayList<Route>();
        routes.addAll(new ObjectRoutes(replica).routes());
        routes.addAll(new DocumentRoutes(replica).routes());
        routes.addAll(new SearchRoutes(backend, replica).routes());
        routes.addAll(new TransactionRoutes(replica).routes());
        routes.addAll(new ChangeRoutes(replica, output).routes());
        routes.addAll(new KeyRoutes(replica).routes());
        routes.addAll(new LifetimeRoutes(backend, replica).routes());
        var consoles = Origins.canonical(options.consoles());
        routes.addAll(new NodeRoutes(backend, gate, pulse, consoles).routes());
        routes.add(new RightsRoute(backend.replica(), gate).route());
        routes.addAll(new ClientRoutes(backend, gate).routes());
        routes.addAll(new CommandRoutes(backend).routes());
        routes.add(new Metrics(backend, gate, http, options.version()).route());
        var pages = new Pages(consoles).routes();
        routes.add(OpenApi.route(List.copyOf(routes), options.version()));
        routes.addAll(pages);
        return routes;
    }
}
