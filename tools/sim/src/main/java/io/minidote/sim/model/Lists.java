package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.Sequence.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The meaning of a list.
///
/// After an update that has seen all others, it is the list that its client saw, changed as at one
/// server. The order of concurrent inserts is open, and equal elements can't be told apart. So
/// concurrent updates only limit the list: by the number of each element, and by the order that the
/// latest client of each replica saw.
final class Lists {

    /// An operation as the elements that it adds and removes.
    ///
    /// @param removed null if it may remove any element that it has seen
    /// @param isInsert whether it leaves all other elements as they are
    record Difference(List<Bytes> added, @Nullable List<Bytes> removed, boolean isInsert) {}

    private Lists() {}

    /// Whether one server refuses an operation, because the list lacks its index.
    static boolean refuses(List<Bytes> list, Operation operation) {
        return switch (operation) {
            case Operation.Insert(var index, _) -> !hasIndex(list.size() + 1, index);
            case Operation.Move(_, _, var to) -> !hasIndex(list.size() + 1, to);
            case Operation.Set(var index, _) -> !hasIndex(list.size(), index);
            case Operation.Delete _, Operation.DeleteEach _, Operation.Reset _ -> false;
        };
    }

    private static boolean hasIndex(int size, long index) {
        return index >= -size && index < size;
    }

    /// The result of an operation at one server.
    static List<Bytes> after(List<Bytes> before, Operation operation) {
        var list = new ArrayList<>(before);
        switch (operation) {
            case Operation.Insert(var index, var elements) ->
                    list.addAll(gap(before, index), elements.list());
            case Operation.Delete(var index, var count) -> part(list, index, count).clear();
            case Operation.DeleteEach(var parts) -> {
                var kept = IntStream.range(0, list.size()).boxed().collect(Collectors.toList());
                var all = List.copyOf(kept);
                parts.forEach(each -> kept.removeAll(part(all, each.index(), each.count())));
                return kept.stream().map(before::get).toList();
            }
            case Operation.Set(var index, var element) ->
                    list.set((int) (index < 0 ? list.size() + index : index), element);
            case Operation.Move(var index, var count, var to) -> {
                var moved = List.copyOf(part(list, index, count));
                var from = Math.max(0, index < 0 ? list.size() + index : index);
                var gap = gap(before, to);
                part(list, index, count).clear();
                list.addAll((int) (gap <= from ? gap : Math.max(from, gap - moved.size())), moved);
            }
            case Operation.Reset() -> list.clear();
        }
        return list;
    }

    private static int gap(List<Bytes> list, long index) {
        return (int) (index < 0 ? list.size() + 1 + index : index);
    }

    private static <T> List<T> part(List<T> list, long index, long count) {
        var start = index < 0 ? list.size() + index : index;
        var from = Math.clamp(start, 0, list.size());
        return list.subList(from, Math.clamp(start + count, from, list.size()));
    }

    static Object difference(Operation operation, List<Bytes> before) {
        return switch (operation) {
            case Operation.Insert(_, var elements) ->
                    new Difference(elements.list(), List.of(), true);
            case Operation.Set(var index, var element) ->
                    new Difference(List.of(element), part(before, index, 1), false);
            case Operation.Delete(var index, var count) ->
                    new Difference(List.of(), part(before, index, count), false);
            case Operation.Move _ -> new Difference(List.of(), List.of(), false);
            case Operation.DeleteEach _ -> new Difference(List.of(), null, false);
            case Operation.Reset() -> operation;
        };
    }

    /// The same for an effect that no client has asked for.
    static Object difference(Sequence.Effect effect) {
        return switch (effect) {
            case Sequence.Effect.Insert(_, var elements) ->
                    new Difference(elements.list(), List.of(), true);
            case Sequence.Effect.Set(_, var element) ->
                    new Difference(List.of(element), null, false);
            case Sequence.Effect.Move _, Sequence.Effect.MoveFrom _ ->
                    new Difference(List.of(), List.of(), false);
            case Sequence.Effect.Delete _, Sequence.Effect.DeleteRanges _ ->
                    new Difference(List.of(), null, false);
            case Sequence.Effect.Reset _, Sequence.Effect.Clear _ -> new Operation.Reset();
        };
    }

    static Expected of(History history) {
        var resets = history.of(Operation.Reset.class);
        var all = history.of(Difference.class).unseenBy(resets);
        if (all.isEmpty()) {
            return Expected.elements(List.of());
        }
        var last = history.updates().getLast();
        if (last.after() instanceof List<?> shown && unseen(history, last).isEmpty()) {
            return Expected.elements(shown);
        }
        var most = counts(all.operations(Difference.class).flatMap(it -> it.added.stream()));
        var least = counts(certain(all));
        var anchors = new LinkedHashMap<ReplicaId, Update>();
        all.where(it -> it.after() != null).stream().forEach(it -> anchors.put(it.replica(), it));
        return new Expected(
                "at least %s, at most %s, and in line with %s"
                        .formatted(
                                least, most, anchors.values().stream().map(Update::after).toList()),
                value -> {
                    var shown = (List<?>) value;
                    var counts = counts(shown.stream());
                    return isWithin(least, counts)
                            && isWithin(counts, most)
                            && anchors.values().stream()
                                    .allMatch(it -> follows(shown, it, unseen(history, it)));
                },
                !least.isEmpty(),
                !most.isEmpty(),
                false);
    }

    private static History unseen(History all, Update by) {
        return all.where(other -> Update.BY_DOT.compare(other, by) != 0 && !by.saw(other));
    }

    /// The inserted elements that no removal of an equal element has seen.
    private static Stream<Bytes> certain(History all) {
        var removals = all.of(it -> !((Difference) it).isInsert);
        return all.of(it -> ((Difference) it).isInsert).stream()
                .flatMap(insert -> {
                    var gone = new HashSet<Bytes>();
                    var added = ((Difference) insert.operation()).added;
                    removals.where(it -> it.saw(insert))
                            .operations(Difference.class)
                            .forEach(it -> gone.addAll(it.removed == null ? added : it.removed));
                    return added.stream().filter(element -> !gone.contains(element));
                });
    }

    /// Whether the other updates can turn the list that a client saw into this one.
    private static boolean follows(List<?> shown, Update anchor, History others) {
        var seen = (List<?>) Objects.requireNonNull(anchor.after());
        var changes = others.operations(Difference.class).toList();
        var added = changes.stream().flatMap(it -> it.added.stream()).toList();
        if (!isWithin(
                counts(shown.stream()), counts(Stream.concat(seen.stream(), added.stream())))) {
            return false;
        }
        var least = seen.size();
        for (var change : changes) {
            if (change.removed == null) {
                return true;
            }
            least += change.added.size() - change.removed.size();
        }
        return changes.size() < others.updates().size()
                || shown.size() >= least
                        && (!changes.stream().allMatch(Difference::isInsert)
                                || hasInOrder(shown, seen));
    }

    private static boolean hasInOrder(List<?> list, List<?> some) {
        var found = 0;
        for (var element : list) {
            found += found < some.size() && some.get(found).equals(element) ? 1 : 0;
        }
        return found == some.size();
    }

    private static Map<Object, Integer> counts(Stream<?> elements) {
        var counts = new LinkedHashMap<Object, Integer>();
        elements.forEach(element -> counts.merge(element, 1, Integer::sum));
        return counts;
    }

    private static boolean isWithin(Map<Object, Integer> some, Map<Object, Integer> all) {
        return some.entrySet().stream()
                .allMatch(it -> it.getValue() <= all.getOrDefault(it.getKey(), 0));
    }
}
