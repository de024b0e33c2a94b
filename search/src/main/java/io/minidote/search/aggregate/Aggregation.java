package io.minidote.search.aggregate;

import io.minidote.base.Bytes;
import io.minidote.search.query.BestRows;
import io.minidote.search.query.Projection;
import io.minidote.search.query.QueryOptions;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.query.Selection;
import io.minidote.search.schema.Arguments;
import io.minidote.search.schema.Column;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Value;
import io.minidote.search.schema.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The words of FT.AGGREGATE after the name of the index. It doesn't change once they are read.
public final class Aggregation {

    public static final Duration LONGEST_IDLE = Duration.ofMinutes(5);

    private static final int MOST_STEPS = 256;

    /// The number of rows that SORTBY keeps without MAX and LIMIT, as in Redis.
    private static final int USUALLY_SORTED = 10;

    /// Up to this LIMIT, a cursor keeps its rows, so that pages are in the order of their keys.
    private static final int LARGEST_PAGE = 10_000;

    /// SORTBY and LIMIT. Between two GROUPBY they are one step, at the place of the first.
    private static final class Arrangement {
        final SequencedMap<Bytes, Boolean> descends = new LinkedHashMap<>();
        int offset;
        int count = -1;

        /// Whether its rows arrive in any order.
        boolean ordersByKey;

        Stage before(Stage next, Pipeline pipeline) {
            var end =
                    count >= 0
                            ? (long) offset + count
                            : descends.isEmpty() ? Long.MAX_VALUE : USUALLY_SORTED;
            var window = new Stage.Window(offset, end, next);
            if (descends.isEmpty() && (!ordersByKey || pipeline.isStreamed)) {
                return window;
            }
            return new Stage.Sorting(
                    new BestRows(
                            descends.isEmpty() ? Row.BY_DISTANCE : this::compare,
                            end,
                            pipeline.budget),
                    window);
        }

        private int compare(Row one, Row other) {
            var isReversed = false;
            for (var each : descends.entrySet()) {
                isReversed = each.getValue();
                var order =
                        Value.compare(
                                one.fields().get(each.getKey()),
                                other.fields().get(each.getKey()),
                                isReversed);
                if (order != 0) {
                    return order;
                }
            }
            return isReversed ? other.key().compareTo(one.key()) : one.key().compareTo(other.key());
        }
    }

    private final Definition definition;
    private final QueryOptions options;
    private final Selection selection;

    /// Each resolves the names of a step. They run when the query and its parameters are known.
    private final List<Runnable> unresolved = new ArrayList<>();

    private final List<BiFunction<Stage, Pipeline, Stage>> steps = new ArrayList<>();
    private final SequencedMap<Bytes, Column> loaded = new LinkedHashMap<>();

    /// The properties after the steps that are resolved so far.
    private final SequencedSet<Bytes> properties = new LinkedHashSet<>();

    private @Nullable Arrangement arrangement;
    private boolean isGrouped;
    private boolean groupsFirst;
    private boolean isDivisible;
    private boolean loadsAll;
    private boolean addsScores;

    /// redis-py names this scorer in each aggregation. It matters only if scores are added.
    private boolean namesTfIdf;

    private long orderedRows = -1;
    private int cursorCount;
    private Duration cursorIdle = LONGEST_IDLE;

    /// @throws SearchException if the words are wrong
    public Aggregation(Definition definition, List<Bytes> words, SearchBudget budget) {
        this.definition = definition;
        options = new QueryOptions(definition);
        var in = new Arguments(words);
        var query = in.word("the query");
        while (in.hasNext()) {
            read(in);
            requireFew(unresolved.size(), "steps");
        }
        selection = Selection.parse(query, options, budget);
        for (var distance : selection.distances()) {
            var name = Objects.requireNonNull(distance.name());
            load(Column.of(definition, name, name));
        }
        if (addsScores && namesTfIdf) {
            throw SearchException.unsupported("SCORER TFIDF");
        }
        if (addsScores) {
            properties.add(Pipeline.SCORE);
        }
        var _ = arrangement(); // orders the results by key unless a step orders them

        unresolved.forEach(Runnable::run);
    }

