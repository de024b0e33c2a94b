package io.minidote.search.aggregate;

import io.minidote.base.Bytes;
import io.minidote.search.query.Projection;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Arguments;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Value;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/// Computes one value from the rows of a group.
interface Reducer {

    void add(Row row, SearchBudget budget);

    Value result();

    /// A reducer whose rows may be divided between shards.
    interface Divisible extends Reducer {

        /// The state after some rows.
        List<Value> state();

        /// Adds the state of another reducer of this kind.
        void merge(List<Value> state, SearchBudget budget);
    }

    /// The others depend on all values, or on their order.
    static boolean isDivisible(Reducer reducer) {
        return reducer instanceof Divisible
                && !(reducer instanceof Distinct distinct && distinct.lists);
    }

    /// @param properties gets each property that the reducer reads
    /// @return makes the reducer of each group
    static Supplier<Reducer> parse(String name, List<Bytes> words, Consumer<Bytes> properties) {
        var in = new Arguments(words);
        Supplier<Bytes> property =
                () -> {
                    var read = Projection.property(in.word(name));
                    properties.accept(read);
                    return read;
                };
        Supplier<Reducer> reducers =
                switch (name) {
                    case "COUNT" -> Count::new;
                    case "SUM", "AVG", "MIN", "MAX", "STDDEV" -> {
                        var source = property.get();
                        yield () -> new Moments(source, name);
                    }
                    case "COUNT_DISTINCT", "COUNT_DISTINCTISH", "TOLIST" -> {
                        var source = property.get();
                        yield () ->
                                new Distinct(source, name.equals("TOLIST"), new LinkedHashSet<>());
                    }
                    case "QUANTILE" -> {
                        var source = property.get();
                        var share = in.number(name);
                        if (share < 0 || share > 1) {
                            throw SearchException.invalid("Percentage must be between 0.0 and 1.0");
                        }
                        if (in.hasNext()) {
                            in.count("the resolution");
                        }
                        yield () -> new Quantile(source, share, DoubleStream.builder());
                    }
                    case "FIRST_VALUE" -> {
                        var source = property.get();
                        var by = in.take("BY") ? property.get() : null;
                        var descends = !in.take("ASC") && in.take("DESC");
                        yield () -> new First(source, by, descends);
                    }
                    case "RANDOM_SAMPLE" -> {
                        var source = property.get();
                        var size = in.integer(name, 0, 1_000);
                        yield () -> new Sample(source, size);
                    }
                    default -> throw SearchException.invalid("No such reducer: %s", name);
                };
        if (in.hasNext()) {
            throw SearchException.invalid("Unknown argument `%s` for %s", in.word(name), name);
        }
        return reducers;
    }

    private static void forEachNumber(Row row, Bytes source, DoubleConsumer action) {
        var whole = row.fields().get(source);
        if (whole instanceof Value.Real(var number)) {
            action.accept(number);
        } else if (whole != null) {
            whole.values().forEach(value -> value.number().ifPresent(action));
        }
    }

    final class Count implements Divisible, DoubleConsumer {
        private long count;

        @Override
        public void add(Row row, SearchBudget budget) {
            count++;
        }

        @Override
        public void accept(double ignored) {
            count++;
        }

        @Override
        public Value result() {
            return Value.of((double) count);
        }

        @Override
        public List<Value> state() {
            return List.of(result());
        }

        @Override
        public void merge(List<Value> state, SearchBudget budget) {
            count += (long) ExpressionParser.number(state.getFirst());
        }
    }

    final class Moments implements Divisible, DoubleConsumer {
        final Bytes source;
        private final String name;
        private final boolean needsSquares;

        /// Only its sum is used, which compensates for rounding.
        private final DoubleSummaryStatistics sum = new DoubleSummaryStatistics();

        private double count;
        private double least = Double.POSITIVE_INFINITY;
        private double most = Double.NEGATIVE_INFINITY;

        /// The sum of the squared differences from the mean, by Chan's method.
        private double squares;

        Moments(Bytes source, String name) {
            this.source = source;
            this.name = name;
            needsSquares = name.equals("STDDEV");
        }

        @Override
        public void add(Row row, SearchBudget budget) {
            forEachNumber(row, source, this);
        }

