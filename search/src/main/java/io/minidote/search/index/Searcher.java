package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.search.aggregate.Aggregation;
import io.minidote.search.aggregate.Pipeline;
import io.minidote.search.query.BestRows;
import io.minidote.search.query.Clause;
import io.minidote.search.query.Page;
import io.minidote.search.query.Projection;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.query.SearchRequest;
import io.minidote.search.query.Selection;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.Column;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Source;
import io.minidote.search.schema.Value;
import io.minidote.state.View;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.index.Terms;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.IOConsumer;
import org.jspecify.annotations.Nullable;

/// Runs the requests of one user on one index and view. Contents always come from the view.
public final class Searcher {

    /// An aggregation that needs no order still gets this number of matches in the order of their
    /// keys. So small results are equal at all replicas, down to lists and rounded sums.
    private static final int ORDERED_BATCH = 4_096;

    /// The documents that a stream examines at once.
    private static final int STREAMED_WINDOW = 128;

    /// @param failedKey one of the failures that the user may read; empty if there is none
    /// @param error the reason of that failure
    public record Counts(long documents, long failures, Bytes failedKey, Bytes error) {}

    private final View view;
    private final Bytes bucket;
    private final Definition definition;
    private final Snapshot snapshot;
    private final Visibility user;
    private final boolean seesAll;
    private final SearchBudget budget;

    Searcher(
            View view,
            Bytes bucket,
            Definition definition,
            Snapshot snapshot,
            Visibility user,
            SearchBudget budget) {
        this.view = view;
        this.bucket = bucket;
        this.definition = definition;
        this.snapshot = snapshot;
        this.user = user;
        this.budget = budget;
        seesAll = user.covers(definition);
    }

    /// The matches from `offset` on, in the order of the request.
    public Page search(SearchRequest request, int offset, int count) throws IOException {
        var selection = request.selection();
        var sortBy = request.sortBy();
        var byScore = sortBy == null && selection.nearest() == null;
        var best = new BestRows(request.order(), (long) offset + count, budget);
        var orders = orders(selection, sortBy);
        var total =
                forEach(
                        selection,
                        count > 0 && (byScore || request.showsScores()),
                        hit -> {
                            if (count == 0) {
                                return;
                            }
                            var order = orders.of(hit);
                            var last = best.last();
                            if (last != null && (byScore || sortBy != null)) {
                                var rank =
                                        byScore
                                                ? Double.compare(last.score(), hit.score())
                                                : Value.compare(
                                                        order, last.order(), request.descends());
                                if (rank > 0
                                        || rank == 0
                                                && hit.key().compareTo(last.key()) < 0
                                                        == request.descends()) {
                                    return;
                                }
                            }
                            best.add(hit.row(order));
                        });
        var rows = new ArrayList<Row>();
        for (var row : new Page(total, best.drain()).slice(offset, count).rows()) {
            rows.add(load(row, request.projection()));
            budget.hold(rows.getLast().weight());
        }
        return new Page(total, rows);
    }

    private interface Orders {
        @Nullable Value of(Hit hit) throws IOException;
    }

    private Orders orders(Selection selection, @Nullable Bytes sortBy) {
        if (sortBy == null) {
            return _ -> null;
        }
        var field = definition.attribute(sortBy);
        if (field == null) {
            var index = selection.distance(sortBy);
            return hit -> hit.distance(index);
        }
        if (field.isIndexedAs(Attribute.Type.NUMERIC) || field.has(Attribute.Flag.SORTABLE)) {
            return hit -> hit.sorted(field);
        }
        var column = Column.sorted(field);
        return hit -> {
            var value = source(hit.key()).read(column, budget::reserve);
            return value instanceof Value.Null ? null : value;
        };
    }

    /// Passes the matches of an aggregation to its steps.
    ///
    /// @return the number of matches
    public long feed(Aggregation aggregation, Pipeline steps) throws IOException {
        var selection = aggregation.selection();
        var grouping = selection.distances().isEmpty() ? steps.numericGrouping() : null;
        var grouper =
                grouping == null
                        ? null
                        : TagGrouper.of(definition, aggregation.projection(), grouping);
        if (grouper == null) {
            return feed(aggregation, false, steps::add);
        }
        var weight = LuceneQueries.weigh(definition, selection, snapshot, false, budget);
        var matches = new ArrayList<FixedBitSet>();
        for (var leaf : snapshot.leaves()) {
            budget.hold(leaf.reader().maxDoc() / Byte.SIZE);
            matches.add(matches(weight, leaf));
        }
        var total = matches.stream().mapToLong(FixedBitSet::cardinality).sum();
        if (total <= ORDERED_BATCH) {
            return feed(aggregation, false, steps::add);
        }
        var rows = new RowReader(definition, aggregation, this::source, budget);
        for (var leaf : snapshot.leaves()) {
            var hit = new Hit(leaf.reader(), selection, definition);
            grouper.group(
                    leaf.reader(),
                    matches.get(leaf.ord),
                    budget,
                    (document, _) -> steps.add(rows.read(hit.moveTo(document, 0), false)));
        }
        return total;
    }

