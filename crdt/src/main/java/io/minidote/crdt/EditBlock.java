package io.minidote.crdt;

import io.minidote.base.BitCursor;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.Edits.Entry;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Successive edits of one origin, packed into bits. Each is written as its difference from the one
/// before, so a `SETBIT` takes little more than the bits of its offset.
///
/// A block has the edits within one window of ranks. All [timed ranks][EditRanks#TIMED] are one
/// window, whose blocks are limited by their number of edits.
///
/// Immutable once [#with] has returned it.
final class EditBlock implements Comparable<EditBlock>, Weighed {

    private static final int WINDOW_BITS = 9;

    private static final int MOST_TIMED = 1 << WINDOW_BITS;

    /// A checkpoint lies at least this many entries before the place that was read: the edits of a
    /// more distant peer come earlier.
    private static final int MARGIN = 16;

    /// The forms of edits. Those from [#RANGE] on have details above these bits.
    private static final int KIND_BITS = 3;

    private static final int BIT = 0;
    private static final int UNPACKED = 1;
    private static final int RANGE = 2;
    private static final int SET = 3;

    /// Plus the ordinal of the overflow.
    private static final int INCREMENT = 4;

    private static final List<BitField.Overflow> OVERFLOWS = List.of(BitField.Overflow.values());

    /// The entries that packing would hardly shorten, the last one first.
    private record Unpacked(Entry entry, @Nullable Unpacked before, long weight) {}

    private final ReplicaId origin;
    private long[] words = {};
    private int bits;
    private @Nullable Unpacked unpacked;

    // Of the first entry.
    private long firstRank;
    private long firstCounter;

    // Of the last entry. The next one is written relative to them.
    private long rank;
    private long counter;
    private long step;
    private int form;
    private int offsetWidth;

    private EditLog.Sums sums = EditLog.Sums.NONE;

    /// The place behind which a reader of the latest entries may begin. Readers replace it
    /// concurrently.
    private @Nullable Checkpoint checkpoint;

    /// The position after an entry, with the fields that the next entry is written relative to.
    private record Checkpoint(
            int bits, long rank, long counter, long step, int form, int offsetWidth) {}

    /// An empty block for the window of this rank.
    EditBlock(ReplicaId origin, long rank) {
        this.origin = origin;
        this.rank = window(rank) << WINDOW_BITS;
    }

    private static long window(long rank) {
        return Math.min(rank, EditRanks.TIMED) >> WINDOW_BITS;
    }

    private long window() {
        return window(rank);
    }

    private boolean isTimed() {
        return rank >= EditRanks.TIMED;
    }

    Edits.Folded.UpTo first() {
        return new Edits.Folded.UpTo(firstRank, new Dot(origin, firstCounter));
    }

    /// The number of these later entries that belong in this block.
    int takes(List<Entry> ascending) {
        var most =
                Math.min(
                        ascending.size(),
                        isTimed() ? MOST_TIMED - sums.count() : Integer.MAX_VALUE);
        var count = 0;
        while (count < most && window(ascending.get(count).rank()) == window()) {
            count++;
        }
        return count;
    }

    EditLog.Sums sums() {
        return sums;
    }

    boolean endsBy(Edits.Folded place) {
        return place.reaches(rank, new Dot(origin, counter));
    }

    /// Changes or drops entries, which keep their places.
    ///
    /// @return this block if none differs; null if none is left
    @Nullable EditBlock map(Function<Entry, @Nullable Entry> rule) {
        var all = entries(Edits.Folded.NOTHING);
        var left = new ArrayList<Entry>(all.size());
        for (var entry : all) {
            var changed = rule.apply(entry);
            if (changed != null) {
                left.add(changed);
            }
        }
        if (left.isEmpty()) {
            return null;
        }
        return left.equals(all) ? this : new EditBlock(origin, rank).with(left);
    }

    /// @param ascending entries after all of this block
    EditBlock with(List<Entry> ascending) {
        var more = new EditBlock(origin, rank);
        more.unpacked = unpacked;
        more.firstRank = bits == 0 ? ascending.getFirst().rank() : firstRank;
        more.firstCounter = bits == 0 ? ascending.getFirst().dot().counter() : firstCounter;
        more.rank = rank;
        more.counter = counter;
        more.step = step;
        more.form = form;
        more.offsetWidth = offsetWidth;
        more.sums = sums;
        more.checkpoint = checkpoint;
        var out = new BitCursor(words.clone(), bits);
        for (var entry : ascending) {
            more.write(entry, out);
        }
        more.words = out.words();
        more.bits = out.position();
        return more;
    }

