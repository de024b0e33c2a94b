package io.minidote.sim.near;

import static io.minidote.sim.near.World.MS;

import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The clients of one group, and the checks of their replies. They send `INCR` and `GET` for one
/// counter, so the state of a hub is its vector clock.
final class Clients {

    final class Request {
        final Hub home;
        final boolean writes = world.chance.percent(60);
        private final long began = world.micros();
        private final VectorClock acknowledgedBefore = acknowledged;
        private final VectorClock readBefore = read;
        private Terms promised = terms;

        /// Whether a fault has struck its own hub.
        private boolean isExcused;

        private boolean hasRun;

        Request(Hub home) {
            this.home = home;
        }

        void ran() {
            world.check(!hasRun, Rule.NOTHING_TWICE, this);
            hasRun = true;
        }

        void answer(VectorClock shown) {
            if (!end()) {
                return;
            }
            if (promised.isOneRedis()) {
                judged++;
                world.check(!writes || replies.add(shown.total()), Rule.UNIQUE_REPLIES, this);
                world.check(shown.covers(acknowledgedBefore), Rule.FRESH_READS, this);
                world.check(
                        !promised.keepsReads() || shown.covers(readBefore), Rule.FRESH_READS, this);
            }
            if (writes) {
                acknowledged = acknowledged.join(shown);
            } else if (promised.keepsReads()) {
                read = read.join(shown);
            }
        }

        /// Its connection has closed, so its result is unknown.
        void fail() {
            if (end()) {
                world.check(isExcused || !promised.isSilent(), Rule.STOP_IS_SILENT, this);
            }
        }

        private boolean end() {
            var wasOpen = open.remove(this);
            if (wasOpen) {
                checkWait();
            }
            return wasOpen;
        }

        private void checkWait() {
            var waited = world.micros() - Math.max(began, world.faultAt());
            var allowed = promised.longestWait() + (world.isLoaded ? LOAD_MILLIS : 0);
            world.check(isExcused || waited <= allowed * MS, Rule.BOUNDED_WAITS, this);
        }

        @Override
        public String toString() {
            return "%s at %s, sent at %d ms".formatted(writes ? "INCR" : "GET", home, began / MS);
        }
    }

    /// The time that load may add to a wait.
    private static final long LOAD_MILLIS = 400;

    private final World world;
    private final List<Hub> hubs;
    private final List<Request> open = new ArrayList<>();
    private final Set<Long> replies = new HashSet<>(); // never iterated
    private Terms terms = Terms.BROKEN;
    private VectorClock acknowledged = VectorClock.EMPTY;
    private VectorClock read = VectorClock.EMPTY;
    private long busyUntil;
    private int judged;

    Clients(World world, List<Hub> hubs) {
        this.world = world;
        this.hubs = hubs;
    }

    void begin() {
        hubs.forEach(this::askRegularly);
    }

    private void askRegularly(Hub hub) {
        var pause =
                world.micros() < busyUntil
                        ? world.chance.between(MS, 12 * MS)
                        : world.chance.between(20 * MS, 400 * MS);
        world.in(pause, () -> askRegularly(hub));
        open.forEach(Request::checkWait);
        if (open.stream().filter(it -> it.home == hub && !it.isExcused).count() < 6) {
            ask(hub);
        }
    }

    private void ask(Hub hub) {
        var process = hub.process;
        if (process != null && process.takesClients()) {
            var request = new Request(hub);
            request.isExcused = process.isPaused();
            open.add(request);
            process.later(0, () -> process.door.take(request));
        }
    }

    /// Makes the clients busy for 100 ms, so that the next fault meets requests.
    void rush() {
        busyUntil = world.micros() + 100 * MS;
        for (var i = 0; i < 40; i++) {
            world.in(world.chance.between(0, 80 * MS), () -> ask(world.chance.pick(hubs)));
        }
    }

    /// An open request gets the weakest terms of its life.
    void expect(Terms next) {
        terms = next;
        open.forEach(request -> request.promised = request.promised.weakest(next));
        read = next.keepsReads() ? read : VectorClock.EMPTY;
        if (!next.isOneRedis()) {
            replies.clear();
        }
    }

    void excuse(Hub hub) {
        open.forEach(request -> request.isExcused |= request.home == hub);
    }

    /// The process of a hub has closed its port.
    void disconnect(Hub hub) {
        open.removeIf(request -> request.home == hub);
    }

    VectorClock acknowledged() {
        return acknowledged;
    }

    /// The number of replies for which P17 was checked.
    int judged() {
        return judged;
    }
}
