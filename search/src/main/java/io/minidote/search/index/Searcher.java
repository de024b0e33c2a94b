package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.search.aggregate.Aggregation;
import io.minidote.search.query.BestRows;
import io.minidote.search.query.Clause;
import io.minidote.search.query.Effort;
import io.minidote.search.query.Page;
import io.minidote.search.query.Projection;
import io.minidote.search.query.Row;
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
import java.util.ArrayList;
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

    /// @param failedKey one of the failures that the user may read; empty if there is none
    /// @param error the reason of that failure
    public record Counts(long documents, long failures, Bytes failedKey, Bytes error) {}

    private final View view;
    private final Bytes bucket;
    private final Definition definition;
    private final Snapshot snapshot;
    private final Visibility user;
    private final boolean seesAll;
    private final Effort effort;

    Searcher(
            View view,
            Bytes bucket,
            Definition definition,
            Snapshot snapshot,
            Visibility user,
            Effort effort) {
        this.view = view;
        this.bucket = bucket;
        this.definition = definition;
        this.snapshot = snapshot;
        this.user = user;
        this.effort = effort;
        seesAll = user.covers(definition);
    }

    /// The matches from `offset` on, in the order of the request.
    public Page search(SearchRequest request, int offset, int count) throws IOException {
        var selection = request.selection();
        var sortBy = request.sortBy();
        var byScore = sortBy == null && selection.nearest() == null;
        var best = new BestRows(request.order(), (long) offset + count, effort);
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
            effort.hold(rows.getLast().weight());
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
            var value = source(hit.key()).read(column);
            return value instanceof Value.Null ? null : value;
        };
    }

    /// Passes the rows with which an aggregation begins.
    ///
    /// @return the number of matches
    public long feed(Aggregation aggregation, Consumer<Row> next) {
        var selection = aggregation.selection();
        var projection = aggregation.projection();
        var ordered = selection.nearest() != null ? Long.MAX_VALUE : aggregation.orderedRows();
        var best = new BestRows(Row.BY_DISTANCE, ordered == 0 ? ORDERED_BATCH : ordered, effort);

        try {
            var total =
                    forEach(
                            selection,
                            aggregation.addsScores(),
                            hit -> {
                                if (ordered == 0 && best.last() != null) {
                                    next.accept(load(hit.row(null), projection));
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

    private Source source(Bytes key) {
        return Source.in(view, bucket, key, definition);
    }

    private Row load(Row row, Projection projection) {
        effort.step();
        var fields = new LinkedHashMap<Bytes, Value>();
        if (!projection.equals(Projection.NOTHING)) {
            var source = source(row.key());
            var held = 0L;
            for (var column : projection.columns()) {
                var distance = row.fields().get(column.identifier());
                var value = distance != null ? distance : source.read(column);
                effort.step();
                if (value != null) {
                    fields.put(column.name(), value);
                    effort.hold(value.weight());
                    held += value.weight();
                }
            }
            effort.hold(-held);
            if (projection.loadsAll()) {
                source.readAll(fields::putIfAbsent);
            }
        }
        return new Row(row.key(), row.score(), row.distance(), row.order(), fields);
    }

    private long forEach(Selection selection, boolean scores, IOConsumer<Hit> action)
            throws IOException {
        var weight =
                snapshot.weigh(
                        new LuceneQueries(definition, selection.options(), snapshot, effort)
                                .of(selection.clause(), 1),
                        scores);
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
                    effort,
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
                effort.step();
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
        var neighbours = new Neighbours(query, effort);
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
        var matches = new FixedBitSet(leaf.reader().maxDoc());
        snapshot.forEach(
                weight, false, leaf, effort, visible(leaf, (document, _) -> matches.set(document)));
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
                effort.step();
                if (hasAny(terms.postings(null, PostingsEnum.NONE), visible)
                        && tags.add(Layout.bytes(term))) {
                    effort.hold(80 + term.length);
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
            snapshot.forEach(indexed, false, leaf, effort, (_, _) -> counts[0]++);
            snapshot.forEach(
                    failed,
                    false,
                    leaf,
                    effort,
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
