package io.minidote.sim.cost;

/// The load of a [Measurement].
///
/// @param replicas number of replicas
/// @param writers number of replicas that accept updates; the others only receive them
/// @param perDelay number of updates in the whole cluster while a message travels: that many are
///   concurrent with each other
/// @param updates number of all updates
/// @param sites number of sites; 0 if the replicas name none
public record Load(int replicas, int writers, double perDelay, int updates, int sites) {

    public static final int MAX_REPLICAS = 200;

    public Load(int replicas, int writers, double perDelay, int updates) {
        this(replicas, writers, perDelay, updates, 0);
    }

    public Load {
        if (sites < 0) {
            throw new IllegalArgumentException("there are 0 or more sites, not " + sites);
        }
        if (replicas < 1 || replicas > MAX_REPLICAS) {
            throw new IllegalArgumentException(
                    "a measurement has from 1 to %d replicas, not %d"
                            .formatted(MAX_REPLICAS, replicas));
        }
        if (writers < 1 || writers > replicas) {
            throw new IllegalArgumentException(
                    "of %d replicas from 1 to %d write, not %d"
                            .formatted(replicas, replicas, writers));
        }
        if (!(perDelay > 0) || perDelay > 1_000) {
            throw new IllegalArgumentException(
                    "there are up to 1000 updates per network delay, not " + perDelay);
        }
        if (updates < 1) {
            throw new IllegalArgumentException("there is at least one update, not " + updates);
        }
    }
}
