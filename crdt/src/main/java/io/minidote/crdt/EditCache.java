package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.Edits.Entry;
import io.minidote.crdt.Edits.Folded;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.DotFun;
import java.util.ArrayList;
import java.util.List;

/// The bytes of a string after the last edit of each origin, so that a read applies only new edits.
///
/// An edit of a peer may come before edits that are applied here. It comes after the previous edit
/// of that peer, so only the edits since then are applied again.
///
/// @param on the assignments and increments for which the bytes were made
/// @param marks in the order of their edits; never changed
/// @param hasOutlivedFold whether the marks still hold the bytes of the assignment before a fold
record EditCache(Adjusted<Bytes> on, List<Mark> marks, boolean hasOutlivedFold) {

    static final EditCache NONE = new EditCache(Adjusted.nothing(), List.of(), false);

    record Mark(Entry entry, Editing after) {}

    /// The part that stays valid when an edit is added.
    EditCache before(Entry added) {
        var valid = marks.size();
        while (valid > 0 && marks.get(valid - 1).entry.compareTo(added) > 0) {
            valid--;
        }
        return first(valid);
    }

    private EditCache first(int count) {
        return count == marks.size()
                ? this
                : new EditCache(on, List.copyOf(marks.subList(0, count)), hasOutlivedFold);
    }

    /// The part that stays valid when the edits of a transaction are [raised][Edits#raised]. If
    /// they are the last ones, their order stays.
    ///
    /// @param before the edits before that
    EditCache raised(Dot first, long rank, EditLog before) {
        if (!isFrom(before.last(), first)) {
            var rankBefore = before.rankFrom(first);
            var place = new Folded.UpTo(rankBefore, first);
            return first((int) marks.stream().filter(it -> isBefore(it.entry, place)).count());
        }
        if (marks.isEmpty() || !isFrom(marks.getLast().entry, first)) {
            return this;
        }
        var raised = new ArrayList<>(marks);
        var last = raised.removeLast();
        raised.add(new Mark(last.entry.withRank(rank), last.after));
        return new EditCache(on, raised, hasOutlivedFold);
    }

    private static boolean isFrom(Entry entry, Dot first) {
        return entry.dot().replica().equals(first.replica())
                && entry.dot().counter() >= first.counter();
    }

    private static boolean isBefore(Entry entry, Folded place) {
        return !entry.place().reaches(place);
    }

    /// The part that stays valid when edits are folded into the assignment.
    EditCache folded(Folded upTo, Adjusted<Bytes> before, Adjusted<Bytes> after) {
        return holdsFor(before)
                ? new EditCache(
                        after,
                        marks.stream().filter(mark -> !upTo.reaches(mark.entry)).toList(),
                        true)
                : NONE;
    }

    /// Further increments change no mark, because no applied edit has seen them.
    @SuppressWarnings("ReferenceEquality") // long values are not compared
    private boolean holdsFor(Adjusted<Bytes> adjusted) {
        if (marks.isEmpty() || on == adjusted) {
            return !marks.isEmpty();
        }
        var earlier = DotFun.newest(on.assigned()).map(DotFun.Entry::value).orElse(null);
        var present = DotFun.newest(adjusted.assigned()).map(DotFun.Entry::value).orElse(null);
        var isSame =
                earlier == null || present == null
                        ? earlier == present
                        : earlier.value() == present.value()
                                && earlier.bases().equals(present.bases());
        return isSame && editing().holdsFor(adjusted.totals());
    }

    /// The cache with all edits applied. There is at least one.
    EditCache completed(Adjusted<Bytes> adjusted, EditLog settled, EditLog open) {
        var isValid = holdsFor(adjusted);
        var last = (open.isEmpty() ? settled : open).last();
        if (isValid && marks.getLast().entry.compareTo(last) == 0) {
            return this;
        }
        var place = isValid ? marks.getLast().entry.place() : Folded.NOTHING;
        var editing = isValid ? editing().beside(adjusted.totals()) : Editing.of(adjusted);
        var newer = new ArrayList<>(isValid ? marks : List.<Mark>of());
        for (var log : List.of(settled, open)) {
            for (var entry : log.after(place)) {
                editing = editing.apply(entry);
                for (var i = newer.size() - 1; i >= 0; i--) {
                    if (newer.get(i).entry.dot().replica().equals(entry.dot().replica())) {
                        newer.remove(i);
                    }
                }
                newer.add(new Mark(entry, editing));
            }
        }
        return new EditCache(adjusted, newer, isValid && hasOutlivedFold);
    }

    /// The bytes after the last applied edit.
    Editing editing() {
        return marks.getLast().after;
    }
}