    private void write(Entry entry, BitCursor out) {
        writeRank(entry.rank(), out);
        out.writeSigned(entry.dot().counter() - counter - step);
        rank = entry.rank();
        step = entry.dot().counter() - counter;
        counter += step;
        sums = sums.plus(entry);
        var packs = entry.seen().isEmpty();
        switch (entry.edit()) {
            case Edit.SetBit(var offset, var on) when packs -> {
                writeHead(BIT, offset, out);
                out.write(on ? 1 : 0, 1);
            }
            case Edit.SetRange(var offset, var bytes)
                    when packs && bytes.length() <= Long.BYTES -> {
                writeHead(RANGE | bytes.length() << KIND_BITS, offset, out);
                for (var i = 0; i < bytes.length(); i++) {
                    out.write(bytes.at(i), Byte.SIZE);
                }
            }
            case Edit.SetField(var field, var n) when packs -> {
                writeHead(SET | details(field), field.offset(), out);
                out.write(n, field.width());
            }
            case Edit.IncrementField(var field, var n, var overflow) when packs -> {
                writeHead(
                        INCREMENT + OVERFLOWS.indexOf(overflow) | details(field),
                        field.offset(),
                        out);
                out.writeSigned(n);
            }
            default -> {
                writeHead(UNPACKED, 0, out);
                var weight = unpackedWeight() + Weighed.object(16) + entry.weight();
                unpacked = new Unpacked(entry, unpacked, weight);
            }
        }
    }

    /// Timed ranks mostly differ by whole milliseconds; the others by 1.
    private void writeRank(long next, BitCursor out) {
        var distance = next - rank;
        if (!isTimed()) {
            out.writeSigned(1 - distance);
        } else if (Long.numberOfTrailingZeros(distance) >= EditRanks.TURN_BITS) {
            out.writeSmall(distance >> EditRanks.TURN_BITS << 1);
        } else {
            out.writeSmall(distance << 1 | 1);
        }
    }

    private long readDistance(BitCursor in) {
        if (!isTimed()) {
            return 1 - in.readSigned();
        }
        var code = in.readSmall();
        return code >>> 1 << ((code & 1) == 0 ? EditRanks.TURN_BITS : 0);
    }

    private static int details(BitField field) {
        return (field.width() << 1 | (field.signed() ? 1 : 0)) << KIND_BITS;
    }

    private void writeHead(int nextForm, long offset, BitCursor out) {
        var wider = Math.max(0, BitCursor.width(offset) - offsetWidth);
        var differs = nextForm != form || wider > 0;
        out.write(differs ? 1 : 0, 1);
        if (differs) {
            out.writeSmall(nextForm);
            out.writeSmall(wider);
            form = nextForm;
            offsetWidth += wider;
        }
        out.write(offset, offsetWidth);
    }

    /// A new list of the entries after a place, in ascending order.
    List<Entry> entries(Edits.Folded after) {
        var others = unpackedAfter(after);
        var entries = new ArrayList<Entry>();
        var reader = new EditBlock(origin, rank);
        var in = new BitCursor(words, reader.resume(checkpoint, after));
        Checkpoint passed = null;
        for (var count = 1; in.position() < bits; count++) {
            var edit = reader.read(in);
            var isPassed = reader.rank < after.rank() || reader.endsBy(after);
            if (isPassed && count % MARGIN == 0) {
                if (passed != null) {
                    checkpoint = passed;
                }
                passed =
                        new Checkpoint(
                                in.position(),
                                reader.rank,
                                reader.counter,
                                reader.step,
                                reader.form,
                                reader.offsetWidth);
            } else if (!isPassed) {
                entries.add(
                        edit == null
                                ? others.removeFirst()
                                : new Entry(
                                        reader.rank,
                                        new Dot(origin, reader.counter),
                                        edit,
                                        List.of()));
            }
        }
        return entries;
    }

    /// Lets a reader continue behind a checkpoint, if that skips no entry after a place.
    ///
    /// @return the position to read from
    private int resume(@Nullable Checkpoint at, Edits.Folded after) {
        if (at == null || !after.reaches(at.rank, new Dot(origin, at.counter))) {
            return 0;
        }
        rank = at.rank;
        counter = at.counter;
        step = at.step;
        form = at.form;
        offsetWidth = at.offsetWidth;
        return at.bits;
    }

