package io.minidote.torture.fault;

import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.Disturbance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NodeNames;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Links that are cut and repaired in turn.
///
/// @param period the duration of each cut, and of each time between two cuts
record FlappingLinks(List<String> nodes, String detail, Disturbance disturbance, Duration period)
        implements Fault {

    private static final Duration SHORTEST = Duration.ofMillis(100);
    private static final Duration LONGEST = Duration.ofMillis(1_500);

    FlappingLinks {
        nodes = List.copyOf(nodes);
    }

    static FlappingLinks plan(Chance chance, NodeNames cast) {
        var sides = BrokenLinks.Sides.of(chance, cast);
        var period = chance.between(SHORTEST, LONGEST);
        return new FlappingLinks(
                cast.everybody(),
                "%s each %d ms".formatted(sides, period.toMillis()),
                Disturbance.cut(sides.between()),
                period);
    }

    @Override
    public FaultKind kind() {
        return FaultKind.FLAPPING;
    }

    @Override
    public void begin(FaultTarget arena) throws IOException, InterruptedException {
        arena.links().disturb(disturbance);
    }

    @Override
    public void last(FaultTarget arena, Duration time) throws IOException, InterruptedException {
        var until = Instant.now().plus(time);
        var cut = true;
        while (Instant.now().isBefore(until)) {
            Thread.sleep(period);
            cut = !cut;
            arena.links().disturb(cut ? disturbance : Disturbance.NONE);
        }
    }

    @Override
    public void end(FaultTarget arena) throws IOException, InterruptedException {
        arena.links().disturb(Disturbance.NONE);
    }
}
