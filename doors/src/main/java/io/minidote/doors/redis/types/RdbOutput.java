package io.minidote.doors.redis.types;

import io.minidote.base.Bytes;
import io.minidote.json.JsonValue;
import io.minidote.state.Location;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/// The bytes of an RDB file, and the key whose value comes next.
public final class RdbOutput {

    /// Redis and Valkey write the expiries of fields differently, and refuse each other's files.
    public enum Dialect {
        /// Redis 7.0 and later, and Valkey. It has no expiries of fields.
        ANY("REDIS0010"),
        /// The same without the parts on which servers differ; these follow as commands.
        FOLLOWER("REDIS0010"),
        /// The same for a follower that may be Redis 6.2. Functions and the counters of streams
        /// follow as commands, too.
        OLDEST("REDIS0009"),
        /// Redis 7.4 and later.
        REDIS("REDIS0012"),
        /// Valkey 9 and later.
        VALKEY("VALKEY080");

        public final String magic;

        Dialect(String magic) {
            this.magic = magic;
        }

        public boolean isForFollower() {
            return this == FOLLOWER || this == OLDEST;
        }
    }

    private static final int EXPIRY = 0xfc;
    private static final int DATABASE = 0xfe;

    final Dialect dialect;
    private final Output out;
    private final Omissions omissions;
    private Location at = new Location(Bytes.EMPTY, Bytes.EMPTY);
    private OptionalLong due = OptionalLong.empty();
    private Bytes bucket = Bytes.EMPTY;
    private long keys;
    private boolean hasRest;

    public RdbOutput(Output out, Dialect dialect, Omissions omissions) {
        this.out = out;
        this.dialect = dialect;
        this.omissions = omissions;
    }

    public void next(Location key, OptionalLong expiry) {
        at = key;
        due = expiry;
    }

    /// Writes the key. Its value must follow.
    ///
    /// @param encoding the number of the value's type in the file
    void begin(int encoding) {
        keys++;
        if (!bucket.equals(at.bucket())) {
            bucket = at.bucket();
            out.write(DATABASE);
            number(bucket.integer().orElseThrow());
        }
        if (due.isPresent()) {
            out.write(EXPIRY);
            littleEndian(due.getAsLong());
        }
        out.write(encoding);
        string(at.key());
    }

    /// Number of keys that were written.
    public long keys() {
        return keys;
    }

    void omit(String content) {
        omissions.add(at, content);
    }

    /// Notes that a follower needs commands for something that the file lacks.
    public void leaveRest() {
        hasRest = true;
    }

    public boolean hasRest() {
        return hasRest;
    }

    /// Whether streams have the counters of Redis 7.
    boolean hasCounters() {
        return dialect != Dialect.OLDEST;
    }

    public void string(Bytes bytes) {
        number(bytes.length());
        out.write(bytes);
    }

    void string(List<ByteBuffer> parts) {
        number(parts.stream().mapToLong(ByteBuffer::remaining).sum());
        parts.forEach(out::write);
    }

    void string(JsonValue value) {
        number(value.exactLength());
        out.write(value);
    }

    /// Writes an unsigned number in 1, 2, 5 or 9 bytes.
    void number(long value) {
        if (value >>> 6 == 0) {
            bigEndian(value, 1);
        } else if (value >>> 14 == 0) {
            bigEndian(value | 0x4000, 2);
        } else if (value >>> 32 == 0) {
            out.write(0x80);
            bigEndian(value, Integer.BYTES);
        } else {
            out.write(0x81);
            bigEndian(value, Long.BYTES);
        }
    }

    public void littleEndian(long value) {
        bigEndian(Long.reverseBytes(value), Long.BYTES);
    }

    void bigEndian(long value, int bytes) {
        for (var i = bytes - 1; i >= 0; i--) {
            out.write((int) (value >>> (Byte.SIZE * i)));
        }
    }
}
