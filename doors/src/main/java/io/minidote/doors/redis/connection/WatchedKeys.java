package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Limits;
import io.minidote.replica.ReadMark;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The keys that a client watches, each with the clock at that time.
final class WatchedKeys {

    private record Place(Bytes bucket, Bytes key) {}

    private final Limits limits;
    private final List<ReadMark> looks = new ArrayList<>();
    private final Set<Place> places = new HashSet<>(); // never iterated
    private long bytes;

    WatchedKeys(Limits limits) {
        this.limits = limits;
    }

    int size() {
        return looks.size();
    }

    /// The approximate memory of the keys.
    long weight() {
        return bytes;
    }

    /// Watches the keys of a request. A key that is already watched keeps its earlier clock.
    Answer add(View view, Request request) {
        if (bytes + request.weight() > limits.query()) {
            return Answer.error(
                    "the keys that a connection watches take at most %d bytes (limit.query)"
                            .formatted(limits.query()));
        }
        bytes += request.weight();
        for (var key : request.from(1)) {
            if (places.add(new Place(request.bucket(), key))) {
                var held = !view.types(request.bucket(), key).isEmpty();
                looks.add(new ReadMark(request.bucket(), key, view.clock(), held));
            }
        }
        return Answer.OK;
    }

    /// Removes all keys, and returns their marks.
    List<ReadMark> take() {
        if (looks.isEmpty()) {
            return List.of();
        }
        var taken = List.copyOf(looks);
        looks.clear();
        places.clear();
        bytes = 0;
        return taken;
    }
}
