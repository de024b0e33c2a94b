package io.minidote.crdt.sequence;

import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.Hook.Side;
import io.minidote.crdt.sequence.Run.Content;
import io.minidote.crdt.sequence.Run.Moved;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/// The places of elements that several replicas moved at the same time.
///
/// A move creates new places, as an insert does. An element is at the place of its newest move
/// (Kleppmann, "Moving Elements in List CRDTs", 2020). Its earlier places, and those of older
/// concurrent moves, are kept like those of removed elements, because inserts may hang on them.
/// Each place records the newer moves and all removes of the element, so the order of their arrival
/// does not matter. A place can be dropped once one of those is stable: a replica that has seen it
/// shows the element elsewhere, or not at all. Until its own move is stable, too, it leaves an
/// [anchor][Run#isAnchor].
public final class Moving {

    /// Elements that are adjacent in all their present and former places.
    ///
    /// @param places for each of several sequences the runs of exactly these elements
    private record Group(Names names, List<List<Run>> places) {}

    /// A stretch of a run, with the elements from index `from` up to `to` of the names in question.
    private record Stretch(int sequence, Run run, int from, int to) {}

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
                var by = removes(places);
                for (var place : places) {
                    if (isNewer(place, time, stamp)) {
                        by = by.with(place.first().dot());
                    } else {
                        left = left.with(place, List.of(place.without(stamp.dot())));
                    }
                }
                var at = before + names.indexOf(group.names().first());
                brought.add(
                        new Run(
                                Position.of(stamp.dot(), at),
                                false,
                                Optional.of(hook(target, stamp.dot(), at)),
                                Optional.of(new Moved(group.names().first(), names.typed(), time)),
                                content(places, by, stamp.dot())));
            }
            before += names.count();
        }
        return brought.isEmpty() ? runs : SequenceTree.insert(left, target, brought, stamp);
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
        var by = DotSet.EMPTY;
        for (var place : places) {
            by = by.with(place.removedBy());
        }
        return by.isEmpty()
                ? by
                : by.without(dot ->
                        places.stream()
                                .anyMatch(place ->
                                        place.moved().isPresent()
                                                && place.first().dot().equals(dot)));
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
        for (var run : moved) {
            for (var group : groups(run.names(), List.of(left, mine, theirs))) {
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

    private static Runs resolve(Runs runs, List<Run> places, Optional<Content> content) {
        var removes = removes(places);
        var left = runs;
        for (var place : places) {
            var by = place.removedBy().with(removes);
            for (var other : places) {
                if (supersedes(other, place)) {
                    by = by.with(other.first().dot());
                }
            }
            left =
                    left.with(
                            place,
                            List.of(
                                    place.with(
                                            by.isEmpty()
                                                    ? content.orElse(place.content())
                                                    : new Content.Gone(place.size(), by))));
        }
        return left;
    }

    /// Whether one place belongs to a newer move than the other. A side that had both places has
    /// recorded which one is newer.
    private static boolean supersedes(Run newer, Run older) {
        return newer.moved().isPresent()
                && !newer.removedBy().contains(older.first().dot())
                && (older.removedBy().contains(newer.first().dot())
                        || older.moved().isEmpty()
                        || isNewer(
                                newer.moved().get().time(),
                                newer.first().dot(),
                                older.moved().get().time(),
                                older.first().dot()));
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
