package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.DotSet;
import io.minidote.json.Texts;
import java.util.List;

/// Packable children as their compact text, without the brackets of their container.
///
/// @param notes empty also if the only note would be a literal `firstKey`
record TextRun(Bytes text, int count, OrderKey firstKey, Notes notes, boolean areMembers)
        implements Siblings {

    Slice slice() {
        var list =
                notes.isEmpty() && firstKey.offset > 0
                        ? List.of(new Note(0, firstKey, null, 0, List.of()))
                        : notes.list();
        return new Slice(text, 0, text.length(), count, list, areMembers);
    }

    /// Whether all its values are parts of their container.
    boolean hasOnlyParts() {
        return notes.replicas().isEmpty();
    }

    /// Whether it has only inserted elements.
    boolean isInserted() {
        return !firstKey.isLiteral()
                && notes.list().stream().noneMatch(note -> note.key().isLiteral());
    }

    @Override
    public Summary summary() {
        if (hasOnlyParts()) {
            return new Summary(DotSet.EMPTY, count);
        }
        var list = notes.list();
        var free = 0;
        for (var i = 0; i < list.size(); i++) {
            var note = list.get(i);
            if (areMembers) {
                free += note.dot() == null ? 0 : 1;
            } else if (!note.key().isLiteral()) {
                free += (i + 1 == list.size() ? count : list.get(i + 1).index()) - note.index();
            }
        }
        var firsts = new DotSet[] {DotSet.EMPTY};
        var _ =
                Note.allDots(
                        list,
                        dot -> {
                            firsts[0] = Seen.firsts(firsts[0], dot);
                            return true;
                        });
        return new Summary(firsts[0], count - free);
    }

    @Override
    public Bytes firstName() {
        return areMembers ? text.slice(1, Texts.endOfString(text, 0) - 1) : Bytes.EMPTY;
    }

    @Override
    public long length() {
        return text.length() + 1L;
    }

    @Override
    public long noteBytes() {
        return notes.bytes().length();
    }

    /// A long first key does not count: each further run would repeat it.
    @Override
    public long cost() {
        var counted =
                firstKey.depth > Gap.SHALLOW
                        ? Math.min(noteBytes(), (long) NOTE_BYTES * count)
                        : noteBytes();
        return length() + NOTE_COST * counted;
    }

    @Override
    public DotSet awaited() {
        return DotSet.EMPTY;
    }

    @Override
    public boolean isPackable() {
        return true;
    }

    @Override
    public boolean isContested() {
        return false;
    }

    @Override
    public void writeChildren(ByteWriter out) {
        out.writeRaw(text);
    }

    @Override
    public long weight() {
        return Weighed.object(17) + text.weight() + firstKey.weight() + notes.weight();
    }
}
