package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import java.util.Optional;

/// The position of a [PlainEntry] among packed entries.
///
/// @param bytes contain the entries from `first` to their end
/// @param size the number of these entries
/// @param from the entry replaces the bytes from here up to `to`
public record EntrySplice(
        PlainEntry<?, ?, ?> entry, Bytes bytes, int size, int first, int from, int to)
        implements Splice {

    /// Upper bound of the bytes of an entry beside its name and value.
    private static final int MOST_AROUND = 64;

    /// The first entry of an object; empty if it is too long to be packed.
    public static Optional<EntrySplice> begin(PlainEntry<?, ?, ?> entry) {
        return fits(entry, 0)
                ? Optional.of(new EntrySplice(entry, Bytes.EMPTY, 0, 0, 0, 0))
                : Optional.empty();
    }

    /// @param in a packed state of the entry's type, which ends with the input
    /// @return empty if the state may get too long to be packed
    public static Optional<EntrySplice> find(PlainEntry<?, ?, ?> entry, CausalReader in) {
        if (!fits(entry, in.remaining())) {
            return Optional.empty();
        }
        var size = (int) in.readVarint();
        var first = in.position();
        var from = first;
        var to = first;
        while (from == to && in.remaining() > 0) {
            var order = in.compareBytes(entry.name());
            if (order > 0) {
                break;
            }
            entry.skip(in);
            to = in.position();
            from = order == 0 ? from : to;
        }
        return Optional.of(new EntrySplice(entry, in.all(), size, first, from, to));
    }

    private static boolean fits(PlainEntry<?, ?, ?> entry, int length) {
        return length + entry.length() + MOST_AROUND <= PackedEntries.MOST_BYTES;
    }

    /// Whether the object has no entry of this name yet.
    public boolean isNew() {
        return from == to;
    }

    @Override
    public DataType<?, ?, ?> type() {
        return entry.type();
    }

    /// The update must have seen the entry that it replaces.
    @Override
    public void write(Stamp stamp, CausalWriter out) {
        out.writeVarint(isNew() ? size + 1 : size);
        out.writeRaw(bytes, first, from);
        out.writeBytes(entry.name());
        entry.write(stamp, out);
        out.writeRaw(bytes, to, bytes.length());
    }
}
