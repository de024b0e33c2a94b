package io.minidote.search.index;

import io.minidote.search.query.SearchBudget;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiReader;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.LeafCollector;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.Scorable;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.SparseFixedBitSet;
import org.jspecify.annotations.Nullable;

/// The documents of one view: the files, and a small index for each changed key. Immutable.
///
/// @param live for each leaf its documents that count; null for all
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
record Snapshot(IndexSearcher searcher, @Nullable Bits[] live) {

    /// The number of documents between two checks of the time.
    private static final int WINDOW = 16_384;

    static {
        // The size of a query and search.memory limit the clauses.
        IndexSearcher.setMaxClauseCount(Integer.MAX_VALUE);
    }

    /// Gets the matches in one leaf, in ascending order.
    @FunctionalInterface
    interface Visitor {
        void visit(int document, float score) throws IOException;
    }

    /// A pass over one leaf, in portions.
    interface Scan {

        /// Visits the matches among the next documents; false if the leaf had ended.
        boolean advance(int documents) throws IOException;
    }

    /// @param hidden documents of `files`, in ascending order
    static Snapshot of(DirectoryReader files, int[] hidden, List<IndexReader> added)
            throws IOException {
        var readers = Stream.concat(Stream.of(files), added.stream()).toArray(IndexReader[]::new);
        // It takes no reference, and is never closed: the users of `files` hold theirs.
        var searcher = new IndexSearcher(added.isEmpty() ? files : new MultiReader(readers));
        searcher.setQueryCache(null);
        searcher.setSimilarity(TextQueries.WITHOUT_RARITY);
        @Nullable Bits[] live = new Bits[searcher.getLeafContexts().size()];
        var next = 0;
        for (var leaf : files.leaves()) {
            var size = leaf.reader().maxDoc();
            live[leaf.ord] = leaf.reader().getLiveDocs();
            if (next < hidden.length && hidden[next] < leaf.docBase + size) {
                var without = new SparseFixedBitSet(size);
                while (next < hidden.length && hidden[next] < leaf.docBase + size) {
                    without.set(hidden[next++] - leaf.docBase);
                }
                live[leaf.ord] = new Without(live[leaf.ord], without);
            }
        }
        return new Snapshot(searcher, live);
    }

    private record Without(@Nullable Bits live, Bits hidden) implements Bits {
        @Override
        public boolean get(int document) {
            return !hidden.get(document) && (live == null || live.get(document));
        }

        @Override
        public int length() {
            return hidden.length();
        }
    }

    List<LeafReaderContext> leaves() {
        return searcher.getLeafContexts();
    }

    Weight weigh(Query query, boolean scores) throws IOException {
        return searcher.createWeight(
                searcher.rewrite(query),
                scores ? ScoreMode.COMPLETE : ScoreMode.COMPLETE_NO_SCORES,
                1);
    }

    void forEach(
            Weight weight,
            boolean scores,
            LeafReaderContext leaf,
            SearchBudget budget,
            Visitor visitor)
            throws IOException {
        var scan = scan(weight, scores, leaf, budget, visitor);
        while (scan.advance(WINDOW)) {
            // The visitor gets the matches.
        }
    }

    FixedBitSet matches(Weight weight, LeafReaderContext leaf, SearchBudget budget)
            throws IOException {
        var matches = new FixedBitSet(leaf.reader().maxDoc());
        var scorer = weight.scorer(leaf);
        var documents = scorer == null ? DocIdSetIterator.empty() : scorer.iterator();
        for (documents.nextDoc(); documents.docID() < matches.length(); budget.check()) {
            documents.intoBitSet(
                    Math.min(matches.length(), documents.docID() + WINDOW), matches, 0);
        }
        var counted = live[leaf.ord];
        if (counted != null) {
            counted.applyMask(matches, 0);
        }
        return matches;
    }

    Scan scan(
            Weight weight,
            boolean scores,
            LeafReaderContext leaf,
            SearchBudget budget,
            Visitor visitor)
            throws IOException {
        var scorer = weight.bulkScorer(leaf);
        var collector =
                new LeafCollector() {
                    private @Nullable Scorable current;

                    @Override
                    public void setScorer(Scorable given) {
                        current = scores ? given : null;
                    }

                    @Override
                    public void collect(int document) throws IOException {
                        budget.step();
                        visitor.visit(document, current == null ? 0 : current.score());
                    }
                };
        var size = leaf.reader().maxDoc();
        var next = new int[1];
        return documents -> {
            budget.check();
            if (scorer == null || next[0] >= size) {
                return false;
            }
            next[0] =
                    scorer.score(
                            collector,
                            live[leaf.ord],
                            next[0],
                            Math.min(size, next[0] + documents));
            return true;
        };
    }
}
