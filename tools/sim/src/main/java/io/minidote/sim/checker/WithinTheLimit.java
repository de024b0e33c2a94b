package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.limit.Allowance;
import io.minidote.limit.Limit;
import io.minidote.replica.Response;
import io.minidote.state.Location;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// All replicas together allow at most the limit in each window.
///
/// Looked at: the answers to clients. Two kinds don't count: those whose updates were lost with a
/// disk or a forgotten replica, and those in a window that is repeated after its removal. That
/// needs a remover whose time is a whole window beyond its end.
public final class WithinTheLimit extends Checker {

    /// @param name of the client's session
    public record Client(String name, Limit limit, long cost) {}

    private static final Location NAME = new Location(Bytes.of("api"), Bytes.of("calls"));
    private static final Limit SHORT = new Limit(NAME, 7, 500);

    /// Members change within one of its windows.
    private static final Limit LONG = new Limit(NAME, 50, 4_000);

    public static final List<Client> CLIENTS =
            List.of(
                    new Client("limit 1", SHORT, 1),
                    new Client("limit 2", SHORT, 2),
                    new Client("limit 3", LONG, 1),
                    new Client("limit 4", LONG, 3));

    private record Allowed(Limit.Window window, long cost, Dot update) {}

    private final List<Allowed> allowed = new ArrayList<>();

    /// The timestamp of the first removal of each window.
    private final Map<Location, Instant> removed = new HashMap<>(); // never iterated

    WithinTheLimit() {
        super("within the limit");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Appended(_, var tagged) -> {
                for (var effect : tagged.payload().effects()) {
                    if (effect.key().bucket().equals(Limit.BUCKET) && effect.removes()) {
                        removed.putIfAbsent(Location.of(effect.key()), tagged.time().instant());
                    }
                }
            }
            case Event.Answered(
                            var at,
                            var request,
                            Response.Updated(var clock, Allowance answer),
                            _)
                    when answer.allowed() -> {
                var client = client(request.session());
                var window = new Limit.Window(client.limit, answer.window().toEpochMilli());
                require(clock.get(at) > 0, "%s has allowed a request without an update", at);
                if (!excused(isRepeated(window))) {
                    allowed.add(new Allowed(window, client.cost, new Dot(at, clock.get(at))));
                }
            }
            case Event.Ended(var outcomes) ->
                    outcomes.forEach(outcome -> count(outcome.view().clock()));
            default -> {}
        }
    }

    static Client client(String session) {
        return CLIENTS.stream().filter(it -> it.name.equals(session)).findFirst().orElseThrow();
    }

    private boolean isRepeated(Limit.Window window) {
        var removal = removed.get(window.location());
        return removal != null
                && removal.toEpochMilli() >= window.start() + 2 * window.limit().millis();
    }

    private void count(VectorClock kept) {
        var sums = new HashMap<Limit.Window, Long>(); // never iterated
        for (var each : allowed) {
            if (kept.contains(each.update)) {
                var sum = sums.merge(each.window, each.cost, Long::sum);
                check(
                        sum <= each.window.limit().most(),
                        "with %s, %d are allowed in %s",
                        each.update,
                        sum,
                        each.window);
            }
        }
    }
}
