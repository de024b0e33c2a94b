package io.minidote.crdt.json;

import io.minidote.clock.Dot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The facts about a child that its text and its neighbours don't imply.
///
/// A child without a note is a part of its container, has no folded edits, and has the next key
/// after that of the child before it. A list of notes is ordered by index.
///
/// @param dot of a direct value; null for a part
/// @param inner the notes of its own children
record Note(int index, OrderKey key, @Nullable Dot dot, long folded, List<Note> inner) {

    /// Whether it says more than the key.
    boolean hasFacts() {
        return dot != null || folded > 0 || !inner.isEmpty();
    }

    Note at(int index) {
        return index == this.index ? this : new Note(index, key, dot, folded, inner);
    }

    /// The number of notes before a child.
    static int before(List<Note> notes, int index) {
        var low = 0;
        var high = notes.size();
        while (low < high) {
            var middle = (low + high) >>> 1;
            if (notes.get(middle).index < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// The note of a child, or the one that is implied.
    static Note of(List<Note> notes, int index) {
        var at = before(notes, index + 1);
        var last = at == 0 ? null : notes.get(at - 1);
        if (last != null && last.index == index) {
            return last;
        }
        var key = last == null ? OrderKey.FIRST.plus(index) : last.key.plus(index - last.index);
        return new Note(index, key, null, 0, List.of());
    }

    /// Whether its key follows from the note before it, which is null at the beginning.
    boolean follows(@Nullable Note last) {
        var base = last == null ? OrderKey.FIRST : last.key;
        return key.offset - base.offset == index - (last == null ? 0 : last.index)
                && key.sharesInsert(base);
    }

    /// Adds a note to a list, unless it is implied there.
    static void add(List<Note> notes, Note note) {
        if (note.hasFacts() || !note.follows(notes.isEmpty() ? null : notes.getLast())) {
            notes.add(note);
        }
    }

    /// The notes of the children from index `from` up to `to`, counted from 0 again.
    static List<Note> between(List<Note> notes, int from, int to) {
        var some = new ArrayList<Note>();
        add(some, of(notes, from).at(0));
        for (var note : notes.subList(before(notes, from + 1), before(notes, to))) {
            some.add(note.at(note.index - from));
        }
        return some;
    }

    /// The number of notes on all levels.
    static int count(List<Note> notes) {
        var count = notes.size();
        for (var i = 0; i < notes.size(); i++) {
            count += count(notes.get(i).inner);
        }
        return count;
    }

    /// Whether the dots of all direct values and inserts on all levels pass a test.
    static boolean allDots(List<Note> notes, Predicate<Dot> passes) {
        for (var note : notes) {
            var inserter = note.key.replica;
            if (note.dot != null && !passes.test(note.dot)
                    || inserter != null
                            && !passes.test(new Dot(inserter, Math.abs(note.key.counter)))
                    || !allDots(note.inner, passes)) {
                return false;
            }
        }
        return true;
    }
}
