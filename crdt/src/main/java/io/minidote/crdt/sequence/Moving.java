package io.minidote.crdt.sequence;

import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.Hook.Side;
import io.minidote.crdt.sequence.Run.Content;
import io.minidote.crdt.sequence.Run.Moved;
import io.minidote.crdt.sequence.Runs.Place;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/// The places of elements that several replicas moved at the same time.
///
/// A move creates new places, as an insert does. An element is at the place of its newest move
/// (Kleppmann, "Moving Elements in List CRDTs", 2020). Its earlier places, and those of older
/// concurrent moves, are kept like those of removed elements, because inserts may hang on them.
/// Each place records all removes of the element, and the newer moves that have _passed_ it, so the
/// order of their arrival does not matter. A place can be dropped once one of those is stable: a
/// replica that has seen it shows the element elsewhere, or not at all. Until its own move is
/// stable, too, it leaves an [anchor][Run#isAnchor].
///
/// Take the places of an element in the order of time. A move passes the place at which its issuer
/// saw the element, and those from there to its own. So the moves of one replica pass each place
/// once, and the records lead from a place to all newer ones. Each newer move has seen one that is
/// recorded. A move of format level 7 does not name the place that it leaves, and passes all older
/// ones.
public final class Moving {

    /// Elements that are adjacent in all their present and former places.
    ///
    /// @param places for each of several sequences the runs of exactly these elements
    private record Group(Names names, List<List<Run>> places) {}

    /// A stretch of a run, with the elements from index `from` up to `to` of the names in question.
    private record Stretch(int sequence, Run run, int from, int to) {}

    private static final Comparator<Run> BY_TIME =
            Comparator.<Run, Boolean>comparing(run -> run.moved().isPresent())
                    .thenComparing(run -> run.moved().map(Moved::time).orElse(HybridTime.ZERO))
                    .thenComparing(run -> run.first().dot());

    private Moving() {}

    /// A time that makes a move by `self` newer than all earlier moves of the same elements that
    /// may be unstable.
    public static HybridTime latest(List<Run> runs, ReplicaId self) {
        var latest = HybridTime.ZERO;
        for (var run : runs) {
            if (run.moved().isPresent() && run.hook().isPresent()) {
                var time = run.moved().get().time();
                latest = latest.max(run.first().replica().equals(self) ? time : time.next());
            }
        }
        return latest;
    }

    /// The places of visible elements, in the order of their names.
    public static List<Names> places(Runs runs, List<Names> elements) {
        var places = new ArrayList<Names>(elements.size());
        for (var names : elements) {
            runs.showing(names).stream()
                    .map(place -> place.run().stretch(names))
                    .sorted(Comparator.comparing(run -> run.names().first()))
                    .forEach(run -> Names.append(places, run.places()));
        }
        return places;
    }

    /// The runs after a move.
    public static Runs move(
            Runs runs, Hook target, List<Names> moved, HybridTime after, Stamp stamp) {
        var time = after.max(stamp.time());
        var brought = new ArrayList<Run>();
        var left = runs;
        var before = 0;
        for (var names : moved) {
            for (var group : groups(names, List.of(runs))) {
                var places = group.places().getFirst();
                var older = places.stream().filter(place -> !isNewer(place, time, stamp)).toList();
                var passing = new TreeSet<>(removes(places).list());
                for (var place : older) {
                    passing.addAll(place.removedBy().list());
                    left = left.with(place, List.of(place.without(stamp.dot())));
                }
                if (older.isEmpty()) { // only in a damaged state
                    places.forEach(place -> passing.add(place.first().dot()));
                }
                passing.removeAll(moves(older));
                var by = DotSet.of(List.copyOf(passing));
                var at = before + names.indexOf(group.names().first());
                var content = content(places, by, stamp.dot());
                brought.add(brought(group.names(), content, target, at, time, stamp.dot()));
            }
            before += names.count();
        }
        return brought.isEmpty() ? runs : SequenceTree.insert(left, target, brought, stamp);
    }

    /// The runs after a move that names the places at which its issuer saw the elements.
    public static Runs moveFrom(
            Runs runs, Hook target, List<Names> vacated, HybridTime after, Stamp stamp) {
        var time = after.max(stamp.time());
        var brought = new ArrayList<Run>();
        var left = runs;
        var at = 0;
        for (var places : vacated) {
            for (var done = 0; done < places.count(); ) {
                var start = runs.find(places.at(done));
                if (start == null || start.run().isAnchor()) {
                    return runs; // no correct replica names such a place
                }
                var way = way(runs, start, places.count() - done, time, stamp);
                for (var place : way.passed) {
                    left = left.with(place, List.of(place.without(stamp.dot())));
                }
                var names = way.passed.getFirst().names();
                var content = content(way.passed, way.passing, stamp.dot());
                brought.add(brought(names, content, target, at, time, stamp.dot()));
                done += names.count();
                at += names.count();
            }
        }
        return SequenceTree.insert(left, target, brought, stamp);
    }

