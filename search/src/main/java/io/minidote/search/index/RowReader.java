package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.search.aggregate.Aggregation;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Column;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Source;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.apache.lucene.util.IOSupplier;
import org.jspecify.annotations.Nullable;

/// Makes the rows of an aggregation from doc values. It reads a document only for other fields.
/// Matches arrive leaf by leaf, in ascending order.
final class RowReader {

    private final Definition definition;
    private final List<Column> columns;
    private final Function<Bytes, Source> documents;
    private final SearchBudget budget;
    private final @Nullable LeafColumn[] values;

    /// The row of all matches, if the aggregation keeps none.
    private final @Nullable Row reused;

    private final IOSupplier<Source> currentSource = this::source;
    private @Nullable Hit current;
    private @Nullable Source source;

    RowReader(
            Definition definition,
            Aggregation aggregation,
            Function<Bytes, Source> documents,
            SearchBudget budget) {
        this.definition = definition;
        this.documents = documents;
        this.budget = budget;
        columns = aggregation.projection().columns();
        values = new LeafColumn[columns.size()];
        reused =
                aggregation.groupsFirst() && !aggregation.addsScores()
                        ? new Row(Bytes.EMPTY, 0, 0, null, new LinkedHashMap<>())
                        : null;
    }

    /// @param isKept whether the caller keeps the row
    Row read(Hit hit, boolean isKept) throws IOException {
        if (hit != current) {
            enter(hit);
        }
        source = null;
        var row = reused == null || isKept ? hit.row(null) : reused;
        var held = 0L;
        for (var i = 0; i < values.length; i++) {
            var column = columns.get(i);
            var stored = values[i];
            var value =
                    stored == null
                            ? source().read(column, budget::reserve)
                            : stored.read(hit.document(), currentSource);
            if (value == null) {
                row.fields().remove(column.name());
            } else {
                row.fields().put(column.name(), value);
            }
            if (source != null && value != null) {
                budget.step();
                budget.hold(value.weight());
                held += value.weight();
            }
        }
        budget.hold(-held);
        return row;
    }

    private void enter(Hit hit) throws IOException {
        current = hit;
        for (var i = 0; i < values.length; i++) {
            budget.step();
            var earlier = values[i];
            if (earlier != null) {
                earlier.release();
            }
            var field = LeafColumn.attribute(definition, columns.get(i));
            values[i] =
                    field == null
                            ? null
                            : new LeafColumn(hit.reader(), columns.get(i), field, budget);
        }
    }

    private Source source() throws IOException {
        if (source == null) {
            source = documents.apply(Objects.requireNonNull(current).key());
        }
        return source;
    }
}
