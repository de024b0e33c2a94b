package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Limits;
import io.minidote.state.Location;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The keys that a client watches, each with the clock at that time.
final class WatchedKeys {

    private final Limits limits;
    private final List<WatchCall> calls = new ArrayList<>();
    private final Set<Location> places = new HashSet<>(); // never iterated
    private long bytes;

    WatchedKeys(Limits limits) {
        this.limits = limits;
    }

    int size() {
        return places.size();
    }

    /// The approximate memory of the keys.
    long weight() {
        return bytes;
    }

    /// Watches the keys of a request, once the returned call has run. A key that is already watched
    /// keeps its earlier clock.
    ///
    /// @return empty if the keys would exceed `limit.query`
    Optional<WatchCall> add(Request request, CommandRunner.Each runners) {
        if (bytes + request.weight() > limits.query()) {
            return Optional.empty();
        }
        bytes += request.weight();
        var keys = new ArrayList<Bytes>();
        for (var key : request.from(1)) {
            if (places.add(new Location(request.bucket(), key))) {
                keys.add(key);
            }
        }
        var returns = DoorContext.of(request).replica().view().returns();
        calls.add(new WatchCall(runners, request.bucket(), keys, returns));
        return Optional.of(calls.getLast());
    }

    /// Adds a call that never runs, and so counts as touched.
    void addChanged(CommandRunner.Each runners) {
        calls.add(new WatchCall(runners, Bytes.EMPTY, List.of(), 0));
    }

    /// Removes all keys, and returns their calls.
    List<WatchCall> take() {
        if (calls.isEmpty()) {
            return List.of();
        }
        var taken = List.copyOf(calls);
        calls.clear();
        places.clear();
        bytes = 0;
        return taken;
    }
}