    private static void requireFew(int count, String things) {
        if (count > MOST_STEPS) {
            throw SearchException.invalid("An aggregation has at most %s %s", MOST_STEPS, things);
        }
    }

    private void read(Arguments in) {
        var option = in.keyword("FT.AGGREGATE");
        switch (option) {
            case "ADDSCORES" -> addsScores = true;
            case "SCORER" -> {
                if (in.take("TFIDF")) {
                    namesTfIdf = true;
                } else {
                    options.read(option, in);
                }
            }
            case "LOAD" -> {
                var all = in.take("*");
                var columns =
                        all
                                ? List.<Column>of()
                                : Projection.columns(definition, option, in.list(option));
                unresolved.add(() -> {
                    if (isGrouped) {
                        throw SearchException.invalid(
                                "LOAD cannot be applied after projectors or reducers");
                    }
                    loadsAll |= all;
                    columns.forEach(this::load);
                });
            }
            case "APPLY", "FILTER" -> {
                var text = in.word("APPLY/FILTER");
                var name = option.equals("FILTER") ? null : in.take("AS") ? in.word("AS") : text;
                unresolved.add(() -> evaluate(text, name));
            }
            case "GROUPBY" -> readGrouping(in);
            case "SORTBY" -> readSorting(in, arrangement());
            case "LIMIT" -> {
                arrangement().offset = in.count(option);
                arrangement().count = in.count(option);
            }
            case "WITHCURSOR" -> readCursor(in);
            default -> options.read(option, in);
        }
    }

    private void readCursor(Arguments in) {
        cursorCount = 1_000;
        while (true) {
            if (in.take("COUNT")) {
                cursorCount = in.integer("COUNT", 1, Integer.MAX_VALUE);
            } else if (in.take("MAXIDLE")) {
                cursorIdle =
                        Duration.ofMillis(
                                Math.clamp(
                                        (long) in.number("MAXIDLE"), 1, LONGEST_IDLE.toMillis()));
            } else {
                return;
            }
        }
    }

    private void evaluate(Bytes text, @Nullable Bytes name) {
        var expression =
                ExpressionParser.parse(
                        text,
                        property -> use(property, "Property `%s` not loaded nor in pipeline"),
                        options);
        if (name != null) {
            properties.add(name);
        }
        steps.add((next, pipeline) ->
                name == null
                        ? new Stage.Filter(expression, next, pipeline)
                        : new Stage.Evaluation(expression, name, next, pipeline.budget));
    }

    private Arrangement arrangement() {
        if (arrangement == null) {
            var added = new Arrangement();
            arrangement = added;
            unresolved.add(() -> {
                added.descends
                        .keySet()
                        .forEach(name -> use(name, "Property `%s` not loaded nor in schema"));
                added.ordersByKey = orderedRows < 0 && !steps.isEmpty();
                needsOrder(
                        !added.descends.isEmpty() || added.ordersByKey
                                ? 0
                                : added.count >= 0
                                        ? Math.max(1, (long) added.offset + added.count)
                                        : Long.MAX_VALUE);
                steps.add(added::before);
            });
        }
        return arrangement;
    }

    private static void readSorting(Arguments all, Arrangement into) {
        if (!into.descends.isEmpty()) {
            throw SearchException.invalid(
                    "Multiple SORTBY steps are not allowed. Sort multiple fields in a single step");
        }
        for (var in = new Arguments(all.list("SORTBY")); in.hasNext(); ) {
            if (!in.peek().startsWith("@")) {
                throw SearchException.invalid(
                        "MISSING ASC or DESC after sort field (%s)", in.word("SORTBY"));
            }
            into.descends.putIfAbsent(
                    Projection.property(in.word("SORTBY")), !in.take("ASC") && in.take("DESC"));
            requireFew(into.descends.size(), "sorted fields");
        }
        var most = all.take("MAX") ? all.count("MAX") : 0;
        into.count = most > 0 ? most : into.count;
    }

