package io.minidote.search.index;

import io.minidote.search.schema.VectorSpace;
import java.io.IOException;
import org.apache.lucene.codecs.hnsw.FlatVectorScorerUtil;
import org.apache.lucene.codecs.hnsw.FlatVectorsScorer;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.util.VectorUtil;
import org.apache.lucene.util.hnsw.RandomVectorScorer;
import org.apache.lucene.util.hnsw.RandomVectorScorerSupplier;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;

/// Scores vectors in a graph by their negated distance or their product. Lucene's own scores add 1
/// to these, which makes all small values equal.
final class Closeness implements FlatVectorsScorer {

    /// Cosines are near 1 in any case, and Lucene computes them without a copy of the vector.
    static FlatVectorsScorer of(VectorSpace space) {
        return space.metric() == VectorSpace.Metric.COSINE
                ? FlatVectorScorerUtil.getLucene99FlatVectorsScorer()
                : new Closeness();
    }

    static VectorSimilarityFunction function(VectorSpace space) {
        return space.metric() == VectorSpace.Metric.L2
                ? VectorSimilarityFunction.EUCLIDEAN
                : VectorSimilarityFunction.MAXIMUM_INNER_PRODUCT;
    }

    @Override
    public RandomVectorScorerSupplier getRandomVectorScorerSupplier(
            VectorSimilarityFunction function, KnnVectorValues values) {
        return new RandomVectorScorerSupplier() {
            @Override
            public UpdateableRandomVectorScorer scorer() throws IOException {
                return getRandomVectorScorer(
                        function, values.copy(), new float[values.dimension()]);
            }

            @Override
            public RandomVectorScorerSupplier copy() {
                return this;
            }
        };
    }

    @Override
    public UpdateableRandomVectorScorer getRandomVectorScorer(
            VectorSimilarityFunction function, KnnVectorValues values, float[] target) {
        var vectors = (FloatVectorValues) values;
        return new UpdateableRandomVectorScorer.AbstractUpdateableRandomVectorScorer(values) {
            @Override
            public float score(int node) throws IOException {
                var vector = vectors.vectorValue(node);
                return function == VectorSimilarityFunction.EUCLIDEAN
                        ? -Math.min(Float.MAX_VALUE, VectorUtil.squareDistance(target, vector))
                        : VectorUtil.dotProduct(target, vector);
            }

            @Override
            public void setScoringOrdinal(int node) throws IOException {
                System.arraycopy(vectors.vectorValue(node), 0, target, 0, target.length);
            }
        };
    }

    @Override
    public RandomVectorScorer getRandomVectorScorer(
            VectorSimilarityFunction function, KnnVectorValues values, byte[] target) {
        throw new UnsupportedOperationException("all vectors are indexed as floats");
    }
}