        @Override
        public void accept(double number) {
            include(1, number, number, number);
        }

        private void include(double numbers, double total, double min, double max) {
            if (needsSquares && count > 0 && numbers > 0) {
                var difference = total / numbers - sum.getSum() / count;
                squares += difference * difference * count * numbers / (count + numbers);
            }
            count += numbers;
            sum.accept(total);
            least = Math.min(least, min);
            most = Math.max(most, max);
        }

        @Override
        public Value result() {
            return Value.of(
                    switch (name) {
                        case "SUM" -> count == 0 ? Double.NaN : sum.getSum();
                        case "AVG" -> sum.getSum() / count;
                        case "MIN" -> least;
                        case "MAX" -> most;
                        default -> count < 2 ? 0 : Math.sqrt(squares / (count - 1));
                    });
        }

        @Override
        public List<Value> state() {
            return DoubleStream.of(count, sum.getSum(), least, most, squares)
                    .mapToObj(Value::of)
                    .toList();
        }

        @Override
        public void merge(List<Value> state, SearchBudget budget) {
            var other = state.stream().mapToDouble(ExpressionParser::number).toArray();
            include(other[0], other[1], other[2], other[3]);
            squares += other[4];
        }
    }

    record Distinct(Bytes source, boolean lists, Set<Value> seen) implements Divisible {
        @Override
        public void add(Row row, SearchBudget budget) {
            var whole = row.fields().getOrDefault(source, Value.nil());
            merge(lists ? whole.values() : List.of(whole), budget);
        }

        @Override
        public List<Value> state() {
            return List.copyOf(seen);
        }

        @Override
        public void merge(List<Value> state, SearchBudget budget) {
            for (var value : state) {
                if (!value.equals(Value.nil()) && seen.add(value)) {
                    budget.hold(48 + value.weight());
                }
            }
        }

        @Override
        public Value result() {
            return lists ? new Value.Many(List.copyOf(seen)) : Value.of(seen.size());
        }
    }

    record Quantile(Bytes source, double share, DoubleStream.Builder numbers) implements Reducer {
        @Override
        public void add(Row row, SearchBudget budget) {
            forEachNumber(
                    row,
                    source,
                    number -> {
                        budget.hold(3 * Double.BYTES);
                        numbers.add(number);
                    });
        }

        @Override
        public Value result() {
            var sorted = numbers.build().sorted().toArray();
            return Value.of(
                    sorted.length == 0
                            ? Double.NaN
                            : sorted[Math.max(0, (int) Math.ceil(share * sorted.length) - 1)]);
        }
    }

    final class First implements Reducer {
        private final Bytes source;
        private final @Nullable Bytes by;
        private final boolean descends;
        private @Nullable Value first;
        private @Nullable Value rank;

        First(Bytes source, @Nullable Bytes by, boolean descends) {
            this.source = source;
            this.by = by;
            this.descends = descends;
        }

        @Override
        public void add(Row row, SearchBudget budget) {
            var order = by == null ? null : row.fields().get(by);
            if (first == null || Value.compare(order, rank, descends) < 0) {
                var before = weight();
                first = row.fields().getOrDefault(source, Value.nil());
                rank = order;
                budget.hold(weight() - before);
            }
        }

        private long weight() {
            return (first == null ? 0 : first.weight()) + (rank == null ? 0 : rank.weight());
        }

        @Override
        public Value result() {
            return first == null ? Value.nil() : first;
        }
    }

    final class Sample implements Reducer {
        private final Bytes source;
        private final int size;
        private final List<Value> chosen = new ArrayList<>();
        private long seen;

        Sample(Bytes source, int size) {
            this.source = source;
            this.size = size;
        }

        @Override
        public void add(Row row, SearchBudget budget) {
            var value = row.fields().get(source);
            if (value == null) {
                return;
            }
            var place = ThreadLocalRandom.current().nextLong(++seen);
            if (chosen.size() < size) {
                budget.hold(value.weight());
                chosen.add(value);
            } else if (place < size) {
                budget.hold(value.weight() - chosen.set((int) place, value).weight());
            }
        }

        @Override
        public Value result() {
            return new Value.Many(chosen);
        }
    }
}
