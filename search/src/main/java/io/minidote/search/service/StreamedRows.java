package io.minidote.search.service;

import io.minidote.search.aggregate.Aggregation;
import io.minidote.search.aggregate.Pipeline;
import io.minidote.search.index.IndexView;
import io.minidote.search.index.Searcher;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Computes the rows of a cursor when they are read, from one view of each shard. Other shards send
/// their matches in portions, and the steps run here.
final class StreamedRows implements Cursors.Rows {

    /// A portion of a shard ends at this weight.
    private static final long PORTION = 256 << 10;

    private final IndexView view;
    private final Lookup lookup;
    private final Aggregation request;
    private final Supplier<Duration> timeout;
    private final SearchBudget budget;
    private final List<ShardCursor> shards = new ArrayList<>();

    /// Null if the node of another shard runs the steps.
    private final @Nullable Pipeline pipeline;

    /// The latest portion of each shard.
    private final Deque<Row> received = new ArrayDeque<>();

    private Searcher.@Nullable Matches matches;
    private Duration remaining = Duration.ZERO;
    private long total;
    private boolean hasEnded;

    /// @param budget is closed with these rows
    StreamedRows(
            IndexView view,
            Lookup lookup,
            Aggregation request,
            boolean runsSteps,
            Supplier<Duration> timeout,
            SearchBudget budget) {
        this.lookup = lookup;
        this.request = request;
        this.timeout = timeout;
        this.budget = budget;
        pipeline = runsSteps ? request.start(true, budget) : null;
        this.view = view.retained();
    }

    /// Only before the first read.
    void include(ShardCursor shard) {
        shards.add(shard);
    }

    @Override
    public Page read(int count, Executor workers) {
        remaining = timeout.get();
        var own = matches == null ? begin(workers) : matches;
        var steps = pipeline;
        if (steps == null) {
            var rows = work(workers, () -> portion(own, count));
            rows.forEach(row -> budget.hold(-row.weight()));
            return new Page(total, rows);
        }
        shards.forEach(shard -> shard.keepAlive(budget));
        while (!work(workers, () -> fill(steps, own, count))) {
            shards.forEach(shard -> shard.ask(ShardMessage.Next.Step.READ));
            var _ = receive(own, workers);
        }
        hasEnded = steps.available() < count;
        return steps.take(total);
    }

    private Searcher.Matches begin(Executor workers) {
        var own =
                work(
                        workers,
                        () ->
                                view.search(
                                        lookup.index(),
                                        lookup.user(),
                                        budget,
                                        searcher -> searcher.stream(request)));
        matches = own;
        total = own.total() + (shards.isEmpty() ? 0 : receive(own, workers));
        return own;
    }

    /// @return the number of all matches at the shards that have answered
    private long receive(Searcher.Matches own, Executor workers) {
        var rows = work(workers, () -> portion(own, Searcher.Matches.FEW));
        var elsewhere = 0L;
        for (var shard : shards) {
            var page = shard.receive(budget);
            elsewhere += page.total();
            rows.addAll(page.rows());
        }
        shards.removeIf(ShardCursor::hasEnded);
        rows.sort(Row.BY_DISTANCE);
        received.addAll(rows);
        return elsewhere;
    }

    private List<Row> portion(Searcher.Matches own, int count) throws IOException {
        var rows = new ArrayList<Row>();
        for (var weight = 0L; rows.size() < count && weight < PORTION; ) {
            var row = own.next();
            if (row == null) {
                hasEnded = pipeline == null;
                break;
            }
            budget.hold(row.weight());
            weight += row.weight();
            rows.add(row);
        }
        return rows;
    }

    /// @return false if it needs the next portions of the other shards
    private boolean fill(Pipeline steps, Searcher.Matches own, int count) throws IOException {
        while (steps.available() < count && !steps.isFull()) {
            var row = received.poll();
            if (row != null) {
                budget.hold(-row.weight());
            } else if (shards.isEmpty()) {
                row = own.next();
            }
            if (row == null) {
                return shards.isEmpty();
            }
            steps.add(row);
        }
        return true;
    }

    private <T> T work(Executor workers, IndexView.FileAccess<T> task) {
        return Calls.join(
                CompletableFuture.supplyAsync(
                        () -> {
                            budget.allow(remaining);
                            var result = view.guarded(lookup.index(), task);
                            remaining = budget.remaining();
                            return result;
                        },
                        workers));
    }

    @Override
    public boolean hasEnded() {
        return hasEnded;
    }

    boolean needsShards() {
        return !shards.isEmpty();
    }

    @Override
    public long memory() {
        return budget.trim();
    }

    @Override
    public void close() {
        shards.forEach(ShardCursor::close);
        budget.close();
        view.close();
    }
}
