package io.minidote.near;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Finds the group of a hub: the hubs that are near it, those that are near these, and so on.
///
/// Load only lengthens round trips. So one short round trip makes a hub near, and only many minutes
/// of long ones withdraw that. Two hubs are near if either says so. A restarted hub thus learns its
/// group from the first greeting, whatever it measures.
///
/// All times are nanoseconds since any beginning.
public final class Nearness {

    /// A hub is distant after this many long round trips.
    private static final int SAMPLES = 20;

    private static final long BETWEEN_SAMPLES = Duration.ofMillis(15).toNanos();

    /// The first samples may have met a busy start, so many more follow.
    private static final int DOUBTFUL_SAMPLES = 80;

    private static final long BETWEEN_DOUBTFUL = Duration.ofMillis(500).toNanos();
    private static final long BETWEEN_CHECKS = Duration.ofSeconds(10).toNanos();

    /// A near hub is distant after this time with round trips above twice the limit.
    private static final long WITHDRAWAL = Duration.ofMinutes(10).toNanos();

    private enum Distance {
        UNKNOWN,
        NEAR,
        DISTANT,

        /// It takes part in no group.
        APART
    }

    private static final class Hub {
        Distance distance = Distance.UNKNOWN;
        boolean isConnected;
        int samples;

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

    /// @param limit `peer.near`
    public Nearness(String self, Duration limit) {
        this.self = self;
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

    private static long pause(Hub hub, long now) {
        return switch (hub.distance) {
            case UNKNOWN -> isAwaited(hub, now) ? BETWEEN_SAMPLES : BETWEEN_DOUBTFUL;
            case DISTANT -> hub.samples < DOUBTFUL_SAMPLES ? BETWEEN_DOUBTFUL : BETWEEN_CHECKS;
            case NEAR, APART -> BETWEEN_CHECKS;
        };
    }

    private static boolean isAwaited(Hub hub, long now) {
        return hub.distance == Distance.UNKNOWN && now - hub.appearedAt < Election.SILENCE;
    }

    /// Takes the answer to a probe.
    public void echoed(String name, NearMessage.Echo echo, long now) {
        var hub = hubs.get(name);
        if (hub == null) {
            return;
        }
        hub.primary = echo.primary();
        if (!echo.takesPart()) {
            hub.distance = Distance.APART;
            hub.near = List.of();
            return;
        }
        var roundTrip = now - echo.sent();
        hub.samples++;
        hub.nearAt = roundTrip / 2 <= limit ? now : hub.nearAt;
        if (roundTrip <= limit) {
            hub.distance = Distance.NEAR;
        } else if (hub.distance == Distance.NEAR
                ? now - hub.nearAt >= WITHDRAWAL
                : hub.samples >= SAMPLES) {
            hub.distance = Distance.DISTANT;
        }
    }

    /// Takes the hubs that another one has measured as near.
    public void greeted(String name, List<String> near, long now) {
        var hub = hubs.get(name);
        if (hub != null) {
            hub.near = near;
            if (hub.distance == Distance.APART) {
                hub.distance = Distance.UNKNOWN;
                hub.probeAt = now;
            }
        }
    }

    /// The hubs that this one has measured as near.
    public List<String> near() {
        return hubs.entrySet().stream()
                .filter(each -> each.getValue().distance == Distance.NEAR)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// The other members of the group.
    public SortedSet<String> group() {
        var group = new TreeSet<>(near());
        group.add(self);
        for (var before = 0; group.size() > before; ) {
            before = group.size();
            hubs.forEach((name, hub) -> {
                if (group.contains(name) || hub.near.stream().anyMatch(group::contains)) {
                    group.add(name);
                    hub.near.stream().filter(this::takesPart).forEach(group::add);
                }
            });
        }
        group.remove(self);
        return group;
    }

    /// The hubs that are members, or would be if they took part.
    public SortedSet<String> counted() {
        return group();
    }

    private boolean takesPart(String name) {
        var hub = hubs.get(name);
        return hub != null && hub.distance != Distance.APART;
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
            if (hub.distance == Distance.DISTANT) {
                distant.put(name, hub.primary);
            }
        });
        distant.keySet().removeAll(group());
        return distant;
    }
}
