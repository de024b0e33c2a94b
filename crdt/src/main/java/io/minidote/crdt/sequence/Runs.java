package io.minidote.crdt.sequence;

import io.minidote.base.ByteRange;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.sequence.NameSearch.Scope;
import io.minidote.crdt.sequence.SequenceTree.Spot;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The elements of a `Sequence` in order, including removed ones that effects may still name. An
/// immutable value.
///
/// The runs lie in a tree of [RunNode]s, and the bytes of the visible elements in an [ElementRope].
/// So reads pass no metadata, stabilization copies no element, and a removal frees any number of
/// elements at once. A run from the tree lacks its elements until it is [filled][#filled].
public final class Runs extends RunList {

    public static final Runs NONE =
            new Runs(RunLeaf.EMPTY, ElementRope.EMPTY, ReplicaNumbers.NONE, 0);

    /// After this many more removed runs, a sequence is [#packed] unasked: nothing asks for that in
    /// a map, or while a log is replayed.
    private static final int MOST_UNPACKED = 1 << 16;

    /// A present or former position of an element: a run and an index in it.
    ///
    /// @param rank number of runs before the run
    /// @param before number of visible elements before the run
    public record Place(long rank, long before, Run run, int index) {

        public Place at(int other) {
            return other == index ? this : new Place(rank, before, run, other);
        }

        public Position position() {
            return run.at(index);
        }

        /// Number of visible elements before this place.
        public long shownBefore() {
            return before + Math.min(index, run.shown());
        }
    }

    private final RunNode tree;
    private final ElementRope elements;
    private final ReplicaNumbers numbers;

    private final long changed;

    /// The place that was found last, by any thread. An effect is applied where it was prepared.
    private @Nullable Place recent;

    Runs(@Nullable RunNode tree, ElementRope elements, ReplicaNumbers numbers, long changed) {
        this.tree = Rope.<RunNode>root(tree, RunLeaf.EMPTY);
        this.elements = elements;
        this.numbers = numbers;
        this.changed = changed;
    }

    /// The next version.
    Runs next(@Nullable RunNode tree, ElementRope elements, ReplicaNumbers numbers, long changed) {
        var next = new Runs(tree, elements, numbers, changed);
        next.lastBranch = lastBranch;
        return next;
    }

    public RunNode tree() {
        return tree;
    }

    @Override
    public ElementRope elements() {
        return elements;
    }

    ReplicaNumbers numbers() {
        return numbers;
    }

    @Override
    long changed() {
        return changed;
    }

    @Override
    public long size() {
        return tree.size;
    }

    @Override
    public long weight() {
        return size() == 0
                ? 0
                : Weighed.object(24)
                        + Weighed.object(12)
                        + Weighed.array(4L * numbers.size())
                        + tree.weight()
                        + elements.weight();
    }

    @Override
    Runs base() {
        return this;
    }

    @Override
    Runs trees(VectorClock stable) {
        return this;
    }

    @Override
    long load(boolean isNear) {
        var place = recent;
        if (isNear) {
            return tree.size + elements.size + (place == null ? 0 : place.rank);
        }
        return tree.bounds[0]
                + tree.bounds[tree.bounds.length - 1]
                + (place == null ? 0 : place.run.first().counter() + place.run.size());
    }

    // --- elements

    @Override
    long shown() {
        return elements.size;
    }

    @Override
    Bytes get(long index) {
        return elements.get(index);
    }

    @Override
    void show(long from, int count, ByteRange range, Consumer<ByteRange> action) {
        elements.show(from, count, range, action);
    }

    @Override
    long elementsWeight() {
        return elements.weight();
    }

    // --- places

    @Override
    public Place at(long rank) {
        return tree.place(rank, false, 0, 0);
    }

    @Override
    public Place showing(long index) {
        var place = recent;
        if (place != null && index >= place.before && index < place.before + place.run.shown()) {
            return place.at((int) (index - place.before));
        }
        place = tree.place(index, true, 0, 0);
        recent = place;
        return place;
    }

    /// The run of a place with its elements.
    public Run filled(Place place) {
        return place.run.filled(elements.view(place.before, place.run.shown()));
    }

