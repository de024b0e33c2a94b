package io.minidote.crdt.entries;

import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.TreeEntry;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Expiry times of the fields of a map, in order, so that expired fields are counted and found
/// without visiting the others. Fields without an expiry are absent.
///
/// It is derived from the objects in the map and contains nothing else.
///
/// @param dues the names by their times: milliseconds since 1970, [#LEFT_OVER], or the greatest
///   number if the field persists and not all members know it
/// @param hidden time up to which expired fields are hidden: [#SHOWN] in every state, and a time
///   only for readers
public record FieldExpiryIndex(ByteTree dues, long hidden) implements Weighed {

    /// Nothing is hidden, not even lives that are left over.
    private static final long SHOWN = Long.MIN_VALUE;

    /// The time of a life that is left over because its string is gone.
    public static final long LEFT_OVER = -1;

    public static final FieldExpiryIndex NONE = new FieldExpiryIndex(ByteTree.EMPTY, SHOWN);

    public boolean isEmpty() {
        return dues.isEmpty();
    }

    /// The index with the result of an editor of its [#dues].
    public FieldExpiryIndex with(ByteTree changed) {
        return changed.isEmpty() ? NONE : new FieldExpiryIndex(changed, hidden);
    }

    /// Number of expired fields, including lives that are left over.
    private int count(long millis) {
        return dues.countUpTo(millis);
    }

    /// Number of expired strings.
    public int strings(long millis) {
        return count(millis) - count(LEFT_OVER);
    }

    /// Number of strings with an expiry that are not hidden.
    public int running() {
        return count(Long.MAX_VALUE - 1) - count(Math.max(hidden, LEFT_OVER));
    }

    /// The same index, hiding the fields that have expired by then.
    public FieldExpiryIndex hiding(long millis) {
        return new FieldExpiryIndex(dues, millis);
    }

    public boolean hides() {
        return hidden != SHOWN;
    }

    public boolean hides(OptionalLong due) {
        return due.isPresent() && due.getAsLong() <= hidden;
    }

    /// When the first field expires.
    public OptionalLong first() {
        return dues.isEmpty() ? OptionalLong.empty() : OptionalLong.of(dues.at(0).order());
    }

    /// When the next field expires after `millis`.
    public OptionalLong after(long millis) {
        var over = count(millis);
        return over == dues.size() ? OptionalLong.empty() : OptionalLong.of(dues.at(over).order());
    }

    /// The expired fields, the earliest first. They are read on demand.
    public Stream<Bytes> over(long millis) {
        var names = dues.iterator(TreeEntry::name);
        return Stream.generate(names::next).limit(count(millis));
    }

    /// See `DataType.writeKept`.
    public void writeKept(CausalWriter out) {
        out.writeBoolean(isEmpty());
        if (!isEmpty()) {
            dues.write(out);
        }
    }

    public static FieldExpiryIndex readKept(CausalReader in) {
        return in.readBoolean()
                ? NONE
                : new FieldExpiryIndex(ByteTree.read(in, ByteTree.EMPTY), SHOWN);
    }

    @Override
    public long weight() {
        return isEmpty() ? 0 : Weighed.object(12) + dues.weight();
    }
}
