package io.minidote.search.index;

import io.minidote.search.query.SearchBudget;
import java.io.IOException;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.FilterDocIdSetIterator;
import org.apache.lucene.search.FilterWeight;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.QueryVisitor;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.ScorerSupplier;
import org.apache.lucene.search.TwoPhaseIterator;
import org.apache.lucene.search.Weight;
import org.jspecify.annotations.Nullable;

/// Counts the scorers of a query against the time and the memory of its request.
final class MeteredQuery extends Query {

    /// A sparse set of documents takes this much for each, while it is sorted.
    private static final int BYTES_PER_MATCH = 16;

    private final Query inner;
    private final SearchBudget budget;
    private final boolean buildsSet;
    private final boolean countsSteps;

    /// @param buildsSet whether a scorer collects all matches of its leaf at once
    /// @param countsSteps whether each move of a scorer counts. Nested scorers can pass a whole
    ///   leaf without a match
    MeteredQuery(Query inner, SearchBudget budget, boolean buildsSet, boolean countsSteps) {
        this.inner = inner;
        this.budget = budget;
        this.buildsSet = buildsSet;
        this.countsSteps = countsSteps;
    }

    @Override
    public Query rewrite(IndexSearcher searcher) {
        budget.step();
        return this;
    }

    @Override
    public Weight createWeight(IndexSearcher searcher, ScoreMode mode, float boost)
            throws IOException {
        budget.check();
        return new MeteredWeight(searcher.createWeight(searcher.rewrite(inner), mode, boost));
    }

    private final class MeteredWeight extends FilterWeight {

        /// The largest set so far. Leaves are searched one at a time.
        private long held;

        MeteredWeight(Weight weight) {
            super(MeteredQuery.this, weight);
        }

        @Override
        public @Nullable ScorerSupplier scorerSupplier(LeafReaderContext leaf) throws IOException {
            budget.check();
            var supplier = in.scorerSupplier(leaf);
            if (supplier == null) {
                return null;
            }
            if (buildsSet) {
                var size = leaf.reader().maxDoc();
                var bytes =
                        Math.min(
                                size / Byte.SIZE,
                                BYTES_PER_MATCH * Math.min(size, supplier.cost()));
                budget.hold(Math.max(0, bytes - held));
                held = Math.max(held, bytes);
            }
            return new ScorerSupplier() {
                @Override
                public Scorer get(long leadCost) throws IOException {
                    budget.check();
                    var scorer = supplier.get(leadCost);
                    return countsSteps ? new MeteredScorer(scorer) : scorer;
                }

                @Override
                public long cost() {
                    return supplier.cost();
                }
            };
        }
    }

    private final class MeteredScorer extends Scorer {

        private final Scorer scorer;
        private final @Nullable TwoPhaseIterator phases;
        private final DocIdSetIterator documents;

        MeteredScorer(Scorer scorer) {
            this.scorer = scorer;
            var given = scorer.twoPhaseIterator();
            phases = given == null ? null : metered(given);
            documents =
                    phases == null
                            ? metered(scorer.iterator())
                            : TwoPhaseIterator.asDocIdSetIterator(phases);
        }

        @Override
        public int docID() {
            return scorer.docID();
        }

        @Override
        public DocIdSetIterator iterator() {
            return documents;
        }

        @Override
        public @Nullable TwoPhaseIterator twoPhaseIterator() {
            return phases;
        }

        @Override
        public float score() throws IOException {
            return scorer.score();
        }

        @Override
        public float getMaxScore(int upTo) {
            return Float.POSITIVE_INFINITY;
        }
    }

    private TwoPhaseIterator metered(TwoPhaseIterator phases) {
        return new TwoPhaseIterator(metered(phases.approximation())) {
            @Override
            public boolean matches() throws IOException {
                return phases.matches();
            }

            @Override
            public float matchCost() {
                return phases.matchCost();
            }
        };
    }

    private DocIdSetIterator metered(DocIdSetIterator documents) {
        return new FilterDocIdSetIterator(documents) {
            @Override
            public int nextDoc() throws IOException {
                budget.step();
                return in.nextDoc();
            }

            @Override
            public int advance(int target) throws IOException {
                budget.step();
                return in.advance(target);
            }
        };
    }

    @Override
    public void visit(QueryVisitor visitor) {
        visitor.visitLeaf(this);
    }

    @Override
    public String toString(String field) {
        return inner.toString(field);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MeteredQuery metered && inner.equals(metered.inner);
    }

    @Override
    public int hashCode() {
        return inner.hashCode();
    }

    /// Meters the innermost parts of one query.
    static final class Meter {

        /// Up to this number of scorers, the checks between windows of documents are enough.
        private static final int FEW = 24;

        private static final int BYTES_PER_SCORER = 2_048;

        private final SearchBudget budget;
        private int scorers;

        Meter(SearchBudget budget) {
            this.budget = budget;
        }

        /// For a query that reads the documents of some terms one by one.
        Query postings(Query query, int terms) {
            return count(terms) ? new MeteredQuery(query, budget, false, true) : query;
        }

        /// For a query that collects its matches in a set.
        Query set(Query query) {
            return new MeteredQuery(query, budget, true, count(1));
        }

        private boolean count(int more) {
            budget.check();
            budget.hold((long) more * BYTES_PER_SCORER);
            scorers += more;
            return scorers > FEW;
        }
    }
}