    /// The first place of each run, in order.
    public Iterator<Place> places() {
        var waiting = new ArrayDeque<RunNode>(List.of(tree));
        return new Iterator<>() {
            private Iterator<Run> leaf = Collections.emptyIterator();
            private long rank;
            private long before;

            @Override
            public boolean hasNext() {
                return rank < size();
            }

            @Override
            public Place next() {
                while (!leaf.hasNext()) {
                    var node = waiting.pop();
                    Arrays.asList(node.children()).reversed().forEach(waiting::push);
                    leaf = node.runs().iterator();
                }
                var place = new Place(rank++, before, leaf.next(), 0);
                before += place.run.shown();
                return place;
            }
        };
    }

    /// The runs with their elements, joined where they continue each other. Unlike [#places], they
    /// do not depend on the shape of the tree.
    public Iterator<Run> joined() {
        var places = places();
        return new Iterator<>() {
            private @Nullable Place ahead = advance();

            private @Nullable Place advance() {
                return places.hasNext() ? places.next() : null;
            }

            @Override
            public boolean hasNext() {
                return ahead != null;
            }

            @Override
            public Run next() {
                var first = ahead;
                if (first == null) {
                    throw new NoSuchElementException();
                }
                var run = first.run;
                for (ahead = advance();
                        ahead != null && run.followedBy(ahead.run);
                        ahead = advance()) {
                    run = run.joined(ahead.run);
                }
                return run.filled(elements.view(first.before, run.shown()));
            }
        };
    }

    // --- names

    private void search(Names names, Scope scope, Predicate<Place> ends) {
        var replica = numbers.find(names.first().replica());
        if (replica > 0) {
            var place = recent;
            var _ =
                    new NameSearch(
                                    names,
                                    scope,
                                    replica,
                                    place == null ? changed : place.rank,
                                    ends)
                            .visit(tree, 0, 0);
        }
    }

    @Override
    public @Nullable Place find(Position position) {
        var place = recent;
        if (place == null || place.run.indexOf(position) < 0) {
            var found = new ArrayList<Place>(1);
            search(
                    new Names(position, false, 1),
                    Scope.PLACES,
                    each -> each.run.indexOf(position) >= 0 && found.add(each));
            if (found.isEmpty()) {
                return null;
            }
            place = found.getFirst();
            recent = place;
        }
        return place.at(place.run.indexOf(position));
    }

    @Override
    boolean has(Dot dot) {
        var replica = numbers.find(dot.replica());
        return replica > 0
                && RunBounds.mayHave(
                        tree.bounds, replica, RunBounds.key(dot.counter(), 0), Long.MAX_VALUE)
                && find(Position.of(dot, 0)) != null;
    }

    @Override
    long indexOf(Names names) {
        var holding = holding(names);
        var place = holding.size() == 1 ? holding.getFirst() : null;
        return place == null
                        || place.run.shown() == 0
                        || place.run.places().countCommon(names) < names.count()
                ? -1
                : place.before + place.run.indexOf(names.first());
    }

    /// The runs that have some of these places, in order.
    List<Place> named(Names places) {
        return collect(places, Scope.PLACES);
    }

    /// The runs that hold some of these elements, or held them until they were removed or moved
    /// away, in order.
    public List<Place> holding(Names names) {
        return collect(names, hasMoves() ? Scope.HOLDING : Scope.PLACES);
    }

    /// The runs that show some of these elements, in order, and perhaps removed ones.
    public List<Place> showing(Names names) {
        return collect(names, hasMoves() ? Scope.SHOWING : Scope.PLACES);
    }

    /// The place to which a move has brought an element; null if the event is no such move.
    @Nullable Place broughtBy(Dot move, Position element) {
        var found = new ArrayList<Place>(1);
        search(
                new Names(Position.of(move, 0), false, RunCodec.LONGEST),
                Scope.PLACES,
                each ->
                        each.run.moved().isPresent()
                                && each.run.first().dot().equals(move)
                                && each.run.names().indexOf(element) >= 0
                                && found.add(each.at(each.run.names().indexOf(element))));
        return found.isEmpty() ? null : found.getFirst();
    }

    private List<Place> collect(Names names, Scope scope) {
        var place = recent;
        if (place != null && accounted(place.run, names, scope) == names.count()) {
            return List.of(place);
        }
        var found = new ArrayList<Place>(1);
        var missing = new int[] {names.count()};
        search(
                names,
                scope,
                each -> {
                    if ((scope == Scope.PLACES ? each.run.places() : each.run.names())
                            .meets(names)) {
                        found.add(each);
                        missing[0] -= accounted(each.run, names, scope);
                    }
                    return missing[0] == 0;
                });
        if (!found.isEmpty()) {
            found.sort(Comparator.comparingLong(Place::rank));
            recent = found.getLast();
        }
        return found;
    }

