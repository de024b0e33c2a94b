package io.minidote.history.judge;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks the elements of an add-wins set: a remove undoes the adds that it has seen, and no
/// others.
///
/// An element must be present if the reader must see an add that no remove can have undone. Such a
/// remove would have seen the add, and would be visible to the reader. An element must be absent if
/// every add that the reader may see was undone by a remove that the reader must see. In all other
/// cases the history does not decide.
///
/// Readers are checked chain by chain. The required elements are kept from one reader to the next,
/// so a read costs about as much as the set has elements.
final class Membership {

    /// The state of the check for one chain of readers and one set.
    private static final class Known {

        /// The number of adds of each chain that are already processed.
        private final int[] counted;

        /// Elements that must be present in the next read, unless a remove has undone their adds.
        private final Set<Element> awaited = new LinkedHashSet<>();

        private final Map<Element, Undone> undone = new HashMap<>();

        Known(ElementSet set) {
            counted = new int[set.additions().size()];
        }
    }

    /// The adds of a missing element that may have been undone. If a remove may have undone an add
    /// for one reader, it may have done so for all later readers of the chain.
    private static final class Undone {

        /// For each chain that added the element, the index of the next add to check.
        private final int[] next;

        /// The remove that may have undone the last add checked. It is tried first for the next
        /// add, because it often applies to that too.
        private int by = Chains.NONE;

        Undone(Places added) {
            next = added.starts();
        }
    }

    private final Case of;
    private final Map<ElementSet, Known> known = new HashMap<>();

    Membership(Case of) {
        this.of = of;
    }

    /// Must be called before the reads of each chain.
    void nextChain() {
        known.clear();
    }

    /// The elements that must be present and are not, each once.
    ///
    /// @param horizon never smaller than for earlier reads of the chain
    List<Element> missing(SetRead read, Horizon horizon) {
        var here = known.computeIfAbsent(read.set(), Known::new);
        var there = read.known();
        var missing = new LinkedHashSet<Element>();
        // Elements with several adders, whose adds are checked together.
        var absent = new LinkedHashSet<Element>();
        here.awaited.removeIf(element -> !there.contains(element) && absent.add(element));
        for (var i = 0; i < here.counted.length; i++) {
            var additions = read.set().additions().get(i);
            var seen = horizon.seen(additions.chain());
            var next = here.counted[i];
            while (next < additions.positions().size() && additions.positions().get(next) < seen) {
                var element = additions.elements().get(next++);
                if (there.contains(element)) {
                    here.awaited.add(element);
                } else if (element.added().count() > 1) {
                    absent.add(element);
                } else if (addThatMustBeSeen(element, read, horizon) != Chains.NONE) {
                    missing.add(element);
                }
            }
            here.counted[i] = next;
        }
        for (var element : absent) {
            var undone = here.undone.computeIfAbsent(element, _ -> new Undone(element.added()));
            if (addThatMustBeSeen(element, read, horizon, undone) != Chains.NONE) {
                missing.add(element);
            }
        }
        return List.copyOf(missing);
    }

    /// A transaction within `horizon` that added the element, if no remove can have undone that for
    /// this reader; otherwise [Chains#NONE].
    int addThatMustBeSeen(Element element, SetRead read, Horizon horizon) {
        return addThatMustBeSeen(element, read, horizon, new Undone(element.added()));
    }

    private int addThatMustBeSeen(Element element, SetRead read, Horizon horizon, Undone undone) {
        var added = element.added();
        for (var i = 0; i < added.chains(); i++) {
            var until = horizon.seen(added.chain(i));
            if (!added.isBefore(undone.next[i], i, until)) {
                continue;
            }
            // A remove that has seen the last add of a chain has also seen all earlier ones.
            var behind = added.rank(i, until);
            var add = of.chains().at(added.chain(i), added.position(behind - 1));
            if (add == read.transaction()) {
                continue;
            }
            if (undone.by == Chains.NONE
                    || !maySeeAdd(undone.by, add)
                    || !maySee(read.transaction(), undone.by)) {
                undone.by = mayHaveUndone(element, add, read.transaction());
            }
            if (undone.by == Chains.NONE) {
                return add;
            }
            undone.next[i] = behind;
        }
        return Chains.NONE;
    }

