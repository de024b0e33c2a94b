package io.minidote.crdt.json;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Passes the notes of [Children#notes], but decodes one run at a time.
final class NoteCursor {

    private final Iterator<Siblings> leaves;
    private final Queue<Note> decoded = new ArrayDeque<>();
    private @Nullable Note current;
    private List<Siblings> below = List.of();

    /// The number of children before the next leaf.
    private int index;

    NoteCursor(List<Siblings> leaves) {
        this.leaves = leaves.iterator();
    }

    static int count(List<Siblings> leaves) {
        var count = 0;
        for (var each = new NoteCursor(leaves); each.next(); ) {
            count++;
        }
        return count;
    }

    boolean next() {
        while (decoded.isEmpty() && leaves.hasNext()) {
            decode(leaves.next());
        }
        current = decoded.poll();
        return current != null;
    }

    /// It lacks its inner notes if the child is a leaf itself.
    Note note() {
        return Objects.requireNonNull(current);
    }

    /// The children of such a child, if they have notes.
    List<Siblings> below() {
        return below;
    }

    private void decode(Siblings leaf) {
        var inner = leaf instanceof JsonNode node ? node.children.leaves() : List.<Siblings>of();
        below = new NoteCursor(inner).next() ? inner : List.of();
        var own =
                leaf instanceof TextRun run
                        ? run.slice().notes()
                        : List.of(((JsonNode) leaf).note(List.of()));
        var first = Note.of(own, 0).at(index);
        if (!below.isEmpty() || first.hasFacts() || !first.follows(current)) {
            decoded.add(first);
        }
        for (var note : own.subList(Note.before(own, 1), own.size())) {
            decoded.add(note.at(index + note.index()));
        }
        index += leaf.count();
    }
}