    /// Passes the rows with which an aggregation begins.
    ///
    /// @param isKept whether `next` keeps the rows instead of running the steps
    /// @return the number of matches
    public long feed(Aggregation aggregation, boolean isKept, Consumer<Row> next) {
        var selection = aggregation.selection();
        var projection = aggregation.projection();
        var ordered = selection.nearest() != null ? Long.MAX_VALUE : aggregation.orderedRows();
        var best = new BestRows(Row.BY_DISTANCE, ordered == 0 ? ORDERED_BATCH : ordered, budget);
        var columns =
                projection.loadsAll() || !selection.distances().isEmpty()
                        ? null
                        : new RowReader(definition, aggregation, this::source, budget);

        try {
            var total =
                    forEach(
                            selection,
                            aggregation.addsScores(),
                            hit -> {
                                if (ordered == 0 && best.last() != null) {
                                    next.accept(
                                            columns == null
                                                    ? load(hit.row(null), projection)
                                                    : columns.read(hit, isKept));
                                } else {
                                    best.add(hit.row(null));
                                }
                            });
            best.drain().forEach(row -> next.accept(load(row, projection)));
            return total;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// The matches of an aggregation that [can stream][Aggregation#canStream].
    public Matches stream(Aggregation aggregation) throws IOException {
        return new Matches(aggregation);
    }

    /// Loads one match at a time. A few matches are in the order of their keys, and more in that of
    /// the files.
    public final class Matches {

        /// The maximum of matches that are ordered by key.
        public static final int FEW = 1_000;

        private final Selection selection;
        private final Projection projection;
        private final boolean scores;
        private final Weight weight;
        private final Deque<Row> found = new ArrayDeque<>();
        private final Iterator<LeafReaderContext> leaves = snapshot.leaves().iterator();
        private Snapshot.@Nullable Scan scan;
        private long total;

        private Matches(Aggregation aggregation) throws IOException {
            selection = aggregation.selection();
            projection = aggregation.projection();
            scores = aggregation.addsScores();
            weight = LuceneQueries.weigh(definition, selection, snapshot, scores, budget);
            for (var leaf : snapshot.leaves()) {
                snapshot.forEach(weight, false, leaf, budget, visible(leaf, (_, _) -> total++));
            }
            if (total <= FEW) {
                find(total);
                var sorted = found.stream().sorted(Row.BY_DISTANCE).toList();
                found.clear();
                found.addAll(sorted);
            }
        }

        public long total() {
            return total;
        }

        /// Null after the last.
        public @Nullable Row next() throws IOException {
            find(1);
            var row = found.poll();
            if (row == null) {
                return null;
            }
            budget.hold(-row.weight());
            return load(row, projection);
        }

        private void find(long wanted) throws IOException {
            while (found.size() < wanted) {
                if (scan != null && scan.advance(STREAMED_WINDOW)) {
                    continue;
                }
                if (!leaves.hasNext()) {
                    return;
                }
                var leaf = leaves.next();
                var hit = new Hit(leaf.reader(), selection, definition);
                scan =
                        snapshot.scan(
                                weight,
                                scores,
                                leaf,
                                budget,
                                visible(
                                        leaf,
                                        (document, score) -> {
                                            found.add(hit.moveTo(document, score).row(null));
                                            budget.hold(found.getLast().weight());
                                        }));
            }
        }
    }

    private Source source(Bytes key) {
        return Source.in(view, bucket, key, definition);
    }

    private Row load(Row row, Projection projection) {
        budget.step();
        var fields = new LinkedHashMap<Bytes, Value>();
        if (!projection.equals(Projection.NOTHING)) {
            var source = source(row.key());
            var held = new long[1];
            for (var column : projection.columns()) {
                var distance = row.fields().get(column.identifier());
                var value = distance != null ? distance : source.read(column, budget::reserve);
                budget.step();
                if (value != null) {
                    fields.put(column.name(), value);
                    budget.hold(value.weight());
                    held[0] += value.weight();
                }
            }
            if (projection.loadsAll()) {
                source.readAll(
                        budget::reserve,
                        (name, value) -> {
                            var weight = Price.LIST.of(1, name.length() + value.weight());
                            budget.step();
                            budget.hold(weight);
                            held[0] += weight;
                            fields.putIfAbsent(name, value);
                        });
            }
            budget.hold(-held[0]);
        }
        return new Row(row.key(), row.score(), row.distance(), row.order(), fields);
    }

    private long forEach(Selection selection, boolean scores, IOConsumer<Hit> action)
            throws IOException {
        var weight = LuceneQueries.weigh(definition, selection, snapshot, scores, budget);
        var nearest = selection.nearest();
        if (nearest != null) {
            return forEach(
                    nearest(
                            nearest,
                            selection.clause().equals(Clause.ALL) && seesAll ? null : weight),
                    selection,
                    scores ? weight : null,
                    action);
        }
        var total = new long[1];
        for (var leaf : snapshot.leaves()) {
            var hit = new Hit(leaf.reader(), selection, definition);
            snapshot.forEach(
                    weight,
                    scores,
                    leaf,
                    budget,
                    visible(
                            leaf,
                            (document, score) -> {
                                total[0]++;
                                action.accept(hit.moveTo(document, score));
                            }));
        }
        return total[0];
    }

    private long forEach(
            int[] documents, Selection selection, @Nullable Weight scores, IOConsumer<Hit> action)
            throws IOException {
        for (var next = 0; next < documents.length; ) {
            var leaf =
                    snapshot.leaves().get(ReaderUtil.subIndex(documents[next], snapshot.leaves()));
            var hit = new Hit(leaf.reader(), selection, definition);
            var scorer = scores == null ? null : scores.scorer(leaf);
            while (next < documents.length
                    && documents[next] < leaf.docBase + leaf.reader().maxDoc()) {
                budget.step();
                var document = documents[next++] - leaf.docBase;
                action.accept(
                        hit.moveTo(
                                document,
                                scorer != null && scorer.iterator().advance(document) == document
                                        ? scorer.score()
                                        : 0));
            }
        }
        return documents.length;
    }

    private Snapshot.Visitor visible(LeafReaderContext leaf, Snapshot.Visitor visitor) {
        if (seesAll) {
            return visitor;
        }
        var values = new LeafValues(leaf.reader());
        return (document, score) -> {
            if (user.allows().test(Layout.bytes(values.key(document)))) {
                visitor.visit(document, score);
            }
        };
    }

    private int[] nearest(Clause.Nearest query, @Nullable Weight filter) throws IOException {
        var neighbours = new Neighbours(query, budget);
        for (var leaf : snapshot.leaves()) {
            if (filter == null) {
                neighbours.search(leaf, snapshot.live()[leaf.ord], leaf.reader().numDocs());
            } else {
                var accepted = matches(filter, leaf);
                neighbours.search(leaf, accepted, accepted.cardinality());
            }
        }
        return neighbours.documents();
    }

    private FixedBitSet matches(Weight weight, LeafReaderContext leaf) throws IOException {
        if (seesAll) {
            return snapshot.matches(weight, leaf, budget);
        }
        var matches = new FixedBitSet(leaf.reader().maxDoc());
        snapshot.forEach(
                weight, false, leaf, budget, visible(leaf, (document, _) -> matches.set(document)));
        return matches;
    }

    /// The tags of the documents that the user may read.
    public SortedSet<Bytes> tags(Attribute field) throws IOException {
        var tags = new TreeSet<Bytes>();
        var all = snapshot.weigh(new TermQuery(Layout.INDEXED), false);
        for (var leaf : snapshot.leaves()) {
            var visible = matches(all, leaf);
            var terms = Terms.getTerms(leaf.reader(), field.id()).iterator();
            for (var term = terms.next(); term != null; term = terms.next()) {
                budget.step();
                if (hasAny(terms.postings(null, PostingsEnum.NONE), visible)
                        && tags.add(Layout.bytes(term))) {
                    budget.hold(80 + term.length);
                }
            }
            if (hasAny(leaf.reader().postings(Layout.empty(field)), visible)) {
                tags.add(Bytes.EMPTY);
            }
        }
        return tags;
    }

    private static boolean hasAny(@Nullable DocIdSetIterator documents, Bits visible)
            throws IOException {
        while (documents != null && documents.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
            if (visible.get(documents.docID())) {
                return true;
            }
        }
        return false;
    }

    /// The numbers include documents that the user may not read.
    public Counts counts() throws IOException {
        var indexed = snapshot.weigh(new TermQuery(Layout.INDEXED), false);
        var failed = snapshot.weigh(new TermQuery(Layout.FAILED), false);
        var counts = new long[2];
        var example = new Bytes[] {Bytes.EMPTY, Bytes.EMPTY};
        for (var leaf : snapshot.leaves()) {
            var values = new LeafValues(leaf.reader());
            var errors = DocValues.getBinary(leaf.reader(), Layout.ERROR);
            snapshot.forEach(indexed, false, leaf, budget, (_, _) -> counts[0]++);
            snapshot.forEach(
                    failed,
                    false,
                    leaf,
                    budget,
                    (document, _) -> {
                        counts[1]++;
                        var key = Layout.bytes(values.key(document));
                        if (user.allows().test(key) && errors.advanceExact(document)) {
                            example[0] = key;
                            example[1] = Layout.bytes(errors.binaryValue());
                        }
                    });
        }
        return new Counts(counts[0], counts[1], example[0], example[1]);
    }
}
