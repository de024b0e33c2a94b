package io.minidote.near;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Finds the group of a hub: the hubs that are near it, those that are near these, and so on.
///
/// Load only lengthens round trips. So one short round trip makes a hub near, and only many minutes
/// of long ones withdraw that. A hub that counts this one as a member is near, too, until such
/// minutes have passed. A restarted hub thus learns its group from the first echo of a member, even
/// if that round trip is long. The near hubs are [stored][#toStore], so the group also outlasts a
/// restart of all its members.
///
/// Load also scatters round trips, and distance does not. So a hub whose round trips vary by more
/// than the shortest one exceeds the limit is _doubtful_: it is probed often, and awaited like a
/// new one.
///
/// All times are nanoseconds since any beginning.
public final class Nearness {

    /// A hub is distant after this many long round trips. As many recent ones show their scatter.
    private static final int SAMPLES = 20;

    private static final long BETWEEN_SAMPLES = Duration.ofMillis(15).toNanos();

    /// The first samples may have met a busy start, so many more follow.
    private static final int EARLY_SAMPLES = 80;

    /// Ends the doubt about a line that scatters by itself, after about a minute.
    private static final int DOUBTFUL_SAMPLES = 4_000;

    private static final long BETWEEN_EARLY = Duration.ofMillis(500).toNanos();
    private static final long BETWEEN_CHECKS = Duration.ofSeconds(10).toNanos();

    /// A near hub is distant after this time with round trips above twice the limit.
    private static final long WITHDRAWAL = Duration.ofMinutes(10).toNanos();

    private enum Distance {
        UNKNOWN,
        NEAR,
        DISTANT,

        /// It was near, and only a short round trip makes it near again.
        WITHDRAWN
    }

    private static final class Hub {
        Distance distance = Distance.UNKNOWN;
        boolean isConnected;

        /// Whether it takes part in no group. A starting one may not have opened its port yet.
        boolean isApart;

        int samples;
        long shortest = Long.MAX_VALUE;
        final long[] recent = new long[SAMPLES];

        /// Of its appearance, and then of its first connection.
        long appearedAt;

        long probeAt;

        /// Of the latest round trip within twice the limit, or of a later connection.
        long nearAt;

        List<String> near = List.of();
        String primary = "";
    }

    private final String self;
    private final long limit;
    private final Map<String, Hub> hubs = new TreeMap<>();

    /// The hubs that were near before this start, until they appear.
    private final Set<String> stored;

    /// @param limit `peer.near`
    /// @param stored the latest [#toStore] before this start
    public Nearness(String self, Duration limit, Collection<String> stored) {
        this.self = self;
        this.stored = new TreeSet<>(stored);
        this.limit = limit.toNanos();
    }

    /// Sets the other hubs of the cluster.
    public void hubs(Collection<String> names, Predicate<String> isConnected, long now) {
        hubs.keySet().retainAll(names);
        for (var name : names) {
            var hub = hubs.get(name);
            if (hub == null) {
                hub = new Hub();
                hub.appearedAt = now;
                if (stored.remove(name)) {
                    adopt(hub, now);
                }
                hubs.put(name, hub);
            }
            if (isConnected.test(name) && !hub.isConnected) {
                hub.appearedAt = hub.samples == 0 ? now : hub.appearedAt;
                hub.probeAt = now;
                hub.nearAt = now;
            }
            hub.isConnected = isConnected.test(name);
        }
    }

    /// The hubs that have to be probed now.
    public List<String> takeDue(long now) {
        var due = new ArrayList<String>();
        hubs.forEach((name, hub) -> {
            if (hub.isConnected && now - hub.probeAt >= 0) {
                due.add(name);
                hub.probeAt = now + pause(hub, now);
            }
        });
        return due;
    }

    private long pause(Hub hub, long now) {
        return hub.isApart
                ? BETWEEN_CHECKS
                : switch (hub.distance) {
                    case UNKNOWN -> isAwaited(hub, now) ? BETWEEN_SAMPLES : BETWEEN_EARLY;
                    case DISTANT -> {
                        if (isDoubtful(hub)) {
                            yield BETWEEN_SAMPLES;
                        }
                        yield hub.samples < EARLY_SAMPLES ? BETWEEN_EARLY : BETWEEN_CHECKS;
                    }
                    case NEAR, WITHDRAWN -> BETWEEN_CHECKS;
                };
    }

    private boolean isAwaited(Hub hub, long now) {
        return !hub.isApart
                && (hub.distance == Distance.UNKNOWN || isDoubtful(hub))
                && now - hub.appearedAt < Election.SILENCE;
    }

