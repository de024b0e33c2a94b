package io.minidote.crdt.sequence;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.sequence.Hook.Side;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Adjacent elements of a `Sequence` whose names follow from the name of the first.
///
/// Text that is typed makes one insert per character, with consecutive counters. Text that is
/// pasted makes one insert of many characters, told apart by their offsets. In both cases each
/// element hangs on the one before it, so only the first needs a hook.
///
/// The elements alone determine the runs: two neighbours share a run if [#followedBy] joins them.
///
/// An element is named after the place where it was inserted, even after a move. So a run has the
/// names of its places, and also those of its elements if a move brought them.
///
/// @param first the name of the first place
/// @param typed whether each place has an insert of its own; the places of a move have none
/// @param hook where the first element hangs, until it is stable
/// @param moved the names of the elements, if a move brought them here
public record Run(
        Position first,
        boolean typed,
        Optional<Hook> hook,
        Optional<Moved> moved,
        Content content) {

    /// @param first the name of the first element
    /// @param typed whether each element had an insert of its own
    /// @param time of the move; dropped once the move is stable
    record Moved(Position first, boolean typed, HybridTime time) {

        private Names names(int count) {
            return new Names(first, typed, count);
        }

        /// The names without the first `count`.
        private Moved from(int count) {
            return new Moved(names(count).at(count), typed, time);
        }

        private Moved stable() {
            return new Moved(first, typed, HybridTime.ZERO);
        }
    }

    public sealed interface Content {

        /// @param elements none until the run is [filled][Runs#filled]
        record Plain(int count, List<Bytes> elements) implements Content {

            private static final Plain ONE = new Plain(1, List.of());

            public static Plain of(List<Bytes> elements) {
                return new Plain(elements.size(), elements);
            }

            static Plain unfilled(int count) {
                return count == 1 ? ONE : new Plain(count, List.of());
            }
        }

        /// One element with a new value. The effective assignment keeps its name permanently: a
        /// state restored from an old disk may have an earlier one, and a merge has to tell them
        /// apart.
        ///
        /// @param values the assignments, at least one; the newest lacks its bytes until the run is
        ///   [filled][Runs#filled]
        record Assigned(DotFun<Value> values) implements Content {

            /// The same assignments with other bytes for the newest.
            Assigned showing(Bytes bytes) {
                var newest = DotFun.newest(values).orElseThrow();
                var dot = newest.dot();
                return new Assigned(
                        values.without(dot::equals)
                                .with(dot, new Value(bytes, newest.value().time())));
            }
        }

        /// Removed or moved away. Kept while later inserts may hang on these elements.
        ///
        /// @param by the removes, and the moves to other places; none of them is stable
        record Gone(int count, DotSet by) implements Content {}
    }

    public record Value(Bytes bytes, HybridTime time) implements DotFun.Timed {
        @Override
        public long weight() {
            return Weighed.object(8) + bytes.weight() + Weighed.object(8);
        }
    }

    public int size() {
        return content instanceof Content.Plain plain
                ? plain.count
                : content instanceof Content.Gone gone ? gone.count : 1;
    }

    /// Number of elements that clients see.
    public int shown() {
        return content instanceof Content.Gone ? 0 : size();
    }

    /// The visible elements of a filled run.
    public List<Bytes> elements() {
        return switch (content) {
            case Content.Plain(_, var elements) -> elements;
            case Content.Assigned(var values) ->
                    List.of(DotFun.newest(values).orElseThrow().value().bytes());
            case Content.Gone _ -> List.of();
        };
    }

    public Run filled(List<Bytes> elements) {
        return switch (content) {
            case Content.Plain _ -> with(Content.Plain.of(elements));
            case Content.Assigned assigned -> with(assigned.showing(elements.getFirst()));
            case Content.Gone _ -> this;
        };
    }

    /// The removes and moves that took its elements away.
    DotSet removedBy() {
        return content instanceof Content.Gone(_, var by) ? by : DotSet.EMPTY;
    }

    /// The names of its places.
    public Names places() {
        return new Names(first, typed, size());
    }

    /// The names of its elements.
    public Names names() {
        return moved.isEmpty() ? places() : moved.get().names(size());
    }

    public Position at(int index) {
        return places().at(index);
    }

    public Position last() {
        return at(size() - 1);
    }

    /// The index of a place in this run, or a negative number.
    public int indexOf(Position position) {
        return places().indexOf(position);
    }

    /// The level of an element's hook; 0 once the hook is dropped.
    long level(int index) {
        return hook.isPresent() ? hook.get().level() + index : 0;
    }

    /// Number of places at the beginning whose dots `known` accepts. Of each replica's dots it
    /// accepts a prefix.
    int countKnown(Predicate<Dot> known) {
        return places().countKnown(known);
    }

    /// The elements that are among `names`. There must be at least one.
    public Run stretch(Names names) {
        var steps = names().stepsTo(names.first());
        return slice((int) Math.max(0, steps), (int) Math.min(size(), steps + names.count()));
    }

    public Run slice(int from, int to) {
        if (from == 0 && to == size()) {
            return this;
        }
        return new Run(
                at(from),
                typed,
                from == 0
                        ? hook
                        : hook.map(known ->
                                new Hook(
                                        Optional.of(at(from - 1)),
                                        Side.RIGHT,
                                        known.level() + from)),
                from == 0 ? moved : moved.map(known -> known.from(from)),
                switch (content) {
                    case Content.Plain(_, var elements) ->
                            elements.isEmpty()
                                    ? Content.Plain.unfilled(to - from)
                                    : Content.Plain.of(elements.subList(from, to));
                    case Content.Assigned _ ->
                            throw new IndexOutOfBoundsException(first + " is one element");
                    case Content.Gone(_, var by) -> new Content.Gone(to - from, by);
                });
    }

    public Run with(Content changed) {
        return new Run(first, typed, hook, moved, changed);
    }

    public Run without(Dot remove) {
        return isAnchor() ? this : with(new Content.Gone(size(), removedBy().with(remove)));
    }

    /// Whether these are places of a move that no longer belong to elements, and only keep their
    /// hooks until the move is stable. They count as removed by the move itself.
    ///
    /// A removal can be stable before a concurrent move is. An insert that has not seen the move is
    /// still ordered by the hook of the move's first place, on which the other places hang. The
    /// same holds for the insert of a replacement that a concurrent one has undone.
    boolean isAnchor() {
        return !typed
                && moved.isEmpty()
                && removedBy() instanceof Dot dot
                && dot.equals(first.dot());
    }

    /// The counter of a run that continues this one.
    long nextCounter() {
        return typed ? first.counter() + size() : first.counter();
    }

    /// Whether `next`, which stands after this run, continues it.
    boolean followedBy(Run next) {
        return typed == next.typed
                && next.first.equals(at(size()))
                && (hook.isEmpty()
                        ? next.hook.isEmpty()
                        : next.hook.isPresent()
                                && next.hook.get().side() == Side.RIGHT
                                && next.hook.get().level() == level(size())
                                && next.hook.get().parent().isPresent()
                                && next.hook.get().parent().get().equals(last()))
                && (moved.isEmpty()
                        ? next.moved.isEmpty()
                        : next.moved.equals(Optional.of(moved.get().from(size()))))
                && switch (content) {
                    case Content.Plain _ -> next.content instanceof Content.Plain;
                    case Content.Assigned _ -> false;
                    case Content.Gone(_, var by) ->
                            next.content instanceof Content.Gone(_, var nextBy)
                                    && by.equals(nextBy);
                };
    }

    /// This run and one that continues it, unfilled.
    public Run joined(Run next) {
        var count = size() + next.size();
        return with(
                shown() > 0 ? Content.Plain.unfilled(count) : new Content.Gone(count, removedBy()));
    }

    /// Adds a run to a list, joined with the last one if it continues that.
    static void append(List<Run> runs, Run next) {
        runs.add(
                !runs.isEmpty() && runs.getLast().followedBy(next)
                        ? runs.removeLast().joined(next)
                        : next);
    }

    /// Adds to `runs` the stretches that are still needed once `stable` is, without stable
    /// metadata.
    public void stabilize(VectorClock stable, List<Run> runs) {
        if (content instanceof Content.Gone(_, var by) && by.anyMatch(stable::contains)) {
            if (hook.isPresent() && !stable.contains(first.dot())) {
                runs.add(
                        new Run(
                                first,
                                typed,
                                hook,
                                Optional.empty(),
                                new Content.Gone(size(), first.dot())));
            }
            return;
        }
        var left =
                content instanceof Content.Assigned(var values)
                        ? with(new Content.Assigned(DotFun.withoutBeaten(values, stable)))
                        : this;
        var known = hook.isPresent() ? countKnown(stable::contains) : 0;
        if (known > 0) {
            runs.add(left.slice(0, known).hanging());
        }
        if (known < size()) {
            runs.add(left.slice(known, size()));
        }
    }

    /// The run without its hook and the time of its move.
    Run hanging() {
        return hook.isEmpty()
                ? this
                : new Run(first, typed, Optional.empty(), moved.map(Moved::stable), content);
    }
}