    /// The way of some elements from a place to that of a move.
    ///
    /// @param passed the runs of exactly these elements that the move passes, from that place on
    /// @param passing their removes, and the newer moves that pass the new place
    private record Way(List<Run> passed, DotSet passing) {}

    /// @param most the greatest number of elements. It takes those that have the same way
    private static Way way(Runs runs, Place start, int most, HybridTime time, Stamp stamp) {
        var element = start.run().names().at(start.index());
        var passed = new ArrayList<>(List.of(start));
        var passing = DotSet.EMPTY;
        var visited = new HashSet<Dot>(); // never iterated
        var count = most;
        for (var i = 0; i < passed.size(); i++) {
            var run = passed.get(i).run();
            count = Math.min(count, run.size() - passed.get(i).index());
            for (var dot : run.removedBy().list()) {
                if (visited.add(dot)) {
                    var next = runs.broughtBy(dot, element);
                    if (next == null || isNewer(next.run(), time, stamp)) {
                        passing = passing.with(dot);
                    } else {
                        passed.add(next);
                    }
                }
            }
        }
        var stretches = new ArrayList<Run>(passed.size());
        for (var place : passed) {
            stretches.add(runs.filled(place).slice(place.index(), place.index() + count));
        }
        return new Way(stretches, passing);
    }

    /// @param at the number of elements that the move has brought before these
    private static Run brought(
            Names names, Content content, Hook target, int at, HybridTime time, Dot move) {
        return new Run(
                Position.of(move, at),
                false,
                Optional.of(hook(target, move, at)),
                Optional.of(new Moved(names.first(), names.typed(), time)),
                content);
    }

    /// Of several elements that are moved together, each hangs on the one before it.
    private static Hook hook(Hook first, Dot dot, int index) {
        return index == 0
                ? first
                : new Hook(
                        Optional.of(Position.of(dot, index - 1)),
                        Side.RIGHT,
                        first.level() + index);
    }

    /// The content of the new places: the elements, unless they were removed or moved elsewhere.
    private static Content content(List<Run> places, DotSet by, Dot move) {
        var shown = places.stream().filter(place -> place.shown() > 0).findFirst();
        return by.isEmpty() && shown.isPresent()
                ? shown.get().content()
                : new Content.Gone(places.getFirst().size(), by.isEmpty() ? move : by);
    }

    /// Whether a place belongs to a newer move, which the issuer of this one had not seen.
    private static boolean isNewer(Run place, HybridTime time, Stamp stamp) {
        var dot = place.first().dot();
        return place.moved().isPresent()
                && !stamp.saw(dot)
                && isNewer(place.moved().get().time(), dot, time, stamp.dot());
    }

    private static boolean isNewer(HybridTime time, Dot dot, HybridTime other, Dot otherDot) {
        var order = time.compareTo(other);
        return order != 0 ? order > 0 : dot.compareTo(otherDot) > 0;
    }

    /// The removes of some elements: all events that took them away from their places, except the
    /// moves that created one of these places.
    private static DotSet removes(List<Run> places) {
        var by = new TreeSet<Dot>();
        places.forEach(place -> by.addAll(place.removedBy().list()));
        by.removeAll(moves(places));
        return DotSet.of(List.copyOf(by));
    }

    /// The moves that created some places.
    private static Set<Dot> moves(List<Run> places) {
        var moves = new TreeSet<Dot>();
        for (var place : places) {
            place.moved().ifPresent(_ -> moves.add(place.first().dot()));
        }
        return moves;
    }

    /// Completes a merge of places. An element that one side moved, while the other side moved it
    /// elsewhere, removed it or set it, is at the place of the newest move of both sides, unless it
    /// was removed.
    ///
    /// @param merge combines the different contents that both sides have for an element
    static Runs resolve(Runs merged, Runs mine, Runs theirs, BinaryOperator<Content> merge) {
        var moved = new ArrayList<>(mine.moving());
        moved.addAll(theirs.moving());
        var left = merged;
        for (var names : Names.distinct(moved.stream().map(Run::names).toList())) {
            for (var group : groups(names, List.of(left, mine, theirs))) {
                var places = group.places().getFirst();
                if (places.size() > 1) {
                    left =
                            resolve(
                                    left,
                                    places,
                                    together(group.places().get(1), group.places().get(2), merge));
                }
            }
        }
        return left;
    }

