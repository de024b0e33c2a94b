package io.minidote.store;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The layout of the records of a [Table].
///
/// ```
/// version 6 | mark 1 | form 1 | previous 4 | key length 2 | value length 2 | key | value
/// ```
///
/// `previous` is the record that this one has replaced. A reader follows it to the newest record
/// that its version covers.
final class Records {

    static final int HEADER = 16;

    private static final int CACHE_LINE = 64;

    private static final boolean IS_LITTLE_ENDIAN =
            ByteOrder.nativeOrder().equals(ByteOrder.LITTLE_ENDIAN);

    /// The processor loads further lines of a record by itself.
    private static final int MOST_LINES = 4;

    /// Maximum length of a key that is stored in its record.
    static final int LONGEST_KEY = 1_024;

    /// The value is in the record: see [Form].
    static final int BYTES = 1;

    /// The record has the number of the value among the [Boxes].
    static final int BOXED = 2;

    /// The record has the number of an immutable map, for several keys with one place or for a long
    /// key.
    static final int SEVERAL = 3;

    /// There is no value; the record has its place instead.
    static final int GONE = 4;

    /// Not a record: the result if a reader has met freed memory.
    static final int LOST = -1;

    final Blocks blocks;
    private final boolean checksPlaces;

    Records(Layout layout) {
        blocks = new Blocks(layout);
        checksPlaces = layout.poisons();
    }

    /// A copy of a record's header. An update needs most of its parts, and each access to a chunk
    /// is checked.
    static final class Header {

        private int address;
        private long first;
        private long second;

        long version() {
            return first >>> 16;
        }

        int form() {
            return (int) first & 0xFF;
        }

        int previous() {
            return (int) (second >>> 32);
        }

        int keyLength() {
            return (int) second >>> 16;
        }

        int valueLength() {
            return (int) second & 0xFFFF;
        }

        int kind() {
            return Records.kind(keyLength(), valueLength());
        }
    }

    /// @param record 0 for none: its header is [#GONE], with the version 0
    void read(int record, Header into) {
        into.address = record;
        into.first = record == 0 ? GONE : first(record);
        into.second = record == 0 ? 0 : second(record);
    }

    private long first(int record) {
        return inUse(blocks.chunk(record).getLong(blocks.offset(record)));
    }

    private long second(int record) {
        return inUse(blocks.chunk(record).getLong(blocks.offset(record) + Long.BYTES));
    }

    private static long inUse(long header) {
        if (header == Blocks.POISON) {
            throw new IllegalStateException("a freed record was read");
        }
        return header;
    }

    /// One step of a reader through the records of a place. The address may be outdated.
    ///
    /// @return the record itself if `version` covers it; otherwise the previous one, or [#LOST]
    int follow(int record, int place, long version) {
        var chunk = blocks.chunkIfAny(record);
        var at = blocks.offset(record);
        if (chunk == null || checksPlaces && !hasPlace(chunk, at, place)) {
            return LOST;
        }
        if (chunk.getLong(at) >>> 16 <= version) {
            return record;
        }
        var previous = (int) (chunk.getLong(at + Long.BYTES) >>> 32);
        return previous == record ? LOST : previous;
    }

    /// False for a block that is poisoned, or that another place uses by now.
    private static boolean hasPlace(ByteBuffer chunk, int at, int place) {
        var keyLength = (int) chunk.getLong(at + Long.BYTES) >>> 16;
        var room = chunk.limit() - at - HEADER;
        return switch ((int) chunk.getLong(at) & 0xFF) {
            case BYTES, BOXED ->
                    keyLength <= room
                            && Places.place(Bytes.from(chunk, at + HEADER, keyLength)) == place;
            case GONE -> Integer.BYTES <= room && chunk.getInt(at + HEADER) == place;
            case SEVERAL -> true;
            default -> false;
        };
    }

    private void setSecond(int record, long value) {
        blocks.chunk(record).putLong(blocks.offset(record) + Long.BYTES, value);
    }

    /// Loads the first cache lines of records, about as many as the latest record has.
    ///
    /// The processor waits for many loads at once only if few instructions lie between them. So the
    /// addresses are computed first, and each pass does nothing but load.
    ///
    /// @param records may contain numbers that are no records; overwritten
    /// @return a number without a meaning
    long load(int[] records, int length) {
        var chunks = new ByteBuffer[length];
        var span =
                Math.min(Math.max(blocks.latestBytes(), CACHE_LINE), MOST_LINES * CACHE_LINE) - 1;
        var count = 0;
        for (var i = 0; i < length; i++) {
            var record = records[i];
            var chunk = blocks.chunkIfAny(record);
            if (chunk != null) {
                chunks[count] = chunk;
                records[count] = Math.min(blocks.offset(record), chunks[count].limit() - 1 - span);
                count++;
            }
        }
        var sum = 0L;
        for (var line = 0; line < span + CACHE_LINE; line += CACHE_LINE) {
            var at = Math.min(line, span);
            for (var i = 0; i < count; i++) {
                sum += chunks[i].get(records[i] + at);
            }
        }
        return sum;
    }

    long version(int record) {
        return first(record) >>> 16;
    }

