package io.minidote.sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// For each pair of [Feature]s, the number of runs in which both have occurred.
final class Pairs {

    private static final List<Feature> ALL = List.of(Feature.values());

    private record Pair(Feature one, Feature other) {}

    private final Map<Pair, Long> runs = new HashMap<>(); // never iterated

    void add(SimulationResult result) {
        var occurred =
                Setup.of(result.options()).features().stream()
                        .filter(it -> it.hasOccurred(result.tally()))
                        .toList();
        for (var one : occurred) {
            occurred.forEach(other -> runs.merge(new Pair(one, other), 1L, Long::sum));
        }
    }

    long of(Feature one, Feature other) {
        return of(new Pair(one, other));
    }

    private long of(Pair pair) {
        return runs.getOrDefault(pair, 0L);
    }

    /// Prints a triangle with a row and a column for each feature.
    void print(Appendable out) throws IOException {
        var most = ALL.stream().mapToLong(it -> of(it, it)).max().orElseThrow();
        var cell = "%" + (Long.toString(Math.max(most, ALL.size())).length() + 1) + "d";
        var text =
                new StringBuilder(
                        "Runs in which two features met. A row ends with all runs that had its feature.\n");
        var numbers = new StringBuilder(" ".repeat(21));
        var pairs = new ArrayList<Pair>();
        for (var row = 0; row < ALL.size(); row++) {
            var one = ALL.get(row);
            text.append("%2d %-18s".formatted(row + 1, one));
            for (var other : ALL.subList(0, row)) {
                pairs.add(new Pair(one, other));
                text.append(cell.formatted(of(one, other)));
            }
            text.append(cell.formatted(of(one, one))).append('\n');
            numbers.append(cell.formatted(row + 1));
        }
        var rarest = pairs.stream().min(Comparator.comparingLong(this::of)).orElseThrow();
        out.append(
                "%s%s%n%d of %d pairs met; the rarest is %s with %s (%d)%n"
                        .formatted(
                                text,
                                numbers,
                                pairs.stream().filter(it -> of(it) > 0).count(),
                                pairs.size(),
                                rarest.one(),
                                rarest.other(),
                                of(rarest)));
    }
}
