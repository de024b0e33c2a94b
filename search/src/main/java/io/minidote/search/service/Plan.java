package io.minidote.search.service;

import io.minidote.base.Bytes;
import io.minidote.search.aggregate.Aggregation;
import io.minidote.search.index.Searcher;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.query.SearchRequest;
import io.minidote.search.query.Selection;
import io.minidote.search.schema.Attribute;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Optional;
import java.util.stream.Stream;

/// A parsed [Lookup]. With shards, each computes a part, and the asked node merges the parts.
public sealed interface Plan {

    Page part(Searcher searcher, SearchBudget budget) throws IOException;

    /// The part in a smaller form for a sender that accepts it.
    default Page reducedPart(Searcher searcher, SearchBudget budget) throws IOException {
        return part(searcher, budget);
    }

    /// @param parts the rows and the totals of all parts
    default Page merge(Page parts, SearchBudget budget) {
        return parts;
    }

    /// The result without shards.
    default Page whole(Searcher searcher, SearchBudget budget) throws IOException {
        return part(searcher, budget);
    }

    /// Empty for `search.timeout`, and zero for no limit.
    default Optional<Duration> timeout() {
        return Optional.of(Duration.ZERO);
    }

    /// The rows in the order of a single index; of a KNN query only the nearest.
    private static Page nearest(Selection selection, Page parts) {
        var most = selection.nearest() == null ? Long.MAX_VALUE : selection.nearest().count();
        return new Page(
                Math.min(most, parts.total()),
                parts.rows().stream().sorted(Row.BY_DISTANCE).limit(most).toList());
    }

    record Find(SearchRequest request) implements Plan {
        @Override
        public Page whole(Searcher searcher, SearchBudget budget) throws IOException {
            return searcher.search(request, request.offset(), request.count());
        }

        @Override
        public Page part(Searcher searcher, SearchBudget budget) throws IOException {
            var nearest = request.selection().nearest();
            return searcher.search(
                    request,
                    0,
                    nearest == null ? request.offset() + request.count() : nearest.count());
        }

        @Override
        public Page merge(Page parts, SearchBudget budget) {
            var all = nearest(request.selection(), parts);
            return new Page(all.total(), all.rows().stream().sorted(request.order()).toList())
                    .slice(request.offset(), request.count());
        }

        @Override
        public Optional<Duration> timeout() {
            return request.selection().options().timeout();
        }
    }

    record Aggregate(Aggregation request) implements Plan {
        @Override
        public Page whole(Searcher searcher, SearchBudget budget) throws IOException {
            var pipeline = request.start(false, budget);
            return pipeline.finish(searcher.feed(request, pipeline));
        }

        @Override
        public Page reducedPart(Searcher searcher, SearchBudget budget) throws IOException {
            if (!request.isDivisible()) {
                return part(searcher, budget);
            }
            var pipeline = request.start(false, budget);
            return new Page(searcher.feed(request, pipeline), pipeline.partialGroups());
        }

        @Override
        public Page part(Searcher searcher, SearchBudget budget) {
            var rows = new ArrayList<Row>();
            return new Page(
                    searcher.feed(
                            request,
                            true,
                            row -> {
                                budget.hold(row.weight());
                                rows.add(row);
                            }),
                    rows);
        }

        @Override
        public Page merge(Page parts, SearchBudget budget) {
            var all = nearest(request.selection(), parts);
            var pipeline = request.start(false, budget);
            all.rows().forEach(pipeline::add);
            return pipeline.finish(all.total());
        }

        @Override
        public Optional<Duration> timeout() {
            return request.selection().options().timeout();
        }
    }

    /// Its rows have the tags as their keys.
    record Tags(Attribute field) implements Plan {
        @Override
        public Page part(Searcher searcher, SearchBudget budget) throws IOException {
            return page(searcher.tags(field).stream());
        }

        @Override
        public Page merge(Page parts, SearchBudget budget) {
            return page(parts.rows().stream().map(Row::key).sorted().distinct());
        }

        private static Page page(Stream<Bytes> tags) {
            var rows =
                    tags.map(tag -> new Row(tag, 0, 0, null, Collections.emptySortedMap()))
                            .toList();
            return new Page(rows.size(), rows);
        }
    }

    /// See [IndexCounts].
    record Count() implements Plan {
        @Override
        public Page part(Searcher searcher, SearchBudget budget) throws IOException {
            return new IndexCounts(searcher.counts(), 1).page();
        }
    }
}
