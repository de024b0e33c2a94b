package io.minidote.doors.redis.export;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.rdb.Crc64;
import io.minidote.doors.redis.script.FunctionLibraries;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Writes a view as an RDB file, in the oldest encodings and in bounded memory.
final class RdbWriter {

    /// Redis and Valkey write the expiries of fields differently, and refuse each other's files.
    enum Dialect {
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

        private final String magic;

        Dialect(String magic) {
            this.magic = magic;
        }

        boolean isForFollower() {
            return this == FOLLOWER || this == OLDEST;
        }
    }

    private static final int STRING = 0;
    private static final int LIST = 1;
    private static final int SET = 2;
    private static final int HASH = 4;
    private static final int SORTED_SET = 5;
    private static final int STREAM_WITHOUT_COUNTERS = 15;
    private static final int STREAM = 19;
    private static final int EXPIRING_HASH_OF_VALKEY = 22;
    private static final int EXPIRING_HASH_OF_REDIS = 24;
    private static final int FUNCTIONS = 0xf5;
    private static final int EXPIRY = 0xfc;
    private static final int DATABASE = 0xfe;
    private static final int END = 0xff;

    /// The names of the libraries that the file has. Those of earlier shards are not written again.
    final Set<String> libraries = new TreeSet<>();

    private final Crc64 checksum = new Crc64();
    private final Output out;
    private final Dialect dialect;
    private final Omissions omissions;
    private Bytes bucket = Bytes.EMPTY;
    private long keys;
    private boolean hasRest;

    RdbWriter(Dialect dialect, Omissions omissions, Consumer<byte[]> sink) {
        this.dialect = dialect;
        this.omissions = omissions;
        out =
                new Output(chunk -> {
                    checksum.update(chunk);
                    sink.accept(chunk);
                });
    }

    /// Number of keys that were written.
    long keys() {
        return keys;
    }

    /// Whether a follower needs [Difference#writeRest].
    boolean hasRest() {
        return hasRest;
    }

    /// Whether streams have the counters of Redis 7.
    boolean hasCounters() {
        return dialect != Dialect.OLDEST;
    }

    /// @return the length of the file
    long write(View view, int databases) {
        out.write(Bytes.of(dialect.magic));
        FunctionLibraries.all(ReadContext.of(view, view.time()::instant))
                .forEach((name, code) -> {
                    if (dialect == Dialect.OLDEST) {
                        hasRest = true;
                    } else if (libraries.add(name)) {
                        out.write(FUNCTIONS);
                        string(code);
                    }
                });
        RedisKey.forEach(view, at -> key(at, RedisKey.of(view, at, databases, omissions)));
        out.write(END);
        out.flush();
        littleEndian(checksum.getValue());
        out.flush();
        return out.count();
    }

    private void key(Location at, RedisKey key) {
        var value = key.value();
        if (value == null) {
            return;
        }
        if (value instanceof EntryStream stream && !RdbStreamWriter.isPortable(stream)) {
            if (dialect.isForFollower()) {
                hasRest = true;
                return;
            }
            omissions.add(
                    at, "support for older servers such as Redis 7.0, which misread one value");
        }
        keys++;
        if (!bucket.equals(at.bucket())) {
            bucket = at.bucket();
            out.write(DATABASE);
            number(bucket.integer().orElseThrow());
        }
        if (key.due().isPresent()) {
            out.write(EXPIRY);
            littleEndian(key.due().getAsLong());
        }
        switch (value) {
            case StringValue string -> {
                begin(STRING, at);
                string(string.value());
            }
            case HyperLogLog log -> {
                begin(STRING, at);
                string(HyperLogLogString.of(log));
            }
            case Sequence list -> {
                begin(LIST, at);
                number(list.size());
                RedisKey.forEach(list, 0, list.size(), this::string);
            }
            case AddWinsSet set -> {
                begin(SET, at);
                number(set.size());
                RedisKey.forEach(set, this::string);
            }
            case ScoredSet set -> {
                begin(SORTED_SET, at);
                number(set.size());
                RedisKey.forEach(
                        set,
                        each -> {
                            string(each.member());
                            littleEndian(Double.doubleToLongBits(each.score()));
                        });
            }
            case RecursiveResetMap hash -> hash(at, hash);
            case EntryStream stream -> {
                begin(hasCounters() ? STREAM : STREAM_WITHOUT_COUNTERS, at);
                hasRest |= !hasCounters();
                if (RdbStreamWriter.write(stream, this) < stream.size()) {
                    omissions.add(at, RdbStreamWriter.REPEATED_IDS);
                }
            }
            default -> throw new IllegalStateException("no encoding for " + at);
        }
    }

    private void hash(Location at, RecursiveResetMap hash) {
        var dues = new LongSummaryStatistics();
        if (hash.expires()) {
            hash.forEach(StringValue.TYPE, (field, _) -> RedisKey.due(hash, field).ifPresent(dues));
        }
        if (dues.getCount() > 0 && dialect == Dialect.ANY) {
            omissions.add(at, "the expiries of fields (see minidote export --for)");
        }
        hasRest |= dues.getCount() > 0;
        var form = dues.getCount() == 0 ? Dialect.ANY : dialect;
        switch (form) {
            case ANY, FOLLOWER, OLDEST -> begin(HASH, at);
            case VALKEY -> begin(EXPIRING_HASH_OF_VALKEY, at);
            case REDIS -> {
                begin(EXPIRING_HASH_OF_REDIS, at);
                littleEndian(dues.getMin());
            }
        }
        number(hash.strings());
        hash.forEach(
                StringValue.TYPE,
                (field, value) -> {
                    var due = RedisKey.due(hash, field);
                    if (form == Dialect.REDIS) {
                        number(due.isEmpty() ? 0 : due.getAsLong() - dues.getMin() + 1);
                    }
                    string(field);
                    string(value.value());
                    if (form == Dialect.VALKEY) {
                        littleEndian(due.orElse(-1));
                    }
                });
    }

    private void begin(int type, Location at) {
        out.write(type);
        string(at.key());
    }

    void string(Bytes bytes) {
        number(bytes.length());
        out.write(bytes);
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

    void littleEndian(long value) {
        bigEndian(Long.reverseBytes(value), Long.BYTES);
    }

    void bigEndian(long value, int bytes) {
        for (var i = bytes - 1; i >= 0; i--) {
            out.write((int) (value >>> (Byte.SIZE * i)));
        }
    }
}