    private boolean isDoubtful(Hub hub) {
        if (hub.distance != Distance.DISTANT
                || hub.isApart
                || !hub.isConnected
                || hub.samples >= DOUBTFUL_SAMPLES) {
            return false;
        }
        var usual = Arrays.stream(hub.recent).sorted().toArray()[SAMPLES / 2];
        return usual - hub.shortest > hub.shortest - limit;
    }

    /// Whether load may be all that keeps some hub from being near.
    public boolean hasDoubts() {
        return hubs.values().stream().anyMatch(this::isDoubtful);
    }

    /// Takes the answer to a probe.
    public void echoed(String name, NearMessage.Echo echo, long now) {
        var hub = hubs.get(name);
        if (hub == null) {
            return;
        }
        hub.primary = echo.primary();
        hub.probeAt = hub.isApart && echo.takesPart() ? now : hub.probeAt;
        hub.isApart = !echo.takesPart();
        if (hub.isApart) {
            return;
        }
        measure(hub, now - echo.sent(), now);
        if (echo.isMember()) {
            adopt(hub, now);
        } else if (hub.distance != Distance.NEAR) {
            hub.near = List.of(); // it greets no more, so nothing else replaces its list
        }
    }

    private void measure(Hub hub, long roundTrip, long now) {
        hub.recent[hub.samples++ % SAMPLES] = roundTrip;
        hub.shortest = Math.min(hub.shortest, roundTrip);
        hub.nearAt = roundTrip / 2 <= limit ? now : hub.nearAt;
        if (roundTrip <= limit) {
            hub.distance = Distance.NEAR;
        } else if (hub.distance == Distance.NEAR && now - hub.nearAt >= WITHDRAWAL) {
            hub.distance = Distance.WITHDRAWN;
        } else if (hub.distance == Distance.UNKNOWN && hub.samples >= SAMPLES) {
            hub.distance = Distance.DISTANT;
        }
    }

    /// Makes a hub near without a short round trip.
    private static void adopt(Hub hub, long now) {
        if (hub.distance == Distance.UNKNOWN || hub.distance == Distance.DISTANT) {
            hub.distance = Distance.NEAR;
            hub.nearAt = now;
        }
    }

    /// Takes the hubs that are near another one. A hub greets only the members of its group.
    public void greeted(String name, List<String> near, long now) {
        var hub = hubs.get(name);
        if (hub != null) {
            hub.near = near;
            hub.isApart = false;
            adopt(hub, now);
        }
    }

    /// The hubs that are near this one.
    public List<String> near() {
        return hubs.entrySet().stream()
                .filter(each ->
                        each.getValue().distance == Distance.NEAR && !each.getValue().isApart)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// The near hubs, also those that have no Redis port at the moment. Empty while no hub is
    /// known, as during a start.
    public Optional<List<String>> toStore() {
        return hubs.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        hubs.entrySet().stream()
                                .filter(each -> each.getValue().distance == Distance.NEAR)
                                .map(Map.Entry::getKey)
                                .toList());
    }

    /// The other members of the group.
    public SortedSet<String> group() {
        return reached(hub -> !hub.isApart);
    }

    /// The hubs that are members, or would be if they took part.
    public SortedSet<String> counted() {
        return reached(_ -> true);
    }

    private SortedSet<String> reached(Predicate<Hub> takesPart) {
        var group = new TreeSet<String>();
        for (var before = -1; group.size() > before && group.size() < hubs.size(); ) {
            before = group.size();
            hubs.forEach((name, hub) -> {
                if (!group.contains(name) && takesPart.test(hub) && isNear(name, hub, group)) {
                    group.add(name);
                }
            });
        }
        return group;
    }

    /// Whether a hub is near this one or one of some members, by the word of either.
    private boolean isNear(String name, Hub hub, SortedSet<String> members) {
        return hub.distance == Distance.NEAR
                || hub.near.stream().anyMatch(it -> it.equals(self) || members.contains(it))
                || hubs.entrySet().stream()
                        .anyMatch(it ->
                                members.contains(it.getKey()) && it.getValue().near.contains(name));
    }

    /// Whether a new hub may yet turn out to be near.
    ///
    /// @param needsNoWait whether a hub is a member already, or its machine refuses connections
    public boolean isMeasuring(long now, Predicate<String> needsNoWait) {
        return hubs.entrySet().stream()
                .anyMatch(each ->
                        isAwaited(each.getValue(), now) && !needsNoWait.test(each.getKey()));
    }

    /// The distant hubs, each with the primary that it has last named.
    public SortedMap<String, String> distant() {
        var distant = new TreeMap<String, String>();
        hubs.forEach((name, hub) -> {
            if (!hub.isApart
                    && (hub.distance == Distance.DISTANT || hub.distance == Distance.WITHDRAWN)) {
                distant.put(name, hub.primary);
            }
        });
        distant.keySet().removeAll(group());
        return distant;
    }
}