    private void readGrouping(Arguments in) {
        arrangement = null;
        var names = new LinkedHashSet<Bytes>();
        for (var word : in.list("GROUPBY")) {
            if (Projection.property(word).equals(word)) {
                throw SearchException.invalid(
                        "Bad arguments for GROUPBY: Unknown property `%s`. Did you mean `@%s`?",
                        word, word);
            }
            addOnce(names, Projection.property(word));
        }
        var keys = List.copyOf(names);
        var read = new ArrayList<Bytes>();
        var reducers = new LinkedHashMap<Bytes, Supplier<Reducer>>();
        while (in.take("REDUCE")) {
            var function = in.keyword("REDUCE");
            var arguments = in.list(function);
            var name = in.take("AS") ? in.word("AS") : generatedName(function, arguments);
            addOnce(names, name);
            reducers.put(name, Reducer.parse(function, arguments, read::add));
        }
        unresolved.add(() -> {
            keys.forEach(name -> use(name, "No such property `%s`"));
            read.forEach(
                    name -> use(name, "Property is not present in document or pipeline: `%s`"));
            if (orderedRows < 0) {
                groupsFirst = true;
                isDivisible =
                        reducers.values().stream()
                                .map(Supplier::get)
                                .allMatch(Reducer::isDivisible);
            }
            needsOrder(0);
            isGrouped = true;
            properties.clear();
            properties.addAll(names);
            steps.add((next, pipeline) -> new Grouping(keys, reducers, next, pipeline.budget));
        });
    }

    private static Bytes generatedName(String function, List<Bytes> arguments) {
        return Bytes.of(
                Words.lower(
                        arguments.stream()
                                .map(word -> Projection.property(word).text())
                                .collect(
                                        Collectors.joining(
                                                ",", "__generated_alias" + function, ""))));
    }

    private static void addOnce(Set<Bytes> names, Bytes name) {
        if (!names.add(name)) {
            throw SearchException.invalid("Property `%s` specified more than once", name);
        }
        requireFew(names.size(), "fields in a group");
    }

    private void needsOrder(long rows) {
        orderedRows = orderedRows < 0 ? rows : orderedRows;
    }

    private void load(Column column) {
        loaded.put(column.name(), column);
        properties.add(column.name());
    }

    /// A step reads a property. A field of the index is loaded for it.
    private void use(Bytes name, String unknown) {
        if (properties.contains(name)) {
            return;
        }
        var attribute = definition.attribute(name);
        if (isGrouped || attribute == null && !loadsAll && !name.equals(Column.KEY)) {
            throw SearchException.invalid(unknown, name);
        }
        load(
                attribute == null || loadsAll
                        ? Column.of(definition, name, name)
                        : Column.sorted(attribute));
    }

    /// @param isStreamed only if it [can stream][#canStream]
    public Pipeline start(boolean isStreamed, SearchBudget budget) {
        return new Pipeline(steps, List.copyOf(properties), addsScores, isStreamed, budget);
    }

    /// Whether its cursor can compute each row when the client reads it.
    public boolean canStream() {
        var last = Objects.requireNonNull(arrangement);
        return cursorCount > 0
                && !isGrouped
                && selection.nearest() == null
                && last.descends.isEmpty()
                && (last.count < 0 || last.count > LARGEST_PAGE);
    }

    /// Whether only APPLY and FILTER precede its first GROUPBY. No step then keeps the row of a
    /// match, or needs its key.
    public boolean groupsFirst() {
        return groupsFirst;
    }

    /// Whether each shard can group its own matches.
    public boolean isDivisible() {
        return isDivisible && selection.nearest() == null;
    }

    public Selection selection() {
        return selection;
    }

    public Projection projection() {
        return new Projection(List.copyOf(loaded.values()), loadsAll);
    }

    public boolean addsScores() {
        return addsScores;
    }

    /// The number of first matches that it needs, in the order of their keys. 0 if it needs all, in
    /// any order.
    public long orderedRows() {
        return orderedRows;
    }

    /// The number of rows in each reply; 0 without a cursor.
    public int cursorCount() {
        return cursorCount;
    }

    public Duration cursorIdle() {
        return cursorIdle;
    }
}
