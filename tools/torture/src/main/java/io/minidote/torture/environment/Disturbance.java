package io.minidote.torture.environment;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The faults of links between nodes. One link may have all of them.
///
/// @param cut packets are dropped without a notice to the sender
/// @param refused packets are rejected: the sender's connection is reset
/// @param lossy some packets are lost
/// @param narrow nodes whose links are slow
public record Disturbance(
        SortedSet<Link> cut,
        SortedSet<Link> refused,
        SortedSet<Link> lossy,
        SortedSet<String> narrow) {

    public static final Disturbance NONE =
            new Disturbance(new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>());

    public Disturbance {
        cut = Collections.unmodifiableSortedSet(new TreeSet<>(cut));
        refused = Collections.unmodifiableSortedSet(new TreeSet<>(refused));
        lossy = Collections.unmodifiableSortedSet(new TreeSet<>(lossy));
        narrow = Collections.unmodifiableSortedSet(new TreeSet<>(narrow));
    }

    public static Disturbance cut(Collection<Link> links) {
        return new Disturbance(new TreeSet<>(links), NONE.refused, NONE.lossy, NONE.narrow);
    }

    public static Disturbance refused(Collection<Link> links) {
        return new Disturbance(NONE.cut, new TreeSet<>(links), NONE.lossy, NONE.narrow);
    }

    public static Disturbance lossy(Collection<Link> links) {
        return new Disturbance(NONE.cut, NONE.refused, new TreeSet<>(links), NONE.narrow);
    }

    public static Disturbance narrow(Collection<String> nodes) {
        return new Disturbance(NONE.cut, NONE.refused, NONE.lossy, new TreeSet<>(nodes));
    }

    /// The same, with some nodes cut off from all others.
    public Disturbance isolating(Collection<String> alone, Collection<String> all) {
        var more = new TreeSet<>(cut);
        for (var node : alone) {
            for (var other : all) {
                if (!other.equals(node)) {
                    var link = new Link(node, other);
                    more.add(link);
                    more.add(link.back());
                }
            }
        }
        return new Disturbance(more, refused, lossy, narrow);
    }

    /// Whether a link has any fault, in either direction.
    public boolean affects(Link link) {
        return Stream.of(link, link.back())
                .anyMatch(way ->
                        cut.contains(way)
                                || refused.contains(way)
                                || lossy.contains(way)
                                || narrow.contains(way.to()));
    }

    /// Whether this node is cut off from all others, in both directions.
    public boolean isolates(String node, Collection<String> all) {
        return all.stream()
                .filter(other -> !other.equals(node))
                .map(other -> new Link(node, other))
                .allMatch(link -> cut.contains(link) && cut.contains(link.back()));
    }
}
