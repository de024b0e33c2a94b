package io.minidote.near.host;

import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.near.CopyWaits;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The [CopyWaits] for the threads that share them: the writer, those of the link, and that of the
/// election.
final class SharedCopies {

    private final CopyWaits waits = new CopyWaits();
    private volatile boolean isActive;
    private volatile Optional<String> fastest = Optional.empty();

    Optional<String> fastest() {
        return fastest;
    }

    boolean isActive() {
        return isActive;
    }

    synchronized boolean isEmpty() {
        return waits.isEmpty();
    }

    synchronized long uncopied() {
        return waits.uncopied();
    }

    synchronized void add(Dot write, Consumer<Boolean> isConfirmed) {
        waits.add(write, System.nanoTime(), isConfirmed);
    }

    synchronized void copied(String follower, VectorClock events) {
        waits.copied(follower, events);
        fastest = waits.fastest();
    }

    synchronized void step(Map<String, VectorClock> followers, boolean serves, long now) {
        waits.step(followers, serves, now);
        isActive = waits.isActive();
        fastest = waits.fastest();
    }

    synchronized void resign(long now) {
        waits.resign(now);
        isActive = true;
    }
}
