package io.minidote.crdt.sequence;

import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.sequence.Hook.Side;
import io.minidote.crdt.sequence.Run.Content;
import io.minidote.crdt.sequence.Runs.Place;
import io.minidote.crdt.sequence.SequenceTree.Branch;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Merges the elements of two histories.
///
/// The elements that both sides have are in the same order on both, so the two are read in
/// parallel. An element that one side lacks was removed there if its clock covers the element's
/// dot, and is new there otherwise. If both sides have new elements between the same neighbours,
/// neither side's issuers had seen the other's elements, and the hooks decide, as they do when
/// effects arrive one by one.
public final class SequenceMerge {

    /// An estimate of the memory of a run without its elements.
    private static final long RUN_BYTES = 64;

    /// A longer run shares its leaves with the side that it comes from.
    private static final long MOST_COPIED = 1 << 20;

    /// A stretch of a run that the other side has completely or not at all.
    private record Piece(Place place, Run run, boolean news) {}

    /// The pieces of one side, without the elements that were removed on the other side.
    private static final class Pieces {
        private final Runs all;
        private final Runs other;
        private final Predicate<Dot> knownThere;
        private final Iterator<Place> places;
        private final ArrayDeque<Piece> ready = new ArrayDeque<>();
        private final SequenceTree tree;

        Pieces(Runs all, Runs other, Predicate<Dot> knownThere) {
            this.all = all;
            this.other = other;
            this.knownThere = knownThere;
            places = all.places();
            tree = new SequenceTree(all, knownThere);
        }

        boolean hasNext() {
            while (ready.isEmpty() && places.hasNext()) {
                divide(places.next());
            }
            return !ready.isEmpty();
        }

        Piece peek() {
            return ready.element();
        }

        Run take() {
            return ready.remove().run;
        }

        private void divide(Place place) {
            var run = all.filled(place);
            var seen = run.countKnown(knownThere);
            for (var there :
                    seen == 0 ? List.<Place>of() : other.named(run.places().slice(0, seen))) {
                var steps = run.places().stepsTo(there.run().first());
                var from = (int) Math.max(0, steps);
                var to = (int) Math.min(seen, steps + there.run().size());
                ready.add(new Piece(place.at(from), run.slice(from, to), false));
            }
            if (seen < run.size()) {
                ready.add(new Piece(place.at(seen), run.slice(seen, run.size()), true));
            }
        }
    }

    private record Ancestry(Optional<Position> one, Optional<Position> other, boolean hangs) {}

    private final Runs mine;
    private final Runs theirs;
    private final Predicate<Dot> known;
    private final Predicate<Dot> knownThere;

    /// The last result of [#hangsOn], which is asked again for each piece of a branch.
    private @Nullable Ancestry ancestry;

    public SequenceMerge(Runs mine, VectorClock clock, Runs theirs, VectorClock theirClock) {
        this.mine = mine;
        this.theirs = theirs;
        known = clock::contains;
        knownThere = theirClock::contains;
    }

    /// @param room see `Crdt.merge`
    public Runs merged(LongConsumer room) {
        return Moving.resolve(places(room), mine, theirs, this::merge);
    }

    /// All places in their order. An element that was moved on one side may still have other
    /// places, too.
    public Runs places(LongConsumer room) {
        var here = new Pieces(mine, theirs, knownThere);
        var there = new Pieces(theirs, mine, known);
        var merged = new Runs.Builder();
        Consumer<Run> add =
                run -> {
                    var bytes = RUN_BYTES;
                    for (var element : run.elements()) {
                        bytes += element.length() + Integer.BYTES;
                    }
                    room.accept(Math.min(bytes, MOST_COPIED));
                    merged.add(run);
                };
        while (here.hasNext() && there.hasNext()) {
            if (there.peek().news) {
                add.accept(here.peek().news && isBefore(here, there) ? here.take() : there.take());
            } else {
                add.accept(here.peek().news ? here.take() : merge(here.take(), there.take()));
            }
        }
        while (here.hasNext()) {
            add.accept(here.take());
        }
        for (; there.hasNext(); there.take()) {
            if (there.peek().news) {
                add.accept(there.peek().run);
            }
        }
        return merged.build();
    }

