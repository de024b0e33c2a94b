package io.minidote.torture.fault;

import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.NodeNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The times of all faults, planned before the run.
///
/// @param tracks the faults of each track, in their order
public record Schedule(Map<FaultKind.Track, List<Planned>> tracks) {

    /// The time without faults at the beginning of a run.
    private static final Duration CALM = Duration.ofSeconds(1);

    private static final Duration LEAST_GAP = Duration.ofMillis(300);
    private static final Duration MOST_GAP = Duration.ofSeconds(3);

    /// A fault with its start and end, since the beginning of the run.
    record Planned(Duration from, Duration to, Fault fault) {}

    public Schedule {
        tracks = new EnumMap<>(tracks);
    }

    /// Equal arguments give equal schedules.
    ///
    /// @param time the end of the last fault
    public static Schedule of(
            long seed, Duration time, NodeNames cast, Collection<FaultKind> kinds) {
        var chance = new Chance(seed);
        var tracks = new EnumMap<FaultKind.Track, List<Planned>>(FaultKind.Track.class);
        for (var track : FaultKind.Track.values()) {
            // Split even for a track without faults, so that the other tracks get the same faults
            // as with it.
            var own = chance.split();
            var here = kinds.stream().filter(kind -> kind.track() == track).sorted().toList();
            tracks.put(track, here.isEmpty() ? List.of() : track(own, time, cast, here));
        }
        return new Schedule(tracks);
    }

    private static List<Planned> track(
            Chance chance, Duration time, NodeNames cast, List<FaultKind> kinds) {
        var planned = new ArrayList<Planned>();
        var deck = new ArrayList<FaultKind>();
        var at = CALM.plus(chance.between(Duration.ZERO, MOST_GAP));
        while (true) {
            // Each kind happens once before any happens again.
            if (deck.isEmpty()) {
                deck.addAll(chance.shuffled(kinds));
            }
            var kind = deck.removeFirst();
            var end = at.plus(chance.between(kind.least(), kind.most()));
            if (end.compareTo(time) > 0) {
                return planned;
            }
            planned.add(new Planned(at, end, kind.plan(chance.split(), cast)));
            at = end.plus(chance.between(LEAST_GAP, MOST_GAP));
        }
    }

    List<Planned> of(FaultKind.Track track) {
        return tracks.getOrDefault(track, List.of());
    }
}