    int form(int record) {
        return (int) first(record) & 0xFF;
    }

    /// See [Form#mark].
    int mark(int record) {
        return (int) first(record) >>> 8 & 0xFF;
    }

    int previous(int record) {
        return (int) (second(record) >>> 32);
    }

    void setPrevious(int record, int previous) {
        setSecond(record, (long) previous << 32 | second(record) & 0xFFFF_FFFFL);
    }

    private int keyLength(int record) {
        return (int) second(record) >>> 16;
    }

    private int valueLength(int record) {
        return (int) second(record) & 0xFFFF;
    }

    /// The kind of its block.
    int kind(int record) {
        var lengths = (int) second(record);
        return kind(lengths >>> 16, lengths & 0xFFFF);
    }

    static int kind(int keyLength, int valueLength) {
        return Blocks.kind(HEADER + keyLength + valueLength);
    }

    boolean fits(int keyLength, int valueLength) {
        return keyLength <= LONGEST_KEY
                && HEADER + keyLength + valueLength <= blocks.largest()
                && !blocks.isScarce();
    }

    boolean hasKey(int record, Bytes key) {
        return keyLength(record) == key.length()
                && key.standsIn(blocks.chunk(record), blocks.offset(record) + HEADER);
    }

    boolean hasKey(Header record, Bytes key) {
        return record.keyLength() == key.length()
                && key.standsIn(
                        blocks.chunk(record.address), blocks.offset(record.address) + HEADER);
    }

    Bytes key(int record) {
        var chunk = blocks.chunk(record);
        var at = blocks.offset(record);
        return Bytes.from(chunk, at + HEADER, (int) inUse(chunk.getLong(at + Long.BYTES)) >>> 16);
    }

    Bytes value(int record) {
        return Bytes.from(blocks.chunk(record), valueAt(record), valueLength(record));
    }

    /// Copies the value to the beginning of an array.
    void copyValue(Header record, byte[] into) {
        var at = blocks.offset(record.address) + HEADER + record.keyLength();
        blocks.chunk(record.address).get(at, into, 0, record.valueLength());
    }

    void send(int record, KeyMap.Sink<?> sink) {
        sink.acceptBytes(
                blocks.chunk(record),
                blocks.offset(record) + HEADER,
                keyLength(record),
                valueLength(record));
    }

    /// The last eight bytes of a value, as [ByteWriter#writeLong] writes them.
    long end(int record) {
        var word = blocks.chunk(record).getLong(valueAt(record) + valueLength(record) - Long.BYTES);
        return IS_LITTLE_ENDIAN ? Long.reverseBytes(word) : word;
    }

    private int valueAt(int record) {
        return blocks.offset(record) + HEADER + keyLength(record);
    }

    /// The number in a record whose value is not bytes: that of a box, or a place.
    int number(int record) {
        return blocks.chunk(record).getInt(valueAt(record));
    }

    /// A record whose value is bytes.
    int create(long version, int previous, Bytes key, int mark, ByteWriter value) {
        var record = begin(version, mark << 8 | BYTES, previous, key, value.length());
        value.copyTo(blocks.chunk(record), blocks.offset(record) + HEADER + key.length());
        return record;
    }

    /// A record whose value is a number.
    int create(long version, int form, int previous, Bytes key, int number) {
        var record = begin(version, form, previous, key, Integer.BYTES);
        blocks.chunk(record).putInt(valueAt(record), number);
        return record;
    }

    /// A record with the same content, which replaces the original from `version` on.
    int copy(int original, long version) {
        var record = blocks.allocate(kind(original));
        var chunk = blocks.chunk(record);
        var at = blocks.offset(record);
        chunk.put(
                at,
                blocks.chunk(original),
                blocks.offset(original),
                HEADER + keyLength(original) + valueLength(original));
        chunk.putLong(at, version << 16 | first(original) & 0xFFFF);
        setPrevious(record, original);
        return record;
    }

    private int begin(long version, int form, int previous, Bytes key, int valueLength) {
        var record = blocks.allocate(kind(key.length(), valueLength));
        var chunk = blocks.chunk(record);
        var at = blocks.offset(record);
        chunk.putLong(at, version << 16 | form);
        chunk.putLong(at + Long.BYTES, second(previous, key.length(), valueLength));
        key.copyTo(chunk, at + HEADER);
        return record;
    }

    private static long second(int previous, int keyLength, int valueLength) {
        return (long) previous << 32 | (long) keyLength << 16 | valueLength;
    }

    /// Replaces the bytes of a record that no reader's version covers, if its block has room.
    boolean overwrite(Header record, int mark, ByteWriter value) {
        var keyLength = record.keyLength();
        if (kind(keyLength, value.length()) != record.kind()) {
            return false;
        }
        var chunk = blocks.chunk(record.address);
        var at = blocks.offset(record.address);
        chunk.putLong(at, record.version() << 16 | mark << 8 | BYTES);
        chunk.putLong(at + Long.BYTES, second(record.previous(), keyLength, value.length()));
        value.copyTo(chunk, at + HEADER + keyLength);
        return true;
    }

    boolean isBoxed(int record) {
        return form(record) == BOXED || form(record) == SEVERAL;
    }
}
