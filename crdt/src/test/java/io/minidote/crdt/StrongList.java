package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.crdt.History.Event;
import io.minidote.crdt.Sequence.Operation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// The strong list specification (Attiya and others 2016), with assignments and moves: the elements
/// that were inserted and not removed, each at the place of its newest move, or of its insert.
/// There is one order of places with which all lists ever shown agree, and in which an insert and a
/// move put elements at the place that their issuer chose.
///
/// The order of two places that were created concurrently beside each other is left open, so
/// earlier results restrict later ones. Elements are identified by their first values, and no value
/// is ever inserted or set twice.
final class StrongList {

    /// @param move the number of the move that made it, or a negative number
    private record Place(Bytes element, int move) {}

    private record Pair(Place before, Place behind) {}

    /// The element of each assignment.
    private final Map<Bytes, Bytes> elements = new HashMap<>();

    /// The elements that a replica with these events has shown.
    private final Map<BitSet, List<Bytes>> shown = new HashMap<>();

    private final Set<Pair> order = new HashSet<>();

    StrongList() {
        shown.put(new BitSet(), List.of());
    }

    /// The value that each element shows, by element.
    Map<Bytes, Bytes> contents(History<Operation> visible) {
        var contents = new TreeMap<Bytes, Bytes>();
        for (var event : visible.events()) {
            if (event.operation() instanceof Operation.Insert(_, var inserted)) {
                inserted.list().forEach(element -> contents.put(element, element));
            }
        }
        for (var event : visible.events()) {
            removed(visible, event).forEach(contents::remove);
        }
        contents.replaceAll((element, value) -> newest(visible, element, value));
        return contents;
    }

    private List<Bytes> removed(History<Operation> visible, Event<Operation> event) {
        return switch (event.operation()) {
            case Operation.Insert _, Operation.Set _, Operation.Move _ -> List.of();
            case Operation.Delete delete -> removed(shown.get(event.seen()), delete);
            case Operation.DeleteEach(var parts) ->
                    parts.stream()
                            .flatMap(part -> removed(shown.get(event.seen()), part).stream())
                            .toList();
            case Operation.Reset() ->
                    visible.events().stream()
                            .filter(event::saw)
                            .map(Event::operation)
                            .filter(operation -> operation instanceof Operation.Insert)
                            .flatMap(operation ->
                                    ((Operation.Insert) operation).elements().list().stream())
                            .toList();
        };
    }

    private static List<Bytes> removed(List<Bytes> there, Operation.Delete delete) {
        return part(there, delete.index(), delete.count());
    }

    private static List<Bytes> part(List<Bytes> there, long asked, long count) {
        var index = asked < 0 ? there.size() + asked : asked;
        var from = (int) Math.max(0, index);
        var to = (int) Math.min(there.size(), index + count);
        return from < to ? there.subList(from, to) : List.of();
    }

    /// The elements that were moved; empty if they were at that place already.
    private List<Bytes> moved(Event<Operation> event) {
        var there = shown.get(event.seen());
        return event.operation() instanceof Operation.Move(var index, var count, _)
                        && !after(event, there).equals(there)
                ? part(there, index, count)
                : List.of();
    }

    private Place place(History<Operation> visible, Bytes element) {
        return visible.stream()
                .filter(event -> moved(event).contains(element))
                .max(History.BY_TIME)
                .map(event -> new Place(element, event.number()))
                .orElse(new Place(element, -1));
    }

    /// The newest of the assignments that no other assignment has seen.
    private Bytes newest(History<Operation> visible, Bytes element, Bytes inserted) {
        Function<Event<Operation>, Boolean> sets =
                event ->
                        event.operation() instanceof Operation.Set(_, var value)
                                && element.equals(element(event, value));
        return visible.stream()
                .filter(sets::apply)
                .filter(event -> visible.after(event).noneMatch(sets::apply))
                .max(History.BY_TIME)
                .map(event -> ((Operation.Set) event.operation()).element())
                .orElse(inserted);
    }

    private Bytes element(Event<Operation> event, Bytes value) {
        return elements.computeIfAbsent(
                value,
                _ -> {
                    var index = ((Operation.Set) event.operation()).index();
                    var there = shown.get(event.seen());
                    return there.get((int) (index < 0 ? there.size() + index : index));
                });
    }

    boolean allows(List<Bytes> values, History<Operation> visible) {
        var contents = contents(visible);
        var there = values.stream().map(value -> elements.getOrDefault(value, value)).toList();
        if (!contents.equals(byElement(there, values)) || there.size() != contents.size()) {
            return false;
        }
        var places = there.stream().map(element -> place(visible, element)).toList();
        for (var i = 0; i < places.size(); i++) {
            for (var j = i + 1; j < places.size(); j++) {
                if (order.contains(new Pair(places.get(j), places.get(i)))) {
                    return false;
                }
                order.add(new Pair(places.get(i), places.get(j)));
            }
        }
        var numbers = new BitSet();
        visible.events().forEach(event -> numbers.set(event.number()));
        shown.put(numbers, there);
        return visible.events().stream()
                .filter(event -> isLast(event, numbers))
                .allMatch(event -> isWhereItShould(event, there));
    }

    private static Map<Bytes, Bytes> byElement(List<Bytes> elements, List<Bytes> values) {
        var map = new TreeMap<Bytes, Bytes>();
        for (var i = 0; i < values.size(); i++) {
            map.put(elements.get(i), values.get(i));
        }
        return map;
    }

    /// Whether the visible events are exactly this one and those it had seen.
    private static boolean isLast(Event<Operation> event, BitSet visible) {
        var all = (BitSet) event.seen().clone();
        all.set(event.number());
        return all.equals(visible);
    }

    private boolean isWhereItShould(Event<Operation> event, List<Bytes> there) {
        return switch (event.operation()) {
            case Operation.Insert _, Operation.Move _ ->
                    there.equals(after(event, shown.get(event.seen())));
            default -> true;
        };
    }

    /// The effect of an insert or a move on a list without concurrent changes.
    private static List<Bytes> after(Event<Operation> event, List<Bytes> before) {
        var after = new ArrayList<>(before);
        if (event.operation() instanceof Operation.Insert(var index, var inserted)) {
            after.addAll(place(index, before), inserted.list());
        } else if (event.operation() instanceof Operation.Move(var index, var count, var to)) {
            var moved = part(before, index, count);
            var from = before.indexOf(moved.isEmpty() ? Bytes.EMPTY : moved.getFirst());
            var at = place(to, before);
            if (from >= 0 && (at < from || at > from + moved.size())) {
                after.addAll(at, moved);
                var old = at < from ? from + moved.size() : from;
                after.subList(old, old + moved.size()).clear();
            }
        }
        return after;
    }

    private static int place(long index, List<Bytes> list) {
        return (int) (index < 0 ? list.size() + 1 + index : index);
    }
}
