package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.search.query.Clause;
import io.minidote.search.query.SearchBudget;
import java.io.IOException;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import org.apache.lucene.codecs.hnsw.HnswGraphProvider;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.CodecReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.TopKnnCollector;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.hnsw.HnswGraph;
import org.apache.lucene.util.hnsw.HnswGraphSearcher;
import org.jspecify.annotations.Nullable;

/// Finds the nearest documents of a KNN query, leaf by leaf. A graph only proposes candidates: all
/// distances are computed in the same way.
final class Neighbours {

    /// A walk in a graph visits about this number of vectors for each candidate.
    private static final int VISITS = 16;

    private record Neighbour(float distance, Bytes key, int document) {}

    private final Clause.Nearest query;
    private final SearchBudget budget;
    private final PriorityQueue<Neighbour> nearest =
            new PriorityQueue<>(
                    Comparator.comparingDouble(Neighbour::distance)
                            .thenComparing(Neighbour::key)
                            .reversed());

    Neighbours(Clause.Nearest query, SearchBudget budget) {
        this.query = query;
        this.budget = budget;
    }

    /// @param accepted null for all documents
    /// @param count their number, or a little more
    void search(LeafReaderContext leaf, @Nullable Bits accepted, int count) throws IOException {
        if (count == 0 || query.count() == 0) {
            return;
        }
        var values = new LeafValues(leaf.reader());
        var proposed = propose(leaf.reader(), accepted, count);
        if (proposed != null) {
            for (var document : proposed) {
                offer(leaf, values, document);
            }
        } else if (accepted instanceof FixedBitSet matches) {
            for (var each = new BitSetIterator(matches, count);
                    each.nextDoc() != DocIdSetIterator.NO_MORE_DOCS; ) {
                offer(leaf, values, each.docID());
            }
        } else {
            for (var document = 0; document < leaf.reader().maxDoc(); document++) {
                if (accepted == null || accepted.get(document)) {
                    offer(leaf, values, document);
                }
            }
        }
    }

    /// Null if a scan is cheaper, or if the graph leads to too few documents.
    private int @Nullable [] propose(LeafReader reader, @Nullable Bits accepted, int count)
            throws IOException {
        var field = query.distance().field();
        var candidates = Math.max(query.count(), query.candidates());
        if (!field.space().hasGraph()
                || count <= (double) candidates * VISITS * reader.maxDoc() / count) {
            return null;
        }
        var graph = graph(reader, field.id());
        if (graph.size() == 0) {
            return null;
        }
        var collector =
                new TopKnnCollector(candidates, count + 1) {
                    @Override
                    public boolean collect(int document, float similarity) {
                        budget.step();
                        return super.collect(document, similarity);
                    }
                };
        var scorer =
                Closeness.of(field.space())
                        .getRandomVectorScorer(
                                Closeness.function(field.space()),
                                reader.getFloatVectorValues(field.id()),
                                query.distance().vector());
        HnswGraphSearcher.search(scorer, collector, graph, scorer.getAcceptOrds(accepted));
        var found = collector.topDocs().scoreDocs;
        return collector.earlyTerminated() || found.length < query.count()
                ? null
                : Stream.of(found).mapToInt(each -> scorer.ordToDoc(each.doc)).sorted().toArray();
    }

    static HnswGraph graph(LeafReader reader, String field) throws IOException {
        return reader instanceof CodecReader segment
                        && segment.getVectorReader()
                                instanceof PerFieldKnnVectorsFormat.FieldsReader fields
                        && fields.getFieldReader(field) instanceof HnswGraphProvider graphs
                ? graphs.getGraph(field)
                : HnswGraph.EMPTY;
    }

    private void offer(LeafReaderContext leaf, LeafValues values, int document) throws IOException {
        budget.step();
        var distance = values.distance(query.distance(), document);
        var isFull = nearest.size() == query.count();
        if (!Float.isNaN(distance) && (!isFull || distance <= nearest.element().distance)) {
            var key = Layout.bytes(values.key(document));
            nearest.add(new Neighbour(distance, key, leaf.docBase + document));
            budget.hold(key.weight() + (isFull ? -nearest.remove().key.weight() : 32));
        }
    }

    /// In ascending order of their numbers.
    int[] documents() {
        return nearest.stream().mapToInt(Neighbour::document).sorted().toArray();
    }
}
