package io.minidote.search.aggregate;

import io.minidote.base.Bytes;
import io.minidote.search.query.BestRows;
import io.minidote.search.query.Effort;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.schema.Value;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A step of a running aggregation. It takes rows, and passes rows to the next step.
interface Stage {

    void add(Row row);

    /// Passes on the rows that it has kept.
    ///
    /// @param total the number of matches, or of the groups of an earlier step
    Page finish(long total);

    /// APPLY and FILTER.
    ///
    /// @param name of the result; null for a filter
    record Evaluation(Expression expression, @Nullable Bytes name, Stage next, Effort effort)
            implements Stage {
        @Override
        public void add(Row row) {
            effort.step();
            var value = expression.on(row, effort);
            if (name != null) {
                row.fields().put(name, value);
            }
            if (name != null || value.isTrue()) {
                effort.hold(value.weight());
                next.add(row);
                effort.hold(-value.weight());
            }
        }

        @Override
        public Page finish(long total) {
            return next.finish(total);
        }
    }

    record Sorting(BestRows best, Stage next) implements Stage {
        @Override
        public void add(Row row) {
            best.add(row);
        }

        @Override
        public Page finish(long total) {
            best.drain().forEach(next::add);
            return next.finish(total);
        }
    }

    final class Window implements Stage {
        private final long from;
        private final long to;
        private final Stage next;
        private long seen;

        Window(long from, long to, Stage next) {
            this.from = from;
            this.to = to;
            this.next = next;
        }

        @Override
        public void add(Row row) {
            if (++seen > from && seen <= to) {
                next.add(row);
            }
        }

        @Override
        public Page finish(long total) {
            return next.finish(total);
        }
    }

    /// A row with a list belongs to the group of each element. Groups leave in the order of their
    /// values, which is the same at all replicas.
    final class Grouping implements Stage {
        private final List<Bytes> properties;
        private final SequencedMap<Bytes, Supplier<Reducer>> reducers;
        private final Stage next;
        private final Effort effort;
        private final NavigableMap<Value[], List<Reducer>> groups =
                new TreeMap<>((one, other) -> Arrays.compare(one, other, Value::compare));

        Grouping(
                List<Bytes> properties,
                SequencedMap<Bytes, Supplier<Reducer>> reducers,
                Stage next,
                Effort effort) {
            this.properties = properties;
            this.reducers = reducers;
            this.next = next;
            this.effort = effort;
        }

        @Override
        public void add(Row row) {
            add(row, new Value[properties.size()], 0);
        }

        private void add(Row row, Value[] values, int known) {
            effort.step();
            if (known < values.length) {
                var elements =
                        row.fields().getOrDefault(properties.get(known), Value.nil()).values();
                for (var element : elements.isEmpty() ? List.of(Value.nil()) : elements) {
                    values[known] = element;
                    add(row, values, known + 1);
                }
                return;
            }
            var group = groups.get(values);
            if (group == null) {
                effort.hold(
                        new Value.Many(List.of(values)).weight() + 128L * (1 + reducers.size()));
                group = reducers.values().stream().map(Supplier::get).toList();
                groups.put(values.clone(), group);
            }
            for (var reducer : group) {
                reducer.add(row, effort);
            }
        }

        @Override
        public Page finish(long total) {
            var rank = 0;
            for (var group : groups.entrySet()) {
                effort.step();
                var fields = new LinkedHashMap<Bytes, Value>();
                for (var i = 0; i < properties.size(); i++) {
                    fields.put(properties.get(i), group.getKey()[i]);
                }
                var results = group.getValue().iterator();
                reducers.keySet().forEach(name -> fields.put(name, results.next().result()));
                next.add(Row.ofGroup(rank++, fields));
            }
            return next.finish(groups.size());
        }
    }

    /// @param names the order of the fields; others follow
    record Output(List<Bytes> names, List<Row> rows, Effort effort) implements Stage {
        @Override
        public void add(Row row) {
            for (var name : names.reversed()) {
                var value = row.fields().get(name);
                if (value != null) {
                    row.fields().putFirst(name, value);
                }
            }
            effort.hold(row.weight());
            rows.add(row);
        }

        @Override
        public Page finish(long total) {
            return new Page(total, rows);
        }
    }
}