    /// How many of the names need no further search. An element that is visible where it was
    /// inserted has no other place.
    private static int accounted(Run run, Names names, Scope scope) {
        return switch (scope) {
            case PLACES -> run.places().countCommon(names);
            case HOLDING ->
                    run.moved().isPresent() || run.shown() == 0
                            ? 0
                            : run.places().countCommon(names);
            case SHOWING -> run.shown() == 0 ? 0 : run.names().countCommon(names);
        };
    }

    /// The place where clients see an element.
    public @Nullable Place showing(Position element) {
        var first = find(element);
        if (first != null && first.run.shown() > 0 && first.run.moved().isEmpty()) {
            return first;
        }
        for (var typed : List.of(true, false)) {
            for (var place : showing(new Names(element, typed, 1))) {
                var index = place.run.names().indexOf(element);
                if (place.run.shown() > 0 && index >= 0) {
                    return place.at(index);
                }
            }
        }
        return null;
    }

    /// False only if no move has brought a run.
    boolean hasMoves() {
        return tree.bounds[RunBounds.MOVED] > 0;
    }

    /// The runs whose elements came by a move that may still be unstable.
    List<Run> moving() {
        var moving = new ArrayList<Run>();
        for (var places = places(); hasMoves() && places.hasNext(); ) {
            var run = places.next().run;
            if (run.moved().isPresent() && run.hook().isPresent()) {
                moving.add(run);
            }
        }
        return moving;
    }

    // --- changes

    /// Removes these elements, wherever they are.
    ///
    /// @param names may name an element more than once, as effects in old logs do
    /// @param remove null if nothing needs to be kept of them
    public Runs without(List<Names> names, @Nullable Dot remove) {
        var left = this;
        for (var each : names) {
            var holding = left.holding(each);
            for (var i = holding.size() - 1; i >= 0; i--) {
                var stretch = holding.get(i).run.stretch(each);
                left =
                        left.with(
                                stretch,
                                remove == null ? List.of() : List.of(stretch.without(remove)));
            }
        }
        return left;
    }

    /// Replaces a stretch of one run by filled runs.
    public Runs with(Run stretch, List<Run> others) {
        var place = Objects.requireNonNull(find(stretch.first()));
        return replace(place, stretch.size(), others);
    }

    /// Replaces `count` places of one run, from `place` on, by filled runs.
    public Runs replace(Place place, int count, List<Run> others) {
        var run = place.run;
        var end = place.index + count;
        var pieces = others;
        if (count < run.size()) {
            pieces = new ArrayList<>(others.size() + 2);
            if (place.index > 0) {
                pieces.add(run.slice(0, place.index));
            }
            pieces.addAll(others);
            if (end < run.size()) {
                pieces.add(run.slice(end, run.size()));
            }
        }
        var from = place.shownBefore();
        return splice(
                place.rank,
                1,
                pieces,
                elements.replace(from, from + Math.min(count, run.shown()), elements(others)));
    }

    @Override
    RunList with(Spot spot, List<Run> brought) {
        var pushed = PushedRuns.of(this, spot, brought);
        return pushed == null ? spot.insert(this, brought).compacted() : pushed;
    }

    /// Inserts filled runs before the run with a rank.
    ///
    /// @param before number of visible elements before that run
    public Runs insert(long rank, long before, List<Run> runs) {
        return splice(rank, 0, runs, elements.replace(before, before, elements(runs)));
    }

    private static List<Bytes> elements(List<Run> runs) {
        return switch (runs.size()) {
            case 0 -> List.of();
            case 1 -> runs.getFirst().elements();
            default -> runs.stream().flatMap(run -> run.elements().stream()).toList();
        };
    }

    Runs splice(long rank, int count, List<Run> added, ElementRope shown) {
        var more = numbers;
        for (var i = 0; i < added.size(); i++) {
            more = RunCodec.numbering(added.get(i), more);
        }
        var spliced = next(tree.splice(rank, count, added, more), shown, more, rank);
        return spliced.removedSteps() > removedSteps() ? spliced.packed() : spliced;
    }

    /// Counts about the removed runs, in steps of [#MOST_UNPACKED].
    private long removedSteps() {
        return Math.max(0, tree.size - tree.shown) / MOST_UNPACKED;
    }

    /// Compresses the removed runs. Usually they become stable before that is worth its time.
    public Runs packed() {
        var packed = tree.height == 0 ? tree : tree.packed();
        return packed == tree ? this : new Runs(packed, elements, numbers, changed);
    }

