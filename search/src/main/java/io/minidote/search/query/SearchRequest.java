package io.minidote.search.query;

import io.minidote.base.Bytes;
import io.minidote.search.schema.Arguments;
import io.minidote.search.schema.Column;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.GeoPoint;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Value;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The words of FT.SEARCH after the name of the index. Immutable.
public final class SearchRequest {

    public static final int MOST_RESULTS = 1_000_000;

    private final Selection selection;
    private final Projection projection;
    private @Nullable List<Column> returned;
    private @Nullable Bytes sortBy;
    private boolean descends;
    private int offset;
    private int count = 10;
    private boolean hasContent = true;
    private boolean showsScores;
    private boolean showsSortKeys;

    /// @throws SearchException if the words are wrong
    public SearchRequest(Definition definition, List<Bytes> words, SearchBudget budget) {
        var in = new Arguments(words);
        var query = in.word("the query");
        var options = new QueryOptions(definition);
        while (in.hasNext()) {
            read(in, options);
        }
        selection = Selection.parse(query, options, budget);
        if (sortBy != null
                && definition.attribute(sortBy) == null
                && selection.distance(sortBy) < 0) {
            throw SearchException.invalid("Property `%s` not loaded nor in schema", sortBy);
        }
        projection = hasContent ? project(definition) : Projection.NOTHING;
    }

    private void read(Arguments in, QueryOptions options) {
        var option = in.keyword("FT.SEARCH");
        switch (option) {
            case "NOCONTENT" -> hasContent = false;
            case "WITHSCORES" -> showsScores = true;
            case "WITHSORTKEYS" -> showsSortKeys = true;
            case "RETURN" -> {
                returned = Projection.columns(options.definition, option, in.list(option));
                hasContent &= !returned.isEmpty();
            }
            case "SORTBY" -> {
                if (sortBy != null) {
                    throw SearchException.invalid("Multiple SORTBY steps are not allowed");
                }
                var name = in.word(option);
                sortBy =
                        options.definition.attribute(name) == null
                                ? Projection.property(name)
                                : name;
                descends = !in.take("ASC") && in.take("DESC");
            }
            case "LIMIT" -> {
                offset = in.count(option);
                count = in.count(option);
                if ((long) offset + count > MOST_RESULTS) {
                    throw SearchException.invalid(
                            "%s exceeds maximum of %s",
                            offset > MOST_RESULTS ? "OFFSET" : option, MOST_RESULTS);
                }
            }
            case "FILTER" -> {
                var field = options.definition.attribute(in.word(option));
                var least = in.word(option).text();
                var most = in.word(option).text();
                options.filters.add(
                        Clause.range(
                                field,
                                bound(least, "lower"),
                                least.startsWith("("),
                                bound(most, "upper"),
                                most.startsWith("(")));
            }
            case "GEOFILTER" ->
                    options.filters.add(
                            Clause.circle(
                                    options.definition.attribute(in.word(option)),
                                    new GeoPoint(in.number(option), in.number(option)),
                                    in.number(option),
                                    in.keyword(option)));
            default -> options.read(option, in);
        }
    }

    private static double bound(String text, String end) {
        return Bytes.of(text.substring(text.startsWith("(") ? 1 : 0))
                .number()
                .orElseThrow(() -> SearchException.invalid("Bad %s range: %s", end, text));
    }

    /// As in Redis, the distances and the sorted field come first.
    private Projection project(Definition definition) {
        var columns = new LinkedHashMap<Bytes, Column>();
        Stream.concat(
                        selection.distances().stream()
                                .map(each -> Objects.requireNonNull(each.name())),
                        Stream.ofNullable(sortBy))
                .forEach(name -> columns.put(name, leading(definition, name)));
        if (returned != null) {
            columns.keySet().retainAll(returned.stream().map(Column::name).toList());
            var named = new HashSet<Bytes>();
            for (var column : returned) {
                if (named.add(column.name())) {
                    columns.put(column.name(), column);
                }
            }
        }
        return new Projection(List.copyOf(columns.values()), returned == null);
    }

    /// A field of a hash keeps its stored text. Under another name it shows the sorted value.
    private static Column leading(Definition definition, Bytes name) {
        var field = definition.attribute(name);
        return field == null || field.path() == null && field.identifier().equals(name)
                ? new Column(name, name, null, Column.Form.STORED)
                : Column.sorted(field);
    }

    /// Ties go by key, so that all replicas return the same pages.
    public Comparator<Row> order() {
        if (sortBy == null) {
            return selection.nearest() != null
                    ? Row.BY_DISTANCE
                    : Comparator.comparingDouble(Row::score).reversed().thenComparing(Row::key);
        }
        Comparator<Row> byValue =
                (one, other) -> Value.compare(one.order(), other.order(), descends);
        return byValue.thenComparing(
                Row::key,
                descends ? Comparator.<Bytes>reverseOrder() : Comparator.<Bytes>naturalOrder());
    }

    public Selection selection() {
        return selection;
    }

    public Projection projection() {
        return projection;
    }

    public @Nullable Bytes sortBy() {
        return sortBy;
    }

    public boolean descends() {
        return descends;
    }

    public int offset() {
        return offset;
    }

    public int count() {
        return count;
    }

    public boolean hasContent() {
        return hasContent;
    }

    public boolean showsScores() {
        return showsScores;
    }

    public boolean showsSortKeys() {
        return showsSortKeys;
    }
}
