package io.minidote.search.service;

import io.minidote.base.Bytes;
import io.minidote.search.aggregate.Aggregation;
import io.minidote.search.index.Searcher;
import io.minidote.search.query.Effort;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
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

    Page part(Searcher searcher, Effort effort) throws IOException;

    /// @param parts the rows and the totals of all parts
    default Page merge(Page parts, Effort effort) {
        return parts;
    }

    /// The result without shards.
    default Page whole(Searcher searcher, Effort effort) throws IOException {
        return part(searcher, effort);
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
        public Page whole(Searcher searcher, Effort effort) throws IOException {
            return searcher.search(request, request.offset(), request.count());
        }

        @Override
        public Page part(Searcher searcher, Effort effort) throws IOException {
            var nearest = request.selection().nearest();
            return searcher.search(
                    request,
                    0,
                    nearest == null ? request.offset() + request.count() : nearest.count());
        }

        @Override
        public Page merge(Page parts, Effort effort) {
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
        public Page whole(Searcher searcher, Effort effort) {
            return request.run(first -> searcher.feed(request, first), effort);
        }

        @Override
        public Page part(Searcher searcher, Effort effort) {
            var rows = new ArrayList<Row>();
            return new Page(
                    searcher.feed(
                            request,
                            row -> {
                                effort.hold(row.weight());
                                rows.add(row);
                            }),
                    rows);
        }

        @Override
        public Page merge(Page parts, Effort effort) {
            var all = nearest(request.selection(), parts);
            return request.run(
                    first -> {
                        all.rows().forEach(first);
                        return all.total();
                    },
                    effort);
        }

        @Override
        public Optional<Duration> timeout() {
            return request.selection().options().timeout();
        }
    }

    /// Its rows have the tags as their keys.
    record Tags(Attribute field) implements Plan {
        @Override
        public Page part(Searcher searcher, Effort effort) throws IOException {
            return page(searcher.tags(field).stream());
        }

        @Override
        public Page merge(Page parts, Effort effort) {
            return page(parts.rows().stream().map(Row::key).sorted().distinct());
        }

        private static Page page(Stream<Bytes> tags) {
            var rows =
                    tags.map(tag -> new Row(tag, 0, 0, null, Collections.emptySortedMap()))
                            .toList();
            return new Page(rows.size(), rows);
        }
    }

    /// See [Census].
    record Count() implements Plan {
        @Override
        public Page part(Searcher searcher, Effort effort) throws IOException {
            return new Census(searcher.counts(), 1).page();
        }
    }
}
