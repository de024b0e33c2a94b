package io.minidote.search.index;

import java.io.IOException;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.ConstantScoreScorer;
import org.apache.lucene.search.ConstantScoreWeight;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.QueryVisitor;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.ScorerSupplier;
import org.apache.lucene.search.TwoPhaseIterator;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.IOFunction;
import org.jspecify.annotations.Nullable;

/// The matches of another query that pass a test. It has no score.
final class VerifiedQuery extends Query {

    /// Gets the documents of one leaf in ascending order.
    @FunctionalInterface
    interface Check {
        boolean passes(int document) throws IOException;
    }

    /// Lucene runs cheaper tests first.
    private static final float COST = 1_000;

    private final Query candidates;
    private final IOFunction<LeafReaderContext, Check> checks;

    VerifiedQuery(Query candidates, IOFunction<LeafReaderContext, Check> checks) {
        this.candidates = candidates;
        this.checks = checks;
    }

    @Override
    public Weight createWeight(IndexSearcher searcher, ScoreMode mode, float boost)
            throws IOException {
        var inner =
                searcher.createWeight(
                        searcher.rewrite(candidates), ScoreMode.COMPLETE_NO_SCORES, 1);
        return new ConstantScoreWeight(this, 0) {
            @Override
            public @Nullable ScorerSupplier scorerSupplier(LeafReaderContext leaf)
                    throws IOException {
                var scorer = inner.scorer(leaf);
                return scorer == null
                        ? null
                        : new DefaultScorerSupplier(
                                new ConstantScoreScorer(
                                        0, mode, verified(scorer.iterator(), checks.apply(leaf))));
            }

            @Override
            public boolean isCacheable(LeafReaderContext leaf) {
                return false;
            }
        };
    }

    private static TwoPhaseIterator verified(DocIdSetIterator documents, Check check) {
        return new TwoPhaseIterator(documents) {
            @Override
            public boolean matches() throws IOException {
                return check.passes(documents.docID());
            }

            @Override
            public float matchCost() {
                return COST;
            }
        };
    }

    @Override
    public void visit(QueryVisitor visitor) {
        visitor.visitLeaf(this);
    }

    @Override
    public String toString(String field) {
        return "verified(" + candidates + ")";
    }

    @Override
    public boolean equals(Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }
}
