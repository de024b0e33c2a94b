package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.json.JsonValue;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.Column;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Source;
import io.minidote.search.schema.Value;
import java.io.IOException;
import java.util.List;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.SortedDocValuesField;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.SortedDocValues;
import org.apache.lucene.index.SortedNumericDocValues;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.IOSupplier;
import org.apache.lucene.util.NumericUtils;
import org.jspecify.annotations.Nullable;

/// The values of one attribute in a leaf, from Lucene's doc values. They equal those of
/// [Source#read], and spare aggregations the reading of each document.
final class LeafColumn {

    /// A longer text is read from the document.
    private static final int LONGEST = 256;

    private static final int MOST_CACHED = 1 << 17;

    // The first byte of a doc value.
    private static final byte IN_DOCUMENT = 0;
    private static final byte TEXT = 1;
    private static final byte FALSE = 2;
    private static final byte TRUE = 3;
    private static final byte NULL = 4;

    private final Column column;
    private final SortedDocValues values;
    private final SearchBudget budget;

    /// The decoded values by their ordinal; empty if most values occur only once.
    private final @Nullable Value[] cache;

    private final SortedNumericDocValues numbers;
    private long held;

    LeafColumn(LeafReader reader, Column column, Attribute field, SearchBudget budget)
            throws IOException {
        this.column = column;
        this.budget = budget;
        values = DocValues.getSorted(reader, Layout.column(field));
        numbers =
                field.type() == Attribute.Type.NUMERIC
                        ? DocValues.getSortedNumeric(reader, field.id())
                        : DocValues.emptySortedNumeric();
        var count = values.getValueCount();
        cache = new Value[count > reader.maxDoc() / 2 ? 0 : Math.min(count, MOST_CACHED)];
        hold(4L * cache.length);
    }

    private static boolean isKept(Attribute field) {
        return field.has(Attribute.Flag.SORTABLE)
                || field.isIndexedAs(Attribute.Type.TAG)
                || field.isIndexedAs(Attribute.Type.NUMERIC);
    }

    /// The attribute whose doc values have a column; null if there is none.
    static @Nullable Attribute attribute(Definition definition, Column column) {
        return definition.attributes().stream()
                .filter(field ->
                        isKept(field)
                                && field.identifier().equals(column.identifier())
                                && !field.identifier().equals(Column.KEY)
                                && (field.path() == null) == (column.path() == null)
                                && (field.type() == Attribute.Type.NUMERIC)
                                        == (column.form() == Column.Form.NUMBER))
                .findFirst()
                .orElse(null);
    }

    /// A long value stays in the document, and needs no copy.
    static void write(Attribute field, JsonValue match, List<Field> document) {
        if (!isKept(field)) {
            return;
        }
        var length = match.kind() == JsonValue.Kind.STRING ? match.stringLength() : match.length();
        if (!match.kind().isNumber() && length > LONGEST) {
            document.add(
                    new SortedDocValuesField(
                            Layout.column(field), new BytesRef(new byte[] {IN_DOCUMENT})));
        } else {
            write(field, Value.of(match), document);
        }
    }

    /// A numeric field has its plain numbers as doc values already.
    ///
    /// @param value the field of a hash, or the first match of a path
    static void write(Attribute field, Value value, List<Field> document) {
        if (!isKept(field)
                || field.type() == Attribute.Type.NUMERIC
                        && (field.path() == null || value instanceof Value.Real)) {
            return;
        }
        var encoded = new BytesRefBuilder();
        switch (value) {
            case Value.Text(var text) when text.length() <= LONGEST -> {
                encoded.append(TEXT);
                encoded.append(text.toArray(), 0, text.length());
            }
            case Value.Real truth -> encoded.append(truth.isTrue() ? TRUE : FALSE);
            case Value.Null _ -> encoded.append(NULL);
            default -> encoded.append(IN_DOCUMENT);
        }
        document.add(new SortedDocValuesField(Layout.column(field), encoded.get()));
    }

    /// Null if the document lacks the value. Documents are asked for in ascending order.
    @Nullable Value read(int document, IOSupplier<Source> source) throws IOException {
        if (!values.advanceExact(document)) {
            if (!numbers.advanceExact(document)) {
                return null;
            }
            return numbers.docValueCount() == 1
                    ? Value.of(NumericUtils.sortableLongToDouble(numbers.nextValue()))
                    : source.get().read(column, budget::reserve);
        }
        var ordinal = values.ordValue();
        var value = ordinal < cache.length ? cache[ordinal] : null;
        if (value == null) {
            value = decode(column, values.lookupOrd(ordinal));
            if (value != null && ordinal < cache.length && budget.hasPlenty(held)) {
                hold(value.weight());
                cache[ordinal] = value;
            }
        }
        return value != null ? value : source.get().read(column, budget::reserve);
    }

    /// Null if only the document has the value.
    static @Nullable Value decode(Column column, BytesRef encoded) {
        return switch (encoded.bytes[encoded.offset]) {
            case TEXT ->
                    column.value(
                            Bytes.copyOf(
                                    encoded.bytes,
                                    encoded.offset + 1,
                                    encoded.offset + encoded.length));
            case FALSE -> Value.of(false);
            case TRUE -> Value.of(true);
            case NULL -> Value.nil();
            default -> null;
        };
    }

    private void hold(long bytes) {
        held += bytes;
        budget.hold(bytes);
    }

    /// Gives the memory of the cache back.
    void release() {
        hold(-held);
    }
}
