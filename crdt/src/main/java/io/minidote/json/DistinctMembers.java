package io.minidote.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;

/// Removes repeated names from the objects of a compact text. A repeated name keeps its first place
/// and gets its last value. An object may have millions of members, so only positions are kept.
final class DistinctMembers {

    private final Bytes text;

    /// It depends on the whole text, so that a client can't choose names with equal hashes.
    private final long seed;

    private DistinctMembers(Bytes text) {
        this.text = text;
        seed = text.hash(0);
    }

    /// @return the text itself if no name is repeated
    static Bytes of(Bytes text) {
        var names = new DistinctMembers(text);
        var root = new TextValue(text);
        var length = ByteWriter.stream(text.length(), out -> names.write(root, out), _ -> {});
        return length == text.length()
                ? text
                : ByteWriter.collect(length, out -> names.write(root, out));
    }

    private void write(TextValue value, ByteWriter out) {
        if (!Texts.isContainer(text, value.from())) {
            value.writeTo(out);
            return;
        }
        out.writeByte(text.at(value.from()));
        if (value.kind() == JsonValue.Kind.OBJECT) {
            writeMembers(value, out);
        } else {
            var count = 0;
            for (var each = value.children(); each.next(); ) {
                Texts.writeStart(count++ > 0, null, out);
                write(each.value(), out);
            }
        }
        out.writeByte(text.at(value.to() - 1));
    }

    private void writeMembers(TextValue object, ByteWriter out) {
        // A hash table with the position of the last member of each name; negative once it is
        // written.
        var last = new int[object.size() / 2 * 3 + 2];
        var at = object.from() + 1;
        for (var each = object.children(); each.next(); at = each.value().to() + 1) {
            last[slot(each.escapedName(), last)] = at;
        }
        var count = 0;
        for (var each = object.children(); each.next(); ) {
            var name = each.escapedName();
            var slot = slot(name, last);
            if (last[slot] > 0) {
                Texts.writeStart(count++ > 0, name, out);
                write(TextValue.at(text, Texts.endOfString(text, last[slot]) + 1), out);
                last[slot] = -last[slot];
            }
        }
    }

    private int slot(Bytes name, int[] table) {
        var slot = Math.floorMod(name.hash(seed), table.length);
        while (table[slot] != 0 && !Texts.isNamed(text, Math.abs(table[slot]), name)) {
            slot = (slot + 1) % table.length;
        }
        return slot;
    }
}
