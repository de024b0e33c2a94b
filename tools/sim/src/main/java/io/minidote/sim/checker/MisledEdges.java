package io.minidote.sim.checker;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The edges that may have a wrong time from their uplink. An edge has no other clock to compare
/// with, so it keeps that time until the reports of a hub have shown the right one for a while.
final class MisledEdges {

    /// An earlier time must be reported for 2 s. The rest is for a slow clock.
    private static final long CONFIRMED_MICROS = 2_200_000;

    /// Reports that differ by more don't confirm each other.
    private static final Duration SAME = Duration.ofMillis(500);

    private record Right(long since, Duration ahead) {}

    private final Set<String> edges = new TreeSet<>();

    private final Set<String> misled = new TreeSet<>();

    /// By the names of the misled edges, the first of the right reports that show the same time.
    private final Map<String, Right> firstRight = new TreeMap<>();

    /// The edges whose next step reads the confirmation.
    private final Set<String> confirmed = new TreeSet<>();

    private Instant now = Instant.EPOCH;
    private long micros;

    void on(Event event) {
        switch (event) {
            case Event.EdgeAdded(var node) -> edges.add(node);
            case Event.Stepped stepped -> {
                now = stepped.clock();
                micros = stepped.micros();
                if (confirmed.remove(stepped.at().name())) {
                    misled.remove(stepped.at().name());
                }
            }
            case Event.Stopped(var at) -> confirmed.remove(at.name());
            case Event.Received(var at, var envelope, _)
                    when isEdge(at) && !isEdge(envelope.from()) ->
                    WrongClocksLeaveNoTrace.timeIn(envelope.message())
                            .ifPresent(time -> heard(at.name(), time));
            default -> {}
        }
    }

    private void heard(String edge, PeerMessage.TimeOfDay time) {
        if (WrongClocksLeaveNoTrace.isHoursApart(time.agreed().orElse(time.clock()), now)) {
            misled.add(edge);
            firstRight.remove(edge);
            confirmed.remove(edge);
        } else if (time.agreed().isPresent() && misled.contains(edge)) {
            var steady = Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
            var ahead = Duration.between(steady, time.agreed().get());
            var first = firstRight.get(edge);
            if (first == null || first.ahead().minus(ahead).abs().compareTo(SAME) > 0) {
                firstRight.put(edge, new Right(micros, ahead));
            } else if (micros - first.since() >= CONFIRMED_MICROS) {
                confirmed.add(edge);
            }
        }
    }

    boolean isEdge(ReplicaId replica) {
        return edges.contains(replica.name());
    }

    boolean contains(ReplicaId replica) {
        return misled.contains(replica.name());
    }
}
