package io.minidote.doors.redis.rdb;

import io.minidote.base.Bytes;
import io.minidote.doors.heap.Charges;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The encodings in which Redis keeps the elements of a small collection in one string.
enum Packing {
    INTSET,
    LISTPACK,
    ZIPLIST,
    ZIPMAP;

    /// The count in the header of a listpack or ziplist whose entries were not counted.
    private static final int UNCOUNTED = 0xffff;

    /// The byte that stands for all counts and lengths of a zipmap from this number on.
    private static final int LONG_IN_ZIPMAP = 254;

    private static final byte END = -1;

    /// @param in gives the place for an error
    List<Bytes> unpack(Bytes packed, RdbInput in) {
        var all = ByteBuffer.wrap(packed.toArray()).order(ByteOrder.LITTLE_ENDIAN);
        try {
            var elements =
                    switch (this) {
                        case INTSET -> integers(all);
                        case ZIPMAP -> fields(all);
                        case LISTPACK, ZIPLIST -> entries(all);
                    };
            require(!all.hasRemaining());
            return elements;
        } catch (BufferUnderflowException
                | IndexOutOfBoundsException
                | IllegalArgumentException _) {
            throw in.bad(
                    "the %s that ends here is damaged".formatted(name().toLowerCase(Locale.ROOT)));
        }
    }

    private static List<Bytes> integers(ByteBuffer all) {
        var size = all.getInt();
        require(size == 2 || size == 4 || size == 8);
        var integers = new ArrayList<Bytes>();
        for (var count = all.getInt(); count > 0; count--) {
            Charges.listed(integers.size());
            integers.add(integer(all, size));
        }
        return integers;
    }

    private static List<Bytes> fields(ByteBuffer all) {
        var count = octet(all);
        var words = new ArrayList<Bytes>();
        while (all.get(all.position()) != END) {
            Charges.listed(words.size());
            words.add(text(all, lengthInZipmap(all)));
            var length = lengthInZipmap(all);
            var unused = octet(all);
            words.add(text(all, length));
            all.position(all.position() + unused);
        }
        all.get();
        require(count >= LONG_IN_ZIPMAP || 2 * count == words.size());
        return words;
    }

    private static int lengthInZipmap(ByteBuffer all) {
        var length = octet(all);
        require(length <= LONG_IN_ZIPMAP);
        return length == LONG_IN_ZIPMAP ? all.getInt() : length;
    }

    private List<Bytes> entries(ByteBuffer all) {
        require(all.getInt() == all.limit());
        if (this == ZIPLIST) {
            all.getInt(); // the offset of the last entry
        }
        var count = Short.toUnsignedInt(all.getShort());
        var entries = new ArrayList<Bytes>();
        while (all.get(all.position()) != END) {
            Charges.listed(entries.size());
            entries.add(this == ZIPLIST ? ofZiplist(all) : ofListpack(all));
        }
        all.get();
        require(count == UNCOUNTED || count == entries.size());
        return entries;
    }

    private static Bytes ofListpack(ByteBuffer all) {
        var from = all.position();
        var kind = octet(all);
        var entry =
                switch (kind >> 4) {
                    case 8, 9, 10, 11 -> text(all, kind & 63);
                    case 12, 13 -> Bytes.of((kind << 27 >> 19) | octet(all));
                    case 14 -> text(all, ((kind & 15) << 8) | octet(all));
                    case 15 -> {
                        require(kind <= 0xf4);
                        yield kind == 0xf0
                                ? text(all, all.getInt())
                                : integer(all, kind == 0xf4 ? 8 : (kind & 15) + 1);
                    }
                    default -> Bytes.of(kind);
                };
        skipLength(all, all.position() - from);
        return entry;
    }

    /// Each entry is followed by its length in groups of 7 bits, for reading the list backwards.
    /// Redis writes 16,383 and 2,097,151 with a leading zero, so the length does not tell its size.
    private static void skipLength(ByteBuffer all, int length) {
        long read = all.get();
        for (var size = 1; read != length; size++) {
            var next = all.get();
            require(size < 5 && next < 0);
            read = (read << 7) | (next & 127);
        }
    }

    private static Bytes ofZiplist(ByteBuffer all) {
        if (octet(all) == 0xfe) {
            all.getInt(); // the length of the entry before
        }
        var kind = octet(all);
        return switch (kind) {
            case 0x80 -> text(all, Integer.reverseBytes(all.getInt()));
            case 0xc0 -> integer(all, 2);
            case 0xd0 -> integer(all, 4);
            case 0xe0 -> integer(all, 8);
            case 0xf0 -> integer(all, 3);
            case 0xfe -> integer(all, 1);
            default -> {
                if (kind < 0x80) {
                    yield text(all, kind < 64 ? kind : ((kind & 63) << 8) | octet(all));
                }
                require(kind > 0xf0 && kind < 0xfe);
                yield Bytes.of((kind & 15) - 1L);
            }
        };
    }

    private static int octet(ByteBuffer all) {
        return all.get() & 0xff;
    }

    /// A signed number, the lowest byte first.
    private static Bytes integer(ByteBuffer all, int size) {
        var number = 0L;
        for (var i = 0; i < size; i++) {
            number = (number >>> Byte.SIZE) | ((long) all.get() << 56);
        }
        return Bytes.of(number >> (Long.SIZE - Byte.SIZE * size));
    }

    private static Bytes text(ByteBuffer all, int length) {
        require(length >= 0 && length <= all.remaining());
        var text = new byte[length];
        all.get(text);
        return Bytes.owning(text);
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException();
        }
    }
}