    /// Compresses some of the runs whose removal was deferred. Inserts call this, so a list that is
    /// filled and emptied in turns keeps only the last filling uncompressed.
    public Runs compacted() {
        return tree.bounds[RunBounds.DEFERRED] == 0
                ? this
                : next(((RunBranch) tree).compacted(), elements, numbers, changed);
    }

    /// Drops metadata that is no longer needed once `stable` is. Visits only the leaves that have
    /// some.
    public Runs stabilize(VectorClock stable) {
        var left = isStable() ? tree : tree.stabilize(stable, new RunBounds.Known(stable, numbers));
        return left == tree ? this : new Runs(left, elements, numbers, changed);
    }

    @Override
    public boolean isStable() {
        return RunBounds.isStable(tree.bounds);
    }

    @Override
    public DotSet awaitsStability() {
        return RunBounds.awaited(tree.bounds, numbers);
    }

    // --- the form in a record

    /// Whether each tree is one leaf, so that [#writeLeaves] can write it.
    @Override
    public boolean isSmall() {
        return tree instanceof RunLeaf && elements.height == 0;
    }

    public void writeLeaves(CausalWriter out) {
        numbers.write(out);
        ((RunLeaf) tree).write(out, numbers);
        elements.writeLeaf(out);
    }

    public static Runs readLeaves(CausalReader in) {
        var numbers = ReplicaNumbers.read(in);
        var leaf = RunLeaf.read(in, numbers);
        return new Runs(leaf, ElementRope.readLeaf(in, (int) leaf.shown), numbers, 0);
    }

    // --- in a snapshot

    public void writeImage(ImageWriter image) {
        numbers.write(image.item());
        Rope.forEachLeaf(
                tree,
                leaf -> {
                    image.count((int) leaf.size);
                    image.item().writeBoolean(leaf instanceof Tombstones);
                    if (leaf instanceof Tombstones removed) {
                        removed.writeImage(numbers, image);
                    } else {
                        image.bytes(((RunLeaf) leaf).cells());
                    }
                });
        image.count(0);
        elements.writeImage(image);
    }

    public static Runs readImage(ImageReader image) {
        var numbers = ReplicaNumbers.read(image.item());
        var leaves = new ArrayList<RunNode>();
        for (var count = image.count(); count > 0; count = image.count()) {
            leaves.add(
                    image.item().readBoolean()
                            ? Tombstones.readImage(count, numbers, image)
                            : RunLeaf.checked(image.bytes(), count, numbers, image.rest()));
        }
        var runs =
                new Runs(
                        RunLeaf.EMPTY.replacedBy(leaves), ElementRope.readImage(image), numbers, 0);
        image.require(runs.tree.shown == runs.elements.size, "an element for each visible place");
        return runs;
    }

    /// Collects filled runs in their order.
    public static final class Builder {
        private final ElementRope.Builder elements = new ElementRope.Builder();
        private final List<RunNode> leaves = new ArrayList<>();
        private final List<Run> open = new ArrayList<>();
        private ReplicaNumbers numbers = ReplicaNumbers.NONE;

        public void add(Run run) {
            if (open.size() == RunLeaf.MOST_RUNS) {
                var made = RunLeaf.of(open, numbers);
                Rope.add(leaves, 0, made == null ? null : made.packed());
                open.clear();
            }
            elements.addAll(run.elements());
            numbers = RunCodec.numbering(run, numbers);
            Run.append(open, run);
        }

        public Runs build() {
            Rope.add(leaves, 0, RunLeaf.of(open, numbers));
            return new Runs(RunLeaf.EMPTY.replacedBy(leaves), elements.build(), numbers, 0);
        }
    }

    @Override
    public boolean equals(Object other) {
        if (this == other) {
            return true;
        }
        if (!(other instanceof Runs that)
                || elements.size != that.elements.size
                || (size() == 0) != (that.size() == 0)) {
            return false;
        }
        var mine = joined();
        var theirs = that.joined();
        while (mine.hasNext() && theirs.hasNext()) {
            if (!mine.next().equals(theirs.next())) {
                return false;
            }
        }
        return mine.hasNext() == theirs.hasNext();
    }

    @Override
    public int hashCode() {
        return size() == 0 ? 0 : 31 * at(0).run.first().hashCode() + Long.hashCode(elements.size);
    }

    @Override
    public String toString() {
        var runs = new ArrayList<Run>();
        joined().forEachRemaining(runs::add);
        return runs.toString();
    }
}
