package io.minidote.crdt.lanes;

import io.minidote.base.BitCursor;
import io.minidote.base.ByteReader;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.Arrays;
import java.util.List;

/// Entries of one lane as bytes.
///
/// Each entry has a row of numbers. A column takes the bits in which its numbers differ. A word
/// that equals the word at the same position in the first entry, as names of fields do, is left
/// out.
public final class StreamLeaf extends StreamNode.Leaf {

    /// Maximum number of entries: one for each bit of [#live].
    public static final int MOST = Integer.SIZE;

    /// Heavier entries stay objects, which add little to them.
    private static final int HEAVIEST = 64 << 10;

    private static final int MILLIS = 0;
    private static final int SEQUENCE = 1;
    private static final int COUNTER = 2;

    /// The position of the entry in [#words], and its length with the words that are left out.
    private static final int START = 3;

    private static final int LENGTH = 4;

    /// A bit for each word that is left out.
    private static final int SHARED = 5;

    /// The first column for the counters of [StreamEntry#heard].
    private static final int HEARD = 6;

    private final ReplicaId replica;
    private final List<Dot> heard;

    /// Two numbers for each column: its least value, and its position, shift and width. Then the
    /// bits of all columns.
    private final long[] table;

    private final Bytes words;
    private final int rows;

    /// A bit for each row that is not removed.
    private final int live;

    private StreamLeaf(
            ReplicaId replica, List<Dot> heard, long[] table, Bytes words, int rows, int live) {
        this.replica = replica;
        this.heard = heard;
        this.table = table;
        this.words = words;
        this.rows = rows;
        this.live = live;
    }

    /// Packs entries, unless they are heavy or have heard of different replicas.
    static StreamNode.Leaf pack(StreamNode.Loose entries) {
        if (entries.weight() > HEAVIEST) {
            return entries;
        }
        var first = entries.at(0);
        var heard = first.heard().list();
        var rows = entries.size();
        var columns = new long[HEARD + heard.size()][rows];
        var length = 0;
        for (var row = 0; row < rows; row++) {
            length += entries.at(row).packed().length();
        }
        var words = new Words(first.packed(), length);
        for (var row = 0; row < rows; row++) {
            var entry = entries.at(row);
            var dots = entry.heard().list();
            if (dots.size() != heard.size()) {
                return entries;
            }
            for (var i = 0; i < dots.size(); i++) {
                if (!dots.get(i).replica().equals(heard.get(i).replica())) {
                    return entries;
                }
                columns[HEARD + i][row] = dots.get(i).counter();
            }
            columns[MILLIS][row] = entry.id().millis();
            columns[SEQUENCE][row] = entry.id().sequence();
            columns[COUNTER][row] = entry.counter();
            columns[START][row] = words.length;
            columns[LENGTH][row] = entry.packed().length();
            columns[SHARED][row] = words.add(entry.packed());
        }
        return new StreamLeaf(
                first.replica(),
                heard,
                table(columns),
                Bytes.copyOf(words.bytes, 0, words.length),
                rows,
                -1 >>> MOST - rows);
    }

    /// Collects the words of the first entry, and the differing words of the others.
    private static final class Words {

        private final Bytes first;
        private final byte[] bytes;
        private int length;

        Words(Bytes first, int capacity) {
            this.first = first;
            bytes = new byte[first.length() + capacity]; // the first entry is added once more
            first.copyTo(bytes, 0);
            length = first.length();
        }

        /// Returns a bit for each word that is left out.
        long add(Bytes packed) {
            var shared = 0L;
            var bit = 1L;
            for (int at = 0, usual = 0; at < packed.length(); bit <<= 1) {
                var end = endOfWord(packed, at);
                var usualEnd = usual < first.length() ? endOfWord(first, usual) : usual;
                packed.copyTo(at, end, bytes, length);
                if (bit != 0
                        && Arrays.equals(
                                bytes, length, length + end - at, bytes, usual, usualEnd)) {
                    shared |= bit;
                } else {
                    length += end - at;
                }
                at = end;
                usual = usualEnd;
            }
            return shared;
        }
    }

    private static int endOfWord(Bytes words, int start) {
        if (words.at(start) >= 0) {
            return start + 1 + words.at(start);
        }
        var in = new ByteReader(words);
        in.returnTo(start);
        in.skipBytes();
        return in.position();
    }

