package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects children in their order, and joins the small packable ones to runs.
final class Packer {

    /// The cost of the runs of a new container, which leaves room for later notes.
    private static final int FILL = Siblings.SMALL * 3 / 4;

    private final List<Siblings> pieces = new ArrayList<>();

    /// The parts of the next run.
    private final List<Slice> slices = new ArrayList<>();

    /// The next run, while nothing has joined it. It is not decoded until then.
    private @Nullable TextRun single;

    private long cost;

    void add(Siblings leaf) {
        switch (leaf) {
            case TextRun run -> {
                makeRoom(run.cost());
                if (single == null && slices.isEmpty()) {
                    single = run;
                } else {
                    append(run.slice());
                }
            }
            case JsonNode node when node.fitsInRun() -> {
                makeRoom(
                        node.cost()
                                - (node.isPlainPart()
                                        ? Siblings.NOTE_COST * Siblings.NOTE_BYTES
                                        : 0));
                append(node.slice());
            }
            default -> {
                flush();
                pieces.add(leaf);
            }
        }
    }

    /// Adds a part of a run.
    void add(Slice slice) {
        if (slice.count() > 0) {
            makeRoom(slice.cost());
            append(slice);
        }
    }

    /// Adds children of any size. A large one becomes a node with runs of its own.
    void addAll(Slice all, Dot owner) {
        var first = 0;
        var start = all.from();
        var filled = 0L;
        var noted = 0;
        var index = 0;
        for (var each = all.cursor(); each.next(); index++) {
            var childCost = each.end() - each.start() + 1L;
            if (noted < all.notes().size() && all.notes().get(noted).index() == index) {
                var notes = 1L + Note.count(all.notes().get(noted++).inner());
                childCost += notes * Siblings.NOTE_COST * Siblings.NOTE_BYTES;
            }
            if (filled + childCost > FILL) {
                add(all.part(first, index, start, each.start() - 1));
                first = index;
                start = each.start();
                filled = 0;
            }
            if (childCost > Siblings.SMALL) {
                add(all.node(each, index, owner));
                first = index + 1;
                start = each.end() + 1;
            } else {
                filled += childCost;
            }
        }
        add(all.part(first, index, start, all.to()));
    }

    private void makeRoom(long more) {
        if (cost + more > Siblings.SMALL) {
            flush();
        }
        cost += more;
    }

    private void append(Slice slice) {
        if (single != null) {
            slices.add(single.slice());
            single = null;
        }
        slices.add(slice);
    }

    /// Ends the current run.
    void flush() {
        if (single != null) {
            pieces.add(single);
        } else if (!slices.isEmpty()) {
            pieces.add(join(slices).pack());
        }
        single = null;
        slices.clear();
        cost = 0;
    }

    List<Siblings> pieces() {
        flush();
        return pieces;
    }

    /// @param slices at least one
    private static Slice join(List<Slice> slices) {
        if (slices.size() == 1) {
            return slices.getFirst();
        }
        var length = -1L;
        for (var slice : slices) {
            length += slice.to() - slice.from() + 1;
        }
        var text = new byte[Math.toIntExact(length)];
        var notes = new ArrayList<Note>();
        var count = 0;
        var at = 0;
        for (var slice : slices) {
            if (count > 0) {
                text[at++] = ',';
            }
            slice.text().copyTo(slice.from(), slice.to(), text, at);
            at += slice.to() - slice.from();
            addNotes(slice.notes(), count, notes);
            count += slice.count();
        }
        return new Slice(Bytes.owning(text), 0, at, count, notes, slices.getFirst().areMembers());
    }

    /// Adds the notes of children that follow `count` others.
    static void addNotes(List<Note> more, int count, List<Note> notes) {
        Note.add(notes, Note.of(more, 0).at(count));
        for (var note : more) {
            if (note.index() > 0) {
                notes.add(note.at(count + note.index()));
            }
        }
    }
}
