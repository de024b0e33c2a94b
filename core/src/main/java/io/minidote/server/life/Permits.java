package io.minidote.server.life;

import java.util.Arrays;
import java.util.Optional;

/// The [Work] that a replica may do at one moment, and the reasons against the rest. It is a value,
/// so any thread may keep it.
public final class Permits {

    /// Those of a node whose replica has taken no step yet, or is gone.
    public static final Permits NONE = new Permits(Obstacle.ENDED.bit() | Obstacle.LOG_ENDED.bit());

    /// One bit for each obstacle.
    final int obstacles;

    Permits(int obstacles) {
        this.obstacles = obstacles;
    }

    public boolean allow(Work work) {
        return (obstacles & work.obstacles) == 0;
    }

    /// The first reason against some work; empty if it is allowed.
    public Optional<Obstacle> against(Work work) {
        return Arrays.stream(Obstacle.values())
                .filter(it -> has(it) && (work.obstacles & it.bit()) != 0)
                .findFirst();
    }

    public boolean has(Obstacle obstacle) {
        return (obstacles & obstacle.bit()) != 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Permits permits && permits.obstacles == obstacles;
    }

    @Override
    public int hashCode() {
        return obstacles;
    }

    @Override
    public String toString() {
        return "obstacles " + Arrays.stream(Obstacle.values()).filter(this::has).toList();
    }
}