    /// Reads the next entry into the fields.
    ///
    /// @return its edit; null if the entry is unpacked
    private @Nullable Edit read(BitCursor in) {
        rank += readDistance(in);
        step += in.readSigned();
        counter += step;
        if (in.read(1) == 1) {
            form = (int) in.readSmall();
            offsetWidth = (int) Objects.checkIndex(offsetWidth + in.readSmall(), Long.SIZE);
        }
        var offset = in.read(offsetWidth);
        return form == UNPACKED ? null : readEdit(in, offset);
    }

    private Edit readEdit(BitCursor in, long offset) {
        var kind = form & (1 << KIND_BITS) - 1;
        var details = form >> KIND_BITS;
        if (kind == BIT) {
            return new Edit.SetBit(offset, in.read(1) == 1);
        }
        if (kind == RANGE) {
            var bytes = new byte[Objects.checkIndex(details, Long.BYTES + 1)];
            for (var i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) in.read(Byte.SIZE);
            }
            return new Edit.SetRange(offset, Bytes.owning(bytes));
        }
        var field = new BitField((details & 1) == 1, details >> 1, offset);
        return kind == SET
                ? new Edit.SetField(field, field.wrapped(in.read(field.width())))
                : new Edit.IncrementField(field, in.readSigned(), OVERFLOWS.get(kind - INCREMENT));
    }

    void writeImage(ImageWriter image) {
        var out = image.item();
        out.writeReplica(origin);
        out.writeVarint(rank);
        out.writeVarint(bits);
        for (var word : words) {
            out.writeLong(word);
        }
        var others = unpackedAfter(Edits.Folded.NOTHING);
        image.count(others.size());
        others.forEach(entry -> Edits.writeEntry(entry, image.item()));
    }

    /// The entries of a block, of which there is at least one.
    static List<Entry> readImage(ImageReader image) {
        var in = image.item();
        var block = new EditBlock(in.readReplica(), in.readCounter());
        block.bits =
                (int)
                        in.readVarint(
                                Math.min(Integer.MAX_VALUE, 8L * in.remaining()),
                                "a count of bits");
        block.words = new long[Math.ceilDiv(block.bits, Long.SIZE)];
        Arrays.setAll(block.words, _ -> in.readLong());
        for (var left = image.count(); left > 0; left--) {
            block.unpacked = new Unpacked(Edits.readEntry(image.item()), block.unpacked, 0);
        }
        try {
            var entries = block.entries(Edits.Folded.NOTHING);
            image.require(!entries.isEmpty() && block.mayHold(entries), "the edits of one block");
            return entries;
        } catch (IndexOutOfBoundsException
                | IllegalArgumentException
                | NoSuchElementException wrong) {
            throw in.malformed(in.position(), "packed edits", wrong.toString());
        }
    }

    /// The decoder of single entries checks their numbers.
    private boolean mayHold(List<Entry> entries) {
        var out = new CausalWriter();
        var numbers = new ReplicaNumbers();
        Entry before = null;
        for (var entry : entries) {
            if (!entry.dot().replica().equals(origin)
                    || window(entry.rank()) != window()
                    || before != null && before.compareTo(entry) >= 0) {
                return false;
            }
            out.clear();
            Edits.writeEntry(entry, out);
            before = Edits.readEntry(new CausalReader(out.toBytes(), numbers));
        }
        return true;
    }

    private Deque<Entry> unpackedAfter(Edits.Folded after) {
        var others = new ArrayDeque<Entry>();
        for (var each = unpacked; each != null && !after.reaches(each.entry); each = each.before) {
            others.addFirst(each.entry);
        }
        return others;
    }

    private long unpackedWeight() {
        return unpacked == null ? 0 : unpacked.weight;
    }

    @Override
    public long weight() {
        return Weighed.object(68)
                + EditLog.Sums.WEIGHT
                + Weighed.array((long) Long.BYTES * words.length)
                + unpackedWeight();
    }

    @Override
    public int compareTo(EditBlock other) {
        var order = Long.compare(window(), other.window());
        order = order != 0 ? order : origin.compareTo(other.origin);
        order = order != 0 ? order : Long.compare(firstRank, other.firstRank);
        return order != 0 ? order : Long.compare(firstCounter, other.firstCounter);
    }
}
