package io.minidote.search.aggregate;

import io.minidote.base.Bytes;
import io.minidote.search.query.Effort;
import io.minidote.search.query.Projection;
import io.minidote.search.query.Row;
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

    void add(Row row, Effort effort);

    Value result();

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
        for (var value : row.fields().getOrDefault(source, Value.nil()).values()) {
            value.number().ifPresent(action);
        }
    }

    final class Count implements Reducer {
        private long count;

        @Override
        public void add(Row row, Effort effort) {
            count++;
        }

        @Override
        public Value result() {
            return Value.of((double) count);
        }
    }

    final class Moments implements Reducer {
        private final Bytes source;
        private final String name;
        private final DoubleSummaryStatistics numbers = new DoubleSummaryStatistics();

        /// The sum of the squared differences from the mean, by Welford's method.
        private double squares;

        Moments(Bytes source, String name) {
            this.source = source;
            this.name = name;
        }

        @Override
        public void add(Row row, Effort effort) {
            forEachNumber(
                    row,
                    source,
                    number -> {
                        var before = number - numbers.getAverage();
                        numbers.accept(number);
                        squares += before * (number - numbers.getAverage());
                    });
        }

        @Override
        public Value result() {
            var count = numbers.getCount();
            return Value.of(
                    switch (name) {
                        case "SUM" -> count == 0 ? Double.NaN : numbers.getSum();
                        case "AVG" -> numbers.getSum() / count;
                        case "MIN" -> numbers.getMin();
                        case "MAX" -> numbers.getMax();
                        default -> count < 2 ? 0 : Math.sqrt(Math.max(0, squares) / (count - 1));
                    });
        }
    }

    record Distinct(Bytes source, boolean lists, Set<Value> seen) implements Reducer {
        @Override
        public void add(Row row, Effort effort) {
            var whole = row.fields().getOrDefault(source, Value.nil());
            for (var value : lists ? whole.values() : List.of(whole)) {
                if (!value.equals(Value.nil()) && seen.add(value)) {
                    effort.hold(48 + value.weight());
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
        public void add(Row row, Effort effort) {
            forEachNumber(
                    row,
                    source,
                    number -> {
                        effort.hold(3 * Double.BYTES);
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
        private @Nullable Row first;

        First(Bytes source, @Nullable Bytes by, boolean descends) {
            this.source = source;
            this.by = by;
            this.descends = descends;
        }

        @Override
        public void add(Row row, Effort effort) {
            if (first == null
                    || by != null
                            && Value.compare(row.fields().get(by), first.fields().get(by), descends)
                                    < 0) {
                effort.hold(row.weight() - (first == null ? 0 : first.weight()));
                first = row;
            }
        }

        @Override
        public Value result() {
            return first == null ? Value.nil() : first.fields().getOrDefault(source, Value.nil());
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
        public void add(Row row, Effort effort) {
            var value = row.fields().get(source);
            if (value == null) {
                return;
            }
            var place = ThreadLocalRandom.current().nextLong(++seen);
            if (chosen.size() < size) {
                effort.hold(value.weight());
                chosen.add(value);
            } else if (place < size) {
                effort.hold(value.weight() - chosen.set((int) place, value).weight());
            }
        }

        @Override
        public Value result() {
            return new Value.Many(chosen);
        }
    }
}