    private boolean maySeeAdd(int remove, int add) {
        return remove != add && !of.order().before(remove, add);
    }

    /// Whether a remove that `reader` may see can have undone `add`.
    boolean mayBeUndone(Element element, int add, int reader) {
        return mayHaveUndone(element, add, reader) != Chains.NONE;
    }

    /// A remove that may have seen `add` and that `reader` may see, or [Chains#NONE].
    private int mayHaveUndone(Element element, int add, int reader) {
        var removed = element.removed();
        for (var i = 0; i < removed.chains(); i++) {
            // Only the first remove of a chain after the add matters: later ones are less likely to
            // be visible.
            var chain = removed.chain(i);
            var own = chain == of.chains().chainOf(add) ? 1 : 0;
            var position = removed.first(i, of.order().seen(add, chain) + own);
            if (position >= 0) {
                var remove = of.chains().at(chain, position);
                if (maySee(reader, remove)) {
                    return remove;
                }
            }
        }
        for (var stray : removed.strays()) {
            if (maySee(reader, stray)) {
                return stray;
            }
        }
        return Chains.NONE;
    }

    /// Whether every add that the reader may see was undone by a remove that it must see.
    boolean undone(Element element, SetRead read, Horizon horizon) {
        if (!element.everRemoved() || !element.everAdded()) {
            return false;
        }
        for (var stray : element.added().strays()) {
            if (maySee(read.transaction(), stray)) {
                return false;
            }
        }
        var removes = lastRemoves(element, horizon);
        var added = element.added();
        for (var i = 0; i < added.chains(); i++) {
            var chain = added.chain(i);
            var position = added.first(i, undoneUntil(removes, chain));
            if (position >= 0 && maySee(read.transaction(), of.chains().at(chain, position))) {
                return false;
            }
        }
        return true;
    }

    /// The removes within `horizon` that are before no other one there. Together they have seen all
    /// adds that any remove within `horizon` has seen.
    private Ints lastRemoves(Element element, Horizon horizon) {
        var removed = element.removed();
        var removes = new Ints();
        for (var i = 0; i < removed.chains(); i++) {
            var position = removed.last(i, horizon.seen(removed.chain(i)));
            if (position >= 0) {
                removes = withLast(removes, of.chains().at(removed.chain(i), position));
            }
        }
        return removes;
    }

    private Ints withLast(Ints removes, int remove) {
        var last = new Ints();
        for (var i = 0; i < removes.size(); i++) {
            if (of.order().before(remove, removes.get(i))) {
                return removes;
            }
            if (!of.order().before(removes.get(i), remove)) {
                last.add(removes.get(i));
            }
        }
        last.add(remove);
        return last;
    }

    /// The first position of a chain that none of these removes has seen.
    private int undoneUntil(Ints removes, int chain) {
        var until = 0;
        for (var i = 0; i < removes.size(); i++) {
            until = Math.max(until, of.order().seen(removes.get(i), chain));
        }
        return until;
    }

    /// Whether `reader` may have seen a transaction that is not certainly before it. It cannot have
    /// seen itself, or a transaction that was requested after the reader's reply.
    private boolean maySee(int reader, int transaction) {
        return reader != transaction
                && !of.order().before(reader, transaction)
                && of.transaction(transaction).invoked() <= of.transaction(reader).completed();
    }

    Witness missingWitness(Element element, SetRead read, int add) {
        var story = new Story(of);
        story.with(add, element.key()).seenBy(read.transaction());
        return story.with(read.transaction(), element.key())
                .witness(
                        "%s does not see %s in %s, which %s added and no remove has undone",
                        story.name(read.transaction()),
                        element.name(),
                        element.key(),
                        story.name(add));
    }
}
