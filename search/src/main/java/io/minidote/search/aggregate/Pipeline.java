package io.minidote.search.aggregate;

import io.minidote.base.Bytes;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The steps of an aggregation during one run. For one thread at a time.
public final class Pipeline {

    static final Bytes SCORE = Bytes.of("__score");

    final SearchBudget budget;

    /// Whether results leave before all matches have arrived.
    final boolean isStreamed;

    /// The rows that filters have removed.
    long dropped;

    private final List<Row> results = new ArrayList<>();
    private final boolean addsScores;
    private final Stage first;
    private @Nullable Grouping firstGrouping;
    private Stage.@Nullable Window window;

    Pipeline(
            List<BiFunction<Stage, Pipeline, Stage>> steps,
            List<Bytes> properties,
            boolean addsScores,
            boolean isStreamed,
            SearchBudget budget) {
        this.budget = budget;
        this.isStreamed = isStreamed;
        this.addsScores = addsScores;
        Stage stage = new Stage.Output(properties, results, budget);
        for (var step : steps.reversed()) {
            stage = step.apply(stage, this);
            firstGrouping = stage instanceof Grouping grouping ? grouping : firstGrouping;
            window = stage instanceof Stage.Window limit ? limit : window;
        }
        first = stage;
    }

    /// @param row a match, or one of the [#partialGroups] of a shard
    public void add(Row row) {
        if (row.order() != null) {
            Objects.requireNonNull(firstGrouping).merge(row.order());
            return;
        }
        if (addsScores) {
            row.fields().put(SCORE, Value.of(row.score()));
        }
        first.add(row);
    }

    /// The first step, if it can take numbers in place of rows.
    public @Nullable Grouping numericGrouping() {
        return first instanceof Grouping grouping && grouping.takesNumbers() && !addsScores
                ? grouping
                : null;
    }

    public Page finish(long matches) {
        return first.finish(matches);
    }

    /// Replaces [#finish] at a shard, if the aggregation [is divisible][Aggregation#isDivisible].
    public List<Row> partialGroups() {
        return Objects.requireNonNull(firstGrouping).partialGroups();
    }

    /// The number of results that [#take] would return.
    public int available() {
        return results.size();
    }

    /// Whether a stream has reached its LIMIT.
    public boolean isFull() {
        return window != null && window.isFull();
    }

    /// Removes the results so far from a stream. Its total lacks the rows that were filtered so
    /// far.
    public Page take(long matches) {
        var page = new Page(matches - dropped, List.copyOf(results));
        results.forEach(row -> budget.hold(-row.weight()));
        results.clear();
        return page;
    }
}
