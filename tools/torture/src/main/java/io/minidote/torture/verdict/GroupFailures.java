package io.minidote.torture.verdict;

import io.minidote.torture.environment.HubGroup;
import io.minidote.torture.fault.FaultKind.Track;
import io.minidote.torture.fault.FaultRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// The failures of one near group, and the periods in which they have ended its promise (P17).
///
/// A failure lasts until its fault is repaired, its hubs serve again, and the group has had
/// [OneRedis#SETTLING]. The promise ends with a fault that [Harm#ENDS_PROMISE], or when a second
/// failure begins. It returns when these are over.
final class GroupFailures {

    private static final Duration NEVER = Duration.ofDays(10_000);

    record Period(Duration from, Duration to) {
        boolean overlaps(Period other) {
            return from.compareTo(other.to) < 0 && other.from.compareTo(to) < 0;
        }
    }

    private final List<Period> failures = new ArrayList<>();
    private final List<Period> ends = new ArrayList<>();

    /// @param firstReply the time of a hub's first reply to a request from after a moment
    GroupFailures(
            HubGroup group,
            List<FaultRecord> struck,
            BiFunction<String, Duration, Optional<Duration>> firstReply) {
        var visits = group.spare().isPresent() ? visits(struck) : List.<Period>of();
        visits.forEach(visit -> add(Harm.ONE_FAILURE, visit));
        for (var one : struck) {
            var track = one.fault().kind().track();
            if (!one.happened() || track == Track.MEMBERS) {
                continue;
            }
            var over = one.to();
            for (var hub : track == Track.PROCESSES ? group.hubs() : List.<String>of()) {
                if (one.fault().nodes().contains(hub)) {
                    over = later(over, firstReply.apply(hub, one.to()).orElse(NEVER));
                }
            }
            var period = new Period(one.from(), over.plus(OneRedis.SETTLING));
            var hasSpare = visits.stream().anyMatch(period::overlaps);
            add(Harm.of(one.fault(), hasSpare ? group.withSpare() : group.hubs()), period);
        }
    }

    /// The times of the spare node. Each counts as one failure, because the node may be starting,
    /// leaving or lost. After a fault with trouble it stays until a later one has removed it.
    private static List<Period> visits(List<FaultRecord> struck) {
        var visits = new ArrayList<Period>();
        Duration since = null;
        for (var one : struck.stream().sorted(Comparator.comparing(FaultRecord::from)).toList()) {
            if (one.fault().kind().track() == Track.MEMBERS) {
                since = since == null ? one.from() : since;
                if (one.trouble().isEmpty()) {
                    visits.add(new Period(since, one.to().plus(OneRedis.SETTLING)));
                    since = null;
                }
            }
        }
        if (since != null) {
            visits.add(new Period(since, NEVER));
        }
        return visits;
    }

    private void add(Harm harm, Period period) {
        if (harm == Harm.NONE) {
            return;
        }
        if (harm == Harm.ENDS_PROMISE) {
            ends.add(period);
        }
        for (var other : failures) {
            if (other.overlaps(period)) {
                ends.add(
                        new Period(
                                later(other.from(), period.from()),
                                later(other.to(), period.to())));
            }
        }
        failures.add(period);
    }

    private static Duration later(Duration one, Duration other) {
        return Collections.max(List.of(one, other));
    }

    boolean isPromised(Period period) {
        return ends.stream().noneMatch(period::overlaps);
    }

    /// Equal for two promised moments if the promise has not ended between them.
    long endsBefore(Duration moment) {
        return ends.stream().filter(end -> end.to().compareTo(moment) <= 0).count();
    }

    /// The number of failures through which the promise had to hold.
    long survivable() {
        return failures.stream().filter(this::isPromised).count();
    }

    int size() {
        return failures.size();
    }
}
