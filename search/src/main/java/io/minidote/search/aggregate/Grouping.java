package io.minidote.search.aggregate;

import io.minidote.base.Bytes;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;

/// GROUPBY. A row with a list belongs to the group of each element. Groups leave in the order of
/// their values, which is the same at all replicas. It keeps no row, so a caller may reuse one.
public final class Grouping implements Stage {

    /// The values of a group. Its order also keeps a hash table fast when hashes collide.
    private static final class Values implements Comparable<Values> {
        final Value[] all;

        Values(Value[] all) {
            this.all = all;
        }

        @Override
        public int compareTo(Values other) {
            return Arrays.compare(all, other.all, Value::compare);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Values values && Arrays.equals(all, values.all);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(all);
        }
    }

    private final List<Bytes> properties;
    private final SequencedMap<Bytes, Supplier<Reducer>> reducers;
    private final Stage next;
    private final SearchBudget budget;
    private final Map<Values, Reducer[]> groups = new HashMap<>();
    private final Values current;

    Grouping(
            List<Bytes> properties,
            SequencedMap<Bytes, Supplier<Reducer>> reducers,
            Stage next,
            SearchBudget budget) {
        this.properties = properties;
        this.reducers = reducers;
        this.next = next;
        this.budget = budget;
        current = new Values(new Value[properties.size()]);
    }

    @Override
    public void add(Row row) {
        add(row, 0);
    }

    private void add(Row row, int known) {
        budget.step();
        for (var i = known; i < current.all.length; i++) {
            var value = row.fields().get(properties.get(i));
            if (value instanceof Value.Many(var elements) && !elements.isEmpty()) {
                for (var element : elements) {
                    current.all[i] = element;
                    add(row, i + 1);
                }
                return;
            }
            current.all[i] = value == null || value instanceof Value.Many ? Value.nil() : value;
        }
        for (var reducer : group(current)) {
            reducer.add(row, budget);
        }
    }

    public List<Bytes> properties() {
        return properties;
    }

    /// Whether each reducer counts rows or takes plain numbers.
    boolean takesNumbers() {
        return reducers.values().stream().allMatch(each -> each.get() instanceof DoubleConsumer);
    }

    /// The property whose numbers each reducer takes; empty for a count.
    public List<Optional<Bytes>> sources() {
        return reducers.values().stream()
                .map(each ->
                        each.get() instanceof Reducer.Moments moments
                                ? Optional.of(moments.source)
                                : Optional.<Bytes>empty())
                .toList();
    }

    /// The reducers of one group, if it [takes numbers][#takesNumbers]. A count ignores its number.
    public DoubleConsumer[] reducersOf(Value[] values) {
        return Arrays.copyOf(group(new Values(values)), reducers.size(), DoubleConsumer[].class);
    }

    private Reducer[] group(Values values) {
        var group = groups.get(values);
        if (group == null) {
            budget.hold(
                    new Value.Many(List.of(values.all)).weight() + 128L * (1 + reducers.size()));
            group = reducers.values().stream().map(Supplier::get).toArray(Reducer[]::new);
            groups.put(new Values(values.all.clone()), group);
        }
        return group;
    }

    /// The unfinished groups of a shard. The [Row#order] of each lists its values, and then the
    /// state of each reducer.
    List<Row> partialGroups() {
        var rows = new ArrayList<Row>();
        groups.forEach((values, group) -> {
            budget.step();
            var parts = new ArrayList<>(List.of(values.all));
            for (var reducer : group) {
                parts.add(new Value.Many(((Reducer.Divisible) reducer).state()));
            }
            rows.add(
                    new Row(
                            Bytes.EMPTY,
                            0,
                            0,
                            new Value.Many(parts),
                            Collections.emptySortedMap()));
            budget.hold(rows.getLast().weight());
        });
        return rows;
    }

    /// Adds one of the [#partialGroups] of a shard.
    void merge(Value partial) {
        budget.step();
        var parts = partial.values().iterator();
        Arrays.setAll(current.all, _ -> parts.next());
        for (var reducer : group(current)) {
            ((Reducer.Divisible) reducer).merge(parts.next().values(), budget);
        }
    }

    @Override
    public Page finish(long total) {
        var sorted = new ArrayList<>(groups.entrySet());
        sorted.sort((one, other) -> {
            budget.step();
            return one.getKey().compareTo(other.getKey());
        });
        var rank = 0;
        for (var group : sorted) {
            budget.step();
            var fields = new LinkedHashMap<Bytes, Value>();
            for (var i = 0; i < properties.size(); i++) {
                fields.put(properties.get(i), group.getKey().all[i]);
            }
            var results = Arrays.asList(group.getValue()).iterator();
            reducers.keySet().forEach(name -> fields.put(name, results.next().result()));
            next.add(Row.ofGroup(rank++, fields));
        }
        return next.finish(groups.size());
    }
}
