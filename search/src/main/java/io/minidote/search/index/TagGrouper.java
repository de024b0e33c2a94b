package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.search.aggregate.Grouping;
import io.minidote.search.query.Projection;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.Column;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Value;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleConsumer;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.SortedDocValues;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.NumericUtils;
import org.jspecify.annotations.Nullable;

/// Counts and sums by tags without making rows. In a leaf, the ordinals of a document's tags lead
/// to the reducers of its group.
final class TagGrouper {

    /// The maximum of combinations of ordinals in a leaf.
    private static final int MOST_SLOTS = 1 << 18;

    private record Stored(Column column, Attribute field) {}

    private final Grouping grouping;
    private final List<Stored> tags = new ArrayList<>();

    /// The numeric field of each reducer; null for a count.
    private final List<@Nullable Attribute> sources = new ArrayList<>();

    private TagGrouper(Grouping grouping) {
        this.grouping = grouping;
    }

    /// Null unless doc values have the texts of the groups and the numbers of the reducers.
    static @Nullable TagGrouper of(
            Definition definition, Projection projection, Grouping grouping) {
        var grouper = new TagGrouper(grouping);
        for (var name : grouping.properties()) {
            var tag = find(definition, projection, name, false);
            if (tag == null) {
                return null;
            }
            grouper.tags.add(tag);
        }
        for (var name : grouping.sources()) {
            var number = name.isEmpty() ? null : find(definition, projection, name.get(), true);
            if (name.isPresent() && number == null) {
                return null;
            }
            grouper.sources.add(number == null ? null : number.field);
        }
        return grouper;
    }

    private static @Nullable Stored find(
            Definition definition, Projection projection, Bytes name, boolean isNumeric) {
        for (var column : projection.columns()) {
            var field =
                    column.name().equals(name) ? LeafColumn.attribute(definition, column) : null;
            if (field != null && (field.type() == Attribute.Type.NUMERIC) == isNumeric) {
                return new Stored(column, field);
            }
        }
        return null;
    }

    /// @param irregular gets the matches that need a row, such as those with a long tag or a JSON
    ///   array of numbers
    void group(
            LeafReader reader, FixedBitSet matches, SearchBudget budget, Snapshot.Visitor irregular)
            throws IOException {
        var leaf = new Leaf(reader);
        budget.hold(4L * leaf.slots.length);
        var documents = new BitSetIterator(matches, 0);
        for (var document = documents.nextDoc();
                document != DocIdSetIterator.NO_MORE_DOCS;
                document = documents.nextDoc()) {
            budget.step();
            if (leaf.slots.length == 0 || !leaf.add(document)) {
                irregular.visit(document, 0);
            }
        }
        budget.hold(-4L * leaf.slots.length);
    }

    private final class Leaf {

        private final SortedDocValues[] texts = new SortedDocValues[tags.size()];

        /// The number of ordinals of each tag, and one for its absence.
        private final int[] sizes = new int[texts.length];

        private final int[] ordinals = new int[texts.length];
        private final @Nullable NumericDocValues[] numbers = new NumericDocValues[sources.size()];

        /// The reducers for each combination of ordinals; empty if all matches need rows.
        private final DoubleConsumer[][] slots;

        Leaf(LeafReader reader) throws IOException {
            var combinations = 1.0;
            for (var i = 0; i < texts.length; i++) {
                texts[i] = DocValues.getSorted(reader, Layout.column(tags.get(i).field));
                sizes[i] = texts[i].getValueCount() + 1;
                combinations *= sizes[i];
            }
            var isRegular = combinations <= MOST_SLOTS;
            for (var i = 0; i < numbers.length; i++) {
                var field = sources.get(i);
                if (field != null) {
                    numbers[i] =
                            DocValues.unwrapSingleton(
                                    DocValues.getSortedNumeric(reader, field.id()));
                    isRegular &=
                            numbers[i] != null
                                    && hasOnlyNulls(
                                            DocValues.getSorted(reader, Layout.column(field)),
                                            field);
                }
            }
            slots = new DoubleConsumer[isRegular ? (int) combinations : 0][];
        }

        /// The column of a numeric field has the JSON values that are no plain numbers. A single
        /// null adds nothing.
        private static boolean hasOnlyNulls(SortedDocValues others, Attribute field)
                throws IOException {
            return others.getValueCount() == 0
                    || others.getValueCount() == 1
                            && field.path() != null
                            && field.path().isSingle()
                            && LeafColumn.decode(Column.sorted(field), others.lookupOrd(0))
                                    instanceof Value.Null;
        }

        boolean add(int document) throws IOException {
            var slot = 0;
            for (var i = 0; i < texts.length; i++) {
                ordinals[i] = texts[i].advanceExact(document) ? texts[i].ordValue() : -1;
                slot = slot * sizes[i] + ordinals[i] + 1;
            }
            if (slots[slot] == null && !resolve(slot)) {
                return false;
            }
            var reducers = slots[slot];
            for (var i = 0; i < reducers.length; i++) {
                var source = numbers[i];
                if (source == null) {
                    reducers[i].accept(0);
                } else if (source.advanceExact(document)) {
                    reducers[i].accept(NumericUtils.sortableLongToDouble(source.longValue()));
                }
            }
            return true;
        }

        private boolean resolve(int slot) throws IOException {
            var values = new Value[texts.length];
            for (var i = 0; i < values.length; i++) {
                var value =
                        ordinals[i] < 0
                                ? Value.nil()
                                : LeafColumn.decode(
                                        tags.get(i).column, texts[i].lookupOrd(ordinals[i]));
                if (value == null) {
                    return false;
                }
                values[i] = value;
            }
            slots[slot] = grouping.reducersOf(values);
            return true;
        }
    }
}
