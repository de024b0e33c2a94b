package io.minidote.search.query;

import io.minidote.base.Bytes;
import io.minidote.search.schema.Value;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// A matching document, or a group of an aggregation.
///
/// @param key for a group its rank, which decides ties
/// @param distance that of a KNN query; otherwise 0
/// @param order the value by which a search sorts it
/// @param fields the steps of an aggregation add to them
public record Row(
        Bytes key,
        double score,
        double distance,
        @Nullable Value order,
        SequencedMap<Bytes, Value> fields) {

    public static final Comparator<Row> BY_DISTANCE =
            Comparator.comparingDouble(Row::distance).thenComparing(Row::key);

    public static Row ofGroup(int rank, SequencedMap<Bytes, Value> fields) {
        return new Row(
                Bytes.owning(ByteBuffer.allocate(Integer.BYTES).putInt(rank).array()),
                0,
                0,
                null,
                fields);
    }

    /// Its approximate memory.
    public long weight() {
        var weight = 200L + key.length() + (order == null ? 0 : order.weight());
        for (var value : fields.values()) {
            weight += 64 + value.weight();
        }
        return weight;
    }
}
