package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.search.query.Row;
import io.minidote.search.query.Selection;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Value;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Objects;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.SortedNumericDocValues;
import org.apache.lucene.util.NumericUtils;
import org.jspecify.annotations.Nullable;

/// The current match in one leaf. It reads values only when they are needed, because most matches
/// of a search are just counted.
final class Hit {

    private final LeafReader reader;
    private final Selection selection;
    private final Definition definition;
    private final LeafValues values;
    private @Nullable NumericDocValues factors;
    private @Nullable NumericDocValues numbers;
    private @Nullable SortedNumericDocValues single;
    private @Nullable BinaryDocValues texts;
    private int document;
    private double score;

    Hit(LeafReader reader, Selection selection, Definition definition) {
        this.reader = reader;
        this.selection = selection;
        this.definition = definition;
        values = new LeafValues(reader);
    }

    Hit moveTo(int next, float textScore) throws IOException {
        document = next;
        if (factors == null) {
            factors = DocValues.getNumeric(reader, Layout.SCORE);
        }
        score =
                textScore == 0
                        ? 0
                        : textScore
                                * (factors.advanceExact(next)
                                        ? Double.longBitsToDouble(factors.longValue())
                                        : definition.score());
        return this;
    }

    LeafReader reader() {
        return reader;
    }

    int document() {
        return document;
    }

    double score() {
        return score;
    }

    Bytes key() throws IOException {
        return Layout.bytes(values.key(document));
    }

    /// @param index in [Selection#distances]
    @Nullable Value distance(int index) throws IOException {
        var distance = values.distance(selection.distances().get(index), document);
        return Float.isNaN(distance) ? null : Value.of(distance);
    }

    /// @param field numeric or sortable, and the same in each call
    @Nullable Value sorted(Attribute field) throws IOException {
        if (field.type() == Attribute.Type.NUMERIC) {
            numbers =
                    numbers == null ? DocValues.getNumeric(reader, Layout.sorted(field)) : numbers;
            if (numbers.advanceExact(document)) {
                return Value.of(Double.longBitsToDouble(numbers.longValue()));
            }
            single = single == null ? DocValues.getSortedNumeric(reader, field.id()) : single;
            return single.advanceExact(document)
                    ? Value.of(NumericUtils.sortableLongToDouble(single.nextValue()))
                    : null;
        }
        texts = texts == null ? DocValues.getBinary(reader, Layout.sorted(field)) : texts;
        return texts.advanceExact(document)
                ? new Value.Text(Layout.bytes(texts.binaryValue()))
                : null;
    }

    /// A row whose only fields are the distances.
    Row row(@Nullable Value order) throws IOException {
        var fields = new LinkedHashMap<Bytes, Value>();
        for (var i = 0; i < selection.distances().size(); i++) {
            var distance = distance(i);
            if (distance != null) {
                fields.put(Objects.requireNonNull(selection.distances().get(i).name()), distance);
            }
        }
        var nearest =
                selection.nearest() == null
                        ? 0
                        : fields.firstEntry().getValue().number().orElseThrow();
        return new Row(key(), score, nearest, order, fields);
    }
}