    /// Merges a stretch of a run that both sides have.
    private Run merge(Run one, Run other) {
        if (one.isAnchor() || other.isAnchor()) {
            return one.isAnchor() ? one : other;
        }
        var run = other.hook().isEmpty() ? one.hanging() : one;
        return run.with(merge(run.content(), other.content()));
    }

    private Content merge(Content one, Content other) {
        return switch (one) {
            case Content.Gone(var count, var by) ->
                    other instanceof Content.Gone(_, var alsoBy)
                            ? new Content.Gone(count, by.with(alsoBy))
                            : one;
            case Content.Plain _ ->
                    switch (other) {
                        case Content.Gone _ -> other;
                        case Content.Plain _ -> one;
                        case Content.Assigned(var values) -> assigned(values, known, one);
                    };
            case Content.Assigned(var values) ->
                    switch (other) {
                        case Content.Gone _ -> other;
                        case Content.Plain _ -> assigned(values, knownThere, other);
                        case Content.Assigned(var others) -> assigned(values, others);
                    };
        };
    }

    /// The assignments that the other side does not know. If it knows all of them, the value to
    /// which they became stable there.
    private static Content assigned(
            DotFun<Run.Value> values, Predicate<Dot> known, Content stable) {
        var news = values.without(known);
        return news.isEmpty() ? stable : new Content.Assigned(news);
    }

    private Content assigned(DotFun<Run.Value> one, DotFun<Run.Value> other) {
        var all = one.without(dot -> knownThere.test(dot) && !other.contains(dot));
        for (var entry : other.entries()) {
            if (!known.test(entry.dot())) {
                all = all.with(entry.dot(), entry.value());
            }
        }
        return all.isEmpty() ? new Content.Assigned(one) : new Content.Assigned(all);
    }

    /// Whether the next piece here comes before the next one there, if each is new to the other
    /// side.
    private boolean isBefore(Pieces here, Pieces there) {
        var one = here.peek();
        var other = there.peek();
        var branch = here.tree.branch(one.place);
        var otherBranch = there.tree.branch(other.place);
        if (branch == null || otherBranch == null) { // only in damaged states
            return one.run.first().compareTo(other.run.first()) < 0;
        }
        return isBefore(one.place, branch, other.place, otherBranch);
    }

    private boolean isBefore(Place one, Branch branch, Place other, Branch otherBranch) {
        if (branch.hangsBeside(otherBranch)) {
            return branch.isCloserThan(otherBranch) == (branch.side() == Side.RIGHT);
        }
        if (branch.parent().equals(otherBranch.parent())) {
            return branch.side() == Side.LEFT;
        }
        // each side lacks one of the two elements, but has its parent, which takes its place
        var parent = branch.parent();
        var otherParent = otherBranch.parent();
        if (ancestry == null
                || !ancestry.one.equals(otherParent)
                || !ancestry.other.equals(parent)) {
            ancestry = new Ancestry(otherParent, parent, hangsOn(otherParent, parent));
        }
        return ancestry.hangs
                ? precedes(Optional.of(one), otherParent.map(mine::find))
                : precedes(parent.map(theirs::find), Optional.of(other));
    }

    /// Whether one place comes before another. The beginning, which is empty, comes before all.
    private static boolean precedes(Optional<Place> one, Optional<Place> other) {
        if (one.isEmpty() || other.isEmpty()) {
            return one.isEmpty();
        }
        return one.get().rank() != other.get().rank()
                ? one.get().rank() < other.get().rank()
                : one.get().index() < other.get().index();
    }

    /// Whether one element hangs on another, directly or not, as far as the other side knows.
    private boolean hangsOn(Optional<Position> one, Optional<Position> other) {
        var at = one.map(theirs::find);
        for (var steps = theirs.size(); steps >= 0 && at.isPresent(); steps--) {
            var run = at.get().run();
            if (other.isPresent()
                    && run.indexOf(other.get()) >= 0
                    && run.indexOf(other.get()) <= at.get().index()) {
                return true;
            }
            if (run.hook().isEmpty()) {
                return false;
            }
            if (run.hook().get().parent().equals(other)) {
                return true;
            }
            at = run.hook().get().parent().map(theirs::find);
        }
        return false;
    }
}