    private static long[] table(long[][] columns) {
        var table = new long[columns.length * (2 + MOST)];
        var out = new BitCursor(table, 2 * columns.length * Long.SIZE);
        for (var i = 0; i < columns.length; i++) {
            var least = Long.MAX_VALUE;
            for (var n : columns[i]) {
                least = Math.min(least, n);
            }
            var used = 0L;
            for (var n : columns[i]) {
                used |= n - least;
            }
            var shift = Long.numberOfTrailingZeros(used);
            var width = BitCursor.width(used >>> shift);
            table[2 * i] = least;
            table[2 * i + 1] = (long) out.position() << Short.SIZE | shift << Byte.SIZE | width;
            for (var n : columns[i]) {
                out.write(n - least >>> shift, width);
            }
        }
        return Arrays.copyOf(table, Math.ceilDiv(out.position(), Long.SIZE));
    }

    private long number(int column, int row) {
        var layout = table[2 * column + 1];
        var width = (byte) layout;
        var bits = BitCursor.read(table, (int) (layout >> Short.SIZE) + row * width, width);
        return table[2 * column] + (bits << (byte) (layout >> Byte.SIZE));
    }

    private int row(int index) {
        return live == -1 ? index : Integer.numberOfTrailingZeros(Integer.expand(1 << index, live));
    }

    @Override
    public int size() {
        return Integer.bitCount(live);
    }

    @Override
    public StreamId id(int index) {
        var row = row(index);
        return new StreamId(number(MILLIS, row), number(SEQUENCE, row));
    }

    @Override
    public long counter(int index) {
        return number(COUNTER, row(index));
    }

    @Override
    public StreamEntry at(int index) {
        var row = row(index);
        var dots = new Dot[heard.size()];
        for (var i = 0; i < dots.length; i++) {
            dots[i] = new Dot(heard.get(i).replica(), number(HEARD + i, row));
        }
        return new StreamEntry(
                id(index), replica, number(COUNTER, row), DotSet.of(List.of(dots)), packed(row));
    }

    private Bytes packed(int row) {
        var packed = new byte[(int) number(LENGTH, row)];
        var own = (int) number(START, row);
        var usual = 0;
        var length = 0;
        for (var shared = number(SHARED, row); shared != 0; shared >>>= 1) {
            var isShared = (shared & 1) == 1;
            var from = isShared ? usual : own;
            var to = endOfWord(words, from);
            words.copyTo(from, to, packed, length);
            length += to - from;
            own = isShared ? own : to;
            usual = endOfWord(words, usual);
        }
        words.copyTo(own, own + packed.length - length, packed, length);
        return Bytes.owning(packed);
    }

    /// Removed entries keep their bytes until they are three quarters of the leaf.
    @Override
    public StreamNode cut(int from, int to) {
        var left = live & ~Integer.expand((int) ((1L << to) - (1L << from)), live);
        var leaf = new StreamLeaf(replica, heard, table, words, rows, left);
        if (leaf.size() > rows / 4) {
            return leaf;
        }
        var entries = NONE;
        for (var i = 0; i < leaf.size(); i++) {
            entries = entries.with(leaf.at(i));
        }
        return pack(entries);
    }

    @Override
    public long weight() {
        return Weighed.object(24)
                + Weighed.list(heard)
                + Weighed.array((long) Long.BYTES * table.length)
                + words.weight();
    }

    public void writeImage(ImageWriter image) {
        var out = image.item(words);
        out.writeDots(DotSet.of(heard));
        out.writeVarint(rows);
        out.writeInt(live);
        out.writeVarint(table.length);
        for (var word : table) {
            out.writeLong(word);
        }
    }

    public static StreamLeaf readImage(ReplicaId replica, ImageReader image) {
        var words = image.itemBytes();
        var in = image.rest();
        var heard = in.readDots().list();
        var rows = (int) in.readVarint(MOST, "rows");
        var live = in.readInt();
        var table = new long[in.readCount("numbers")];
        Arrays.setAll(table, _ -> in.readLong());
        in.require(
                live != 0 && Integer.toUnsignedLong(live) >>> rows == 0,
                "entries within their rows");
        var leaf = new StreamLeaf(replica, heard, table, words, rows, live);
        for (var row = 0; row < rows; row++) {
            in.require(
                    Long.compareUnsigned(leaf.number(START, row), words.length()) <= 0
                            && Long.compareUnsigned(leaf.number(LENGTH, row), HEAVIEST) <= 0,
                    "entries within their leaf");
        }
        return leaf;
    }
}
