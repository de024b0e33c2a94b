package io.minidote.benchmark.measurement;

import io.minidote.benchmark.pairs.Pair;
import io.minidote.benchmark.pairs.Partitions;
import io.minidote.benchmark.pairs.TypeSteps;
import io.minidote.benchmark.report.Figure;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Minidote;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// The processor time of a merge after a partition, for every pair of write commands of a type: ten
/// times the steps may take 15 times as long. Shows the worst pair of each type, and all that miss
/// that target.
public record Pairs() implements Measurement {

    private static final int FEW = 2_000;
    private static final int FEW_IF_QUICK = 20;
    private static final int MOST = 15;

    /// A pair that misses the target is tried again: the compiler or a neighbour may have disturbed
    /// it.
    private static final int TRIES = 3;

    private static final int PAIRS_PER_LINE = 50;

    private record Result(Pair pair, double growth) {}

    @Override
    public String name() {
        return "pairs";
    }

    @Override
    public List<Row> measure(Workbench bench) {
        var rows = new ArrayList<Row>();
        var few = bench.scale().isQuick() ? FEW_IF_QUICK : FEW;
        for (var type : TypeSteps.all()) {
            if (bench.choice().has(type.name())) {
                var results = measure(bench, type, few);
                results.sort(Comparator.comparingDouble(Result::growth).reversed());
                var missed = results.stream().filter(each -> each.growth > MOST).count();
                results.stream()
                        .limit(Math.max(1, missed))
                        .forEach(each -> rows.add(row(type, each, few)));
            }
        }
        return rows;
    }

    private List<Result> measure(Workbench bench, TypeSteps type, int few) {
        var partitions = new Partitions(type, Partitions.TIME);
        var pairs = partitions.pairs();
        bench.say("%s, %s has %d pairs; warming up", name(), type, pairs.size());
        pairs.forEach(pair -> partitions.growth(pair, few / 20, few / 10, MOST));
        var results = new ArrayList<Result>();
        for (var pair : pairs) {
            var growth = Double.MAX_VALUE;
            for (var i = 0; i < TRIES && growth > MOST; i++) {
                growth = Math.min(growth, partitions.growth(pair, few, 10 * few, 2 * MOST));
            }
            results.add(new Result(pair, growth));
            if (growth > MOST) {
                bench.say("%s, %s: %.0f times as long", name(), pair, growth);
            }
            if (results.size() % PAIRS_PER_LINE == 0) {
                bench.say("%s, %s: %d of %d", name(), type, results.size(), pairs.size());
            }
        }
        return results;
    }

    private Row row(TypeSteps type, Result result, int few) {
        var system = new Minidote().name();
        return new Row(
                name(),
                new Quantity(
                        "%s, %s".formatted(type, result.pair),
                        "times as long for %,d steps as for %,d".formatted(10 * few, few),
                        Map.of(system, new Target.UpTo(MOST))),
                List.of(new Figure(system, List.of(result.growth))));
    }
}
