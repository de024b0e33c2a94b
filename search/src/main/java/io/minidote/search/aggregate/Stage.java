package io.minidote.search.aggregate;

import io.minidote.base.Bytes;
import io.minidote.search.query.BestRows;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import java.util.List;

/// A step of a running aggregation. It takes rows, and passes rows to the next step.
interface Stage {

    void add(Row row);

    /// Passes on the rows that it has kept.
    ///
    /// @param total the number of matches, or of the results of an earlier GROUPBY or FILTER
    Page finish(long total);

    /// APPLY
    record Evaluation(Expression expression, Bytes name, Stage next, SearchBudget budget)
            implements Stage {
        @Override
        public void add(Row row) {
            budget.step();
            var value = expression.on(row, budget);
            row.fields().put(name, value);
            budget.hold(value.weight());
            next.add(row);
            budget.hold(-value.weight());
        }

        @Override
        public Page finish(long total) {
            return next.finish(total);
        }
    }

    final class Filter implements Stage {
        private final Expression condition;
        private final Stage next;
        private final Pipeline pipeline;
        private long kept;

        Filter(Expression condition, Stage next, Pipeline pipeline) {
            this.condition = condition;
            this.next = next;
            this.pipeline = pipeline;
        }

        @Override
        public void add(Row row) {
            pipeline.budget.step();
            if (condition.on(row, pipeline.budget).isTrue()) {
                kept++;
                next.add(row);
            } else {
                pipeline.dropped++;
            }
        }

        @Override
        public Page finish(long total) {
            return next.finish(kept);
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

        boolean isFull() {
            return seen >= to;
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

    /// @param names the order of the fields; others follow
    record Output(List<Bytes> names, List<Row> rows, SearchBudget budget) implements Stage {
        @Override
        public void add(Row row) {
            for (var name : names.reversed()) {
                var value = row.fields().get(name);
                if (value != null) {
                    row.fields().putFirst(name, value);
                }
            }
            budget.hold(row.weight());
            rows.add(row);
        }

        @Override
        public Page finish(long total) {
            return new Page(total, rows);
        }
    }
}
