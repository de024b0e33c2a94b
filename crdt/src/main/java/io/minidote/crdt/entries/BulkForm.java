package io.minidote.crdt.entries;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;

/// The layout of [BulkEntries] for one data type. It mirrors the plain entries of the type's
/// [EntryForm].
///
/// ```
/// in a leaf:     name | prefix | payload
/// in an effect:  name | payload
/// ```
///
/// The prefix is the rest of the key, and the stamp of an entry that has the first replica and the
/// [EntryBase] of its map. So the leaves do not depend on the stamp of their effect.
public abstract sealed class BulkForm {

    /// The members of a set. They have no payload, and their leaves may hold any values.
    public static final BulkForm MEMBERS = new Names();

    /// The members of a sorted set. The payload is the eight bytes of the score.
    public static final BulkForm SCORES = new Scores();

    /// Maximum length of a string. A longer one may be [large][EntryForm#isLarge].
    public static final int LONGEST_STRING = 1_536;

    /// The numbers of a stamp in a leaf: replica, counter and time.
    private static final int STAMP = 3;

    final Bytes prefix;

    private BulkForm(byte... prefix) {
        this.prefix = Bytes.owning(prefix);
    }

    /// The strings of a map. The payload is the value with its length.
    ///
    /// @param type the number of their data type
    public static BulkForm strings(int type) {
        return new Strings(type);
    }

    /// @param hash that of the name
    long place(int hash) {
        return PersistentMap.placeOfHash(hash);
    }

    /// The start of the payload in the value of an entry; -1 if the entry is not plain.
    abstract int findPayload(Bytes leaf, int from, int to);

    /// Checks and skips a payload from elsewhere.
    abstract void skipPayload(ByteReader in);

    Bytes payload(Bytes value) {
        return value;
    }

    /// The value in the payload from `from` up to `to`.
    Bytes value(Bytes leaf, int from, int to) {
        return leaf.slice(from, to);
    }

    private static int skipNumbers(Bytes leaf, int from, int count) {
        var at = from;
        for (var left = count; left > 0; at++) {
            left -= leaf.at(at) >= 0 ? 1 : 0;
        }
        return at;
    }

    private static final class Names extends BulkForm {
        @Override
        int findPayload(Bytes leaf, int from, int to) {
            return to;
        }

        @Override
        void skipPayload(ByteReader in) {}

        @Override
        Bytes value(Bytes leaf, int from, int to) {
            return Bytes.EMPTY;
        }
    }

    private static final class Scores extends BulkForm {
        Scores() {
            super((byte) 1, (byte) 0, (byte) 0);
        }

        /// A score with a condition is longer.
        @Override
        int findPayload(Bytes leaf, int from, int to) {
            return leaf.at(from) != 0 && skipNumbers(leaf, from, STAMP) == to - Double.BYTES
                    ? to - Double.BYTES
                    : -1;
        }

        @Override
        void skipPayload(ByteReader in) {
            var bits = in.readLong();
            in.require(
                    !Double.isNaN(Double.longBitsToDouble(bits)) && bits != Long.MIN_VALUE,
                    "a score");
        }
    }

    private static final class Strings extends BulkForm {
        private final int type;

        Strings(int type) {
            super((byte) type, (byte) 1, (byte) 0, (byte) 0);
            this.type = type;
        }

        @Override
        long place(int hash) {
            return super.place(31 * hash + type);
        }

        @Override
        int findPayload(Bytes leaf, int from, int to) {
            if (leaf.at(from) != type || from + 1 == to || leaf.at(from + 1) == 0) {
                return -1;
            }
            var payload = skipNumbers(leaf, from + 1, STAMP);
            return to - payload <= LONGEST_STRING ? payload : -1;
        }

        @Override
        void skipPayload(ByteReader in) {
            var from = in.skipToEnd();
            in.require(in.position() - from <= LONGEST_STRING, "a short string");
        }

        @Override
        Bytes payload(Bytes value) {
            var out = new ByteWriter(value.length() + Character.BYTES);
            out.writeBytes(value);
            return out.toBytes();
        }

        @Override
        Bytes value(Bytes leaf, int from, int to) {
            return leaf.slice(skipNumbers(leaf, from, 1), to);
        }
    }
}
