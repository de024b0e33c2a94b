package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.json.Assigned.Strength;
import io.minidote.json.TextCursor;
import io.minidote.json.TextValue;
import io.minidote.json.Texts;
import java.util.ArrayList;
import java.util.List;

/// Packable children while they are cut or joined: a part of a text, and decoded notes.
record Slice(Bytes text, int from, int to, int count, List<Note> notes, boolean areMembers) {

    /// The children of a container.
    static Slice inside(TextValue container, List<Note> notes) {
        var text = container.all();
        var from = container.from() + 1;
        var to = container.to() - 1;
        return new Slice(
                text, from, to, Texts.count(text, from, to), notes, text.at(from - 1) == '{');
    }

    long cost() {
        return to - from + 1L + (long) Siblings.NOTE_COST * Siblings.NOTE_BYTES * Note.count(notes);
    }

    TextCursor cursor() {
        return new TextCursor(text, from, to, areMembers);
    }

    /// The children from index `first` up to `last`, whose text lies from `start` up to `end`.
    Slice part(int first, int last, int start, int end) {
        var some = first == last ? List.<Note>of() : Note.between(notes, first, last);
        return new Slice(text, start, end, last - first, some, areMembers);
    }

    /// The children before an index.
    Slice head(int index) {
        return index == count ? this : part(0, index, from, at(index).start() - 1);
    }

    /// The children from an index on.
    Slice tail(int index) {
        return part(index, count, index == count ? to : at(index).start(), to);
    }

    /// The number of children that precede one with this key and name.
    int countBefore(OrderKey key, Bytes name) {
        var low = 0;
        var high = count;
        while (low < high) {
            var middle = (low + high) >>> 1;
            var order = Note.of(notes, middle).key().compareTo(key);
            if (order == 0 && areMembers) {
                order = at(middle).escapedName().compareTo(name);
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// A cursor that stands on a child.
    TextCursor at(int index) {
        var cursor = new TextCursor(text, Texts.child(text, from, to, index), to, areMembers);
        cursor.next();
        return cursor;
    }

    /// The child on which a cursor stands.
    ///
    /// @param owner the dot of the container
    JsonNode node(TextCursor child, int index, Dot owner) {
        var note = Note.of(notes, index);
        var made = note.key().dot(owner);
        var dot = note.dot();
        var value =
                new Assigned(
                        dot == null ? made : dot,
                        dot == null ? Strength.PART : Strength.DIRECT,
                        Assigned.NO_TIME,
                        areMembers ? note.key().offset : 0,
                        Bytes.EMPTY,
                        note.folded());
        var step =
                areMembers
                        ? new PathStep.Member(child.escapedName())
                        : new PathStep.Element(note.key(), made);
        return JsonNode.open(step, value, child.value(), note.inner());
    }

    List<JsonNode> nodes(Dot owner) {
        var nodes = new ArrayList<JsonNode>(count);
        for (var each = cursor(); each.next(); ) {
            nodes.add(node(each, nodes.size(), owner));
        }
        return nodes;
    }

    TextRun pack() {
        var first = Note.of(notes, 0);
        var isImplied = notes.size() == 1 && notes.getFirst() == first && !first.hasFacts();
        return new TextRun(
                from == 0 && to == text.length() ? text : text.slice(from, to),
                count,
                first.key(),
                isImplied && first.key().isLiteral() ? Notes.NONE : Notes.of(notes),
                areMembers);
    }
}