    /// A move that has passed a place at one side passes all places from there to its own.
    private static Runs resolve(Runs runs, List<Run> places, Optional<Content> content) {
        var passing = new TreeSet<>(removes(places).list());
        var ordered = oldestFirst(places);
        var left = runs;
        for (var i = 0; i < ordered.size(); i++) {
            var place = ordered.get(i);
            place.moved().ifPresent(_ -> passing.remove(place.first().dot()));
            passing.addAll(place.removedBy().list());
            var by = DotSet.of(List.copyOf(passing));
            if (by.isEmpty() && i + 1 < ordered.size()) {
                by = ordered.get(i + 1).first().dot(); // the sides have no place in common
            }
            if (by.isEmpty()) {
                left = left.with(place, List.of(place.with(content.orElse(place.content()))));
            } else if (!by.equals(place.removedBy())) {
                left = left.with(place, List.of(place.with(new Content.Gone(place.size(), by))));
            }
        }
        return left;
    }

    /// The places of some elements in the order of time. A move follows the places that it has
    /// passed: its time may be older than that of a place which was stable at its issuer.
    private static List<Run> oldestFirst(List<Run> places) {
        var unlisted = new HashMap<Dot, Integer>(); // of the places that each move has passed
        for (var place : places) {
            place.removedBy().list().forEach(dot -> unlisted.merge(dot, 1, Integer::sum));
        }
        var ready = new PriorityQueue<>(BY_TIME);
        var waiting = new TreeMap<Dot, Run>();
        for (var place : places) {
            var dot = place.first().dot();
            if (place.moved().isEmpty()
                    || !unlisted.containsKey(dot)
                    || waiting.putIfAbsent(dot, place) != null) {
                ready.add(place);
            }
        }
        var ordered = new ArrayList<Run>(places.size());
        while (!ready.isEmpty()) {
            ordered.add(ready.remove());
            for (var dot : ordered.getLast().removedBy().list()) {
                if (unlisted.merge(dot, -1, Integer::sum) == 0 && waiting.containsKey(dot)) {
                    ready.add(waiting.remove(dot));
                }
            }
        }
        ordered.addAll(waiting.values()); // only a damaged state has records in a circle
        return ordered;
    }

    private static Optional<Content> together(
            List<Run> here, List<Run> there, BinaryOperator<Content> merge) {
        var one = here.stream().filter(run -> run.shown() > 0).map(Run::content).findFirst();
        var other = there.stream().filter(run -> run.shown() > 0).map(Run::content).findFirst();
        return one.isPresent() && other.isPresent()
                ? Optional.of(merge.apply(one.get(), other.get()))
                : one.or(() -> other);
    }

    /// Groups of those elements that have places. A group ends where a run of one of the sequences
    /// begins or ends.
    private static List<Group> groups(Names names, List<Runs> sequences) {
        var stretches = new ArrayList<Stretch>();
        var cuts = new TreeSet<Integer>();
        for (var i = 0; i < sequences.size(); i++) {
            for (var placed : sequences.get(i).holding(names)) {
                var run = sequences.get(i).filled(placed).stretch(names);
                var from = names.indexOf(run.names().first());
                stretches.add(new Stretch(i, run, from, from + run.size()));
                cuts.add(from);
                cuts.add(from + run.size());
            }
        }
        stretches.sort(Comparator.comparingInt(Stretch::from));
        var groups = new ArrayList<Group>();
        var open = new ArrayList<Stretch>();
        var next = 0;
        for (var from : cuts) {
            open.removeIf(stretch -> stretch.to <= from);
            while (next < stretches.size() && stretches.get(next).from == from) {
                open.add(stretches.get(next++));
            }
            if (!open.isEmpty()) {
                groups.add(group(names, from, cuts.higher(from), open, sequences.size()));
            }
        }
        return groups;
    }

    private static Group group(
            Names names, int from, int to, List<Stretch> stretches, int sequences) {
        var places = new ArrayList<List<Run>>();
        for (var i = 0; i < sequences; i++) {
            places.add(new ArrayList<>());
        }
        for (var stretch : stretches) {
            places.get(stretch.sequence)
                    .add(stretch.run.slice(from - stretch.from, to - stretch.from));
        }
        return new Group(names.slice(from, to), places);
    }
}
