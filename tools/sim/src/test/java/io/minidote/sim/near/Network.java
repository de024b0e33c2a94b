package io.minidote.sim.near;

import static io.minidote.sim.near.World.MS;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The links between all hubs. As over TCP, a connection delivers each lane in order, holds its
/// messages through a short cut, and loses them when it ends. Each side learns of a change at its
/// own time.
final class Network {

    enum Lane {
        URGENT,
        TUNNELS,

        /// Its messages wait at their sender, so they end or freeze with it.
        DATA
    }

    enum Cut {
        NONE,

        /// Packets vanish.
        SILENT,

        /// Connections end at once, and new ones get no answer.
        RESET,

        /// Connections end at once, and a firewall refuses new ones.
        REFUSED
    }

    /// One direction of a connection.
    final class Line {
        private final Link link;
        private final HubProcess from;
        private final HubProcess to;
        private final long[] arrivals = new long[Lane.values().length];
        private final List<Runnable> held = new ArrayList<>();
        private boolean isOpen = true;

        private Line(Link link, HubProcess from, HubProcess to) {
            this.link = link;
            this.from = from;
            this.to = to;
        }

        void send(Lane lane, Consumer<HubProcess> message) {
            var delay = delay(from.hub, to.hub) + (lane == Lane.DATA ? to.hub.lag : 0);
            var at = Math.max(world.micros() + delay, arrivals[lane.ordinal()]);
            arrivals[lane.ordinal()] = at;
            Runnable arrive = () -> arrive(message);
            if (lane == Lane.DATA) {
                from.later(at - world.micros(), arrive);
            } else {
                world.in(at - world.micros(), arrive);
            }
        }

        private void arrive(Consumer<HubProcess> message) {
            if (isOpen) {
                held.add(() -> to.received(from.hub.name, message));
                release();
            }
        }

        private void release() {
            if (link.cut == Cut.NONE) {
                held.forEach(delivery -> to.later(0, delivery));
                held.clear();
            }
        }
    }

    private final class Link {
        final Hub one;
        final Hub other;
        Cut cut = Cut.NONE;

        /// Both directions, or none.
        List<Line> lines = List.of();

        /// The time at which a silence ends the connection, or that of the next attempt.
        long dueAt;

        Link(Hub one, Hub other) {
            this.one = one;
            this.other = other;
        }

        void supervise() {
            world.in(world.chance.between(10 * MS, 50 * MS), this::supervise);
            if (lines.isEmpty()) {
                connect();
                return;
            }
            var hasEnded = cut == Cut.RESET || cut == Cut.REFUSED;
            var isSilent = cut == Cut.SILENT;
            for (var line : lines) {
                hasEnded |= !line.to.isAlive() && line.to.hub.hasPower && cut == Cut.NONE;
                isSilent |= !line.to.isAlive() || line.to.isPaused();
                line.release();
            }
            if (hasEnded || isSilent && world.micros() >= dueAt) {
                disconnect();
            } else if (!isSilent) {
                dueAt = world.micros() + world.chance.between(2_400 * MS, 3_000 * MS);
            }
        }

        private void disconnect() {
            for (var line : lines) {
                line.isOpen = false;
                line.from.later(0, () -> line.from.disconnected(line.to.hub.name));
            }
            lines = List.of();
            dueAt = 0;
        }

        private void connect() {
            var first = running(one);
            var second = running(other);
            if (first == null || second == null || cut != Cut.NONE) {
                attempt(first, other);
                attempt(second, one);
                dueAt = world.micros() + world.chance.between(0, 200 * MS);
            } else if (world.micros() >= dueAt) {
                lines = List.of(new Line(this, first, second), new Line(this, second, first));
                dueAt = world.micros() + 3_000 * MS;
                for (var line : lines) {
                    line.from.opened(line.to.hub.name, line);
                    line.from.later(
                            world.chance.between(0, 5 * MS),
                            () -> line.from.connected(line.to.hub.name));
                }
            }
        }

        private void attempt(@Nullable HubProcess from, Hub to) {
            if (from != null) {
                var isClosed = cut == Cut.NONE && to.process == null && to.hasPower;
                from.attempted(to.name, isClosed || cut == Cut.REFUSED);
            }
        }
    }

    private final World world;
    private final List<Link> links = new ArrayList<>();

    Network(World world) {
        this.world = world;
    }

    private static @Nullable HubProcess running(Hub hub) {
        return hub.process == null || hub.process.isPaused() ? null : hub.process;
    }

    void join(Hub one, Hub other) {
        var link = new Link(one, other);
        links.add(link);
        link.supervise();
    }

    void set(Hub one, Hub other, Cut cut) {
        for (var link : links) {
            if (link.one == one && link.other == other || link.one == other && link.other == one) {
                link.cut = cut;
            }
        }
    }

    void healAll() {
        links.forEach(link -> link.cut = Cut.NONE);
    }

    private long delay(Hub from, Hub to) {
        var chance = world.chance;
        var usual = world.isLoaded ? chance.between(6 * MS, 20 * MS) : chance.between(50, 400);
        return Math.abs(from.place - to.place)
                + usual
                + (chance.percent(2) ? chance.between(MS, 40 * MS) : 0);
    }
}
