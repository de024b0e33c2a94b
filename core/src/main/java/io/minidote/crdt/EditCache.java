package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.crdt.Edits.Entry;
import io.minidote.crdt.Edits.Folded;
import io.minidote.crdt.dots.Adjusted;
import java.util.ArrayList;
import java.util.List;

/// The bytes of a string after the last edit of each origin, so that a read applies only new edits.
///
/// An edit of a peer may come before edits that are applied here. It comes after the previous edit
/// of that peer, so only the edits since then are applied again.
///
/// @param on the assignments and increments for which the bytes are valid
/// @param marks in the order of their edits; never changed
record EditCache(Adjusted<Bytes> on, List<Mark> marks) {

    static final EditCache NONE = new EditCache(Adjusted.nothing(), List.of());

    record Mark(Entry entry, Editing after) {}

    /// The part that stays valid when an edit is added.
    EditCache before(Entry added) {
        var valid = marks.size();
        while (valid > 0 && marks.get(valid - 1).entry.compareTo(added) > 0) {
            valid--;
        }
        return valid == marks.size()
                ? this
                : new EditCache(on, List.copyOf(marks.subList(0, valid)));
    }

    /// The part that stays valid when edits are folded into the assignment.
    EditCache folded(Folded upTo, Adjusted<Bytes> before, Adjusted<Bytes> after) {
        return on == before
                ? new EditCache(
                        after, marks.stream().filter(mark -> !upTo.reaches(mark.entry)).toList())
                : NONE;
    }

    /// The cache with all edits applied. There is at least one.
    EditCache completed(Adjusted<Bytes> adjusted, EditLog settled, EditLog open) {
        var isValid = on == adjusted && !marks.isEmpty();
        if (isValid && marks.getLast().entry == (open.isEmpty() ? settled : open).last()) {
            return this;
        }
        var place = isValid ? marks.getLast().entry.place() : Folded.NOTHING;
        var editing = isValid ? editing() : Editing.of(adjusted);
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
        return new EditCache(adjusted, newer);
    }

    /// The bytes after the last applied edit.
    Editing editing() {
        return marks.getLast().after;
    }
}
