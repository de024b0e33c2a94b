package io.minidote.search.query;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Keeps the first rows in an order. Its memory grows with the rows, not with the limit.
public final class BestRows {

    private final Comparator<Row> order;
    private final PriorityQueue<Row> rows;
    private final long most;
    private final SearchBudget budget;

    public BestRows(Comparator<Row> order, long most, SearchBudget budget) {
        this.order = order;
        this.most = most;
        this.budget = budget;
        rows = new PriorityQueue<>(order.reversed());
    }

    /// The row that a new one has to precede; null while there is room.
    public @Nullable Row last() {
        return rows.size() < most ? null : rows.peek();
    }

    public void add(Row row) {
        var last = last();
        if (last == null ? most > 0 : order.compare(row, last) < 0) {
            budget.hold(row.weight() - (last == null ? 0 : rows.remove().weight()));
            rows.add(row);
        }
    }

    /// Removes and returns the rows. Their memory is no longer counted.
    public List<Row> drain() {
        var sorted = new ArrayList<>(rows);
        rows.clear();
        sorted.forEach(row -> budget.hold(-row.weight()));
        sorted.sort(order);
        return sorted;
    }
}
