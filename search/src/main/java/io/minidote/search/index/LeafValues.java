package io.minidote.search.index;

import io.minidote.search.query.Clause;
import io.minidote.search.schema.VectorSpace;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.VectorUtil;
import org.jspecify.annotations.Nullable;

/// The keys and distances of the documents in one leaf, which are asked for in ascending order.
final class LeafValues {

    private record Vectors(FloatVectorValues values, KnnVectorValues.DocIndexIterator documents) {}

    private final LeafReader reader;
    private final Map<String, Vectors> vectors = new HashMap<>();
    private @Nullable BinaryDocValues keys;

    LeafValues(LeafReader reader) {
        this.reader = reader;
    }

    /// Valid until the next call.
    BytesRef key(int document) throws IOException {
        if (keys == null) {
            keys = DocValues.getBinary(reader, Layout.KEY);
        }
        if (keys.docID() != document && !keys.advanceExact(document)) {
            throw new IOException("a document has no key");
        }
        return keys.binaryValue();
    }

    /// NaN for a document without a vector.
    float distance(Clause.Distance from, int document) throws IOException {
        var field = vectors.get(from.field().id());
        if (field == null) {
            var values = reader.getFloatVectorValues(from.field().id());
            if (values == null || values.size() == 0) {
                return Float.NaN;
            }
            field = new Vectors(values, values.iterator());
            vectors.put(from.field().id(), field);
        }
        if (field.documents.docID() < document) {
            field.documents.advance(document);
        }
        if (field.documents.docID() != document) {
            return Float.NaN;
        }
        var vector = field.values.vectorValue(field.documents.index());
        return from.field().space().metric() == VectorSpace.Metric.L2
                ? VectorUtil.squareDistance(from.vector(), vector)
                : 1 - VectorUtil.dotProduct(from.vector(), vector);
    }
}
