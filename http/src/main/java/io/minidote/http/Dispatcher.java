package io.minidote.http;

import io.minidote.codec.ClockText;
import io.minidote.http.Route.Right;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes a request to its route, and converts every failure into a problem.
final class Dispatcher {

    private static final Logger LOG = LoggerFactory.getLogger(HttpDoor.class);

    private static final String CONSOLE = "Minidote-Console";
    private static final String METHODS = "GET, POST, PUT, PATCH, DELETE";
    private static final String HEADERS =
            "Authorization, Content-Type, If-None-Match, Last-Event-ID, Prefer, X-Requested-With, "
                    + Call.CLOCK
                    + ", "
                    + Call.REQUEST_ID;
    private static final String SEEN =
            "Location, Idempotent-Replayed, Preference-Applied, " + Call.CLOCK + ", Retry-After";

    /// Requests that browsers and monitoring repeat, and that are not about data.
    private static final Set<String> MONITORING =
            Set.of("/v1/pulse", RightsRoute.PATH, "/v1/status", "/v1/lost", "/metrics");

    private final RouteTable router;
    private final Guard guard;
    private final Gate gate;
    private final HttpStatistics statistics;

    Dispatcher(List<Route> routes, Guard guard, Gate gate, HttpStatistics statistics) {
        router = new RouteTable(routes);
        this.gate = gate;
        this.guard = guard;
        this.statistics = statistics;
    }

    List<Route> routes() {
        return router.routes();
    }

    /// @param origin the other web page that may read the answer; empty if there is none
    record Answered(HttpAnswer answer, Optional<String> origin) {

        /// Allows that page to read a reply, also with the user's password.
        Reply visible(Reply reply) {
            if (origin.isEmpty()) {
                return reply;
            }
            return reply.with(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN.toString(), origin.get())
                    .with(HttpHeaderNames.ACCESS_CONTROL_ALLOW_CREDENTIALS.toString(), "true")
                    .with(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS.toString(), SEEN)
                    .with(HttpHeaderNames.VARY.toString(), "Origin");
        }
    }

    /// Runs on a virtual thread.
    Answered answer(Call call, HttpAdmission admission) {
        var began = System.nanoTime();
        var route = Optional.<Route>empty();
        var origin = Optional.<String>empty();
        HttpAnswer answer;
        try {
            origin = guard.check(call.headers());
            if (origin.isPresent() && call.method().equals("OPTIONS")) {
                answer = permission();
            } else {
                call.demandReadable();
                var found = router.find(call);
                route = Optional.of(found.route());
                answer = answer(found, admission);
            }
        } catch (Problem problem) {
            answer = reply(problem, call);
        } catch (RuntimeException | StackOverflowError failed) {
            LOG.error("{} {} failed", call.method(), call.path(), failed);
            answer = new Problem(ProblemType.FAILED, "see the log of the node").reply();
        }
        statistics.add(
                route.map(Route::id).orElse("none"),
                route.filter(Dispatcher::isAboutData).isPresent(),
                answer instanceof Reply reply ? reply.status() : 200,
                System.nanoTime() - began);
        return new Answered(answer, origin);
    }

    private HttpAnswer answer(RouteTable.Found found, HttpAdmission admission) {
        found.route().demandKnown(found.call());
        var isAboutData = isAboutData(found.route());
        if (found.route().right() == Right.WRITE) {
            found.call().demandRecent();
        }
        if (isAboutData) {
            admission.await();
        }
        var call = found.call();
        if (found.route().right() != Right.NONE) {
            var isProvisional = !isAboutData && gate.isProvisional(call);
            call = call.as(gate.login(call, admission, isAboutData));
            if (isProvisional) {
                gate.confirm(call, found.route());
            }
            gate.awaitNewest(call);
        }
        var handler = found.route().handler();
        var shards = gate.shards();
        var move = gate.move();
        var token = call.headers().get(Call.CLOCK);
        if (shards == null && token != null && move.hasFormer()) {
            var own = Call.clock(null, move, token, "the header " + Call.CLOCK);
            call.headers().set(Call.CLOCK, ClockText.print(own));
        }
        return shards == null
                ? handler.answer(call)
                : new ShardRouting(shards).answer(call, move, handler::answer);
    }

    /// The console has a form for the password. The challenge `Basic` would open the browser's own
    /// dialog, which has no way to log out.
    private static Reply reply(Problem problem, Call call) {
        return problem.type() == ProblemType.UNKNOWN_USER
                        && CONSOLE.equals(call.headers().get("X-Requested-With"))
                ? problem.reply().with("WWW-Authenticate", CONSOLE)
                : problem.reply();
    }

    private static boolean isAboutData(Route route) {
        return (route.right() == Right.READ || route.right() == Right.WRITE)
                && !MONITORING.contains(route.path());
    }

    /// The reply to a browser's preflight request (CORS).
    private static Reply permission() {
        return Reply.text(204, "")
                .with("Access-Control-Allow-Methods", METHODS)
                .with("Access-Control-Allow-Headers", HEADERS)
                .with("Access-Control-Max-Age", "600");
    }
}
