package io.minidote.scope;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;

/// Keys by their bucket and name. The bucket of a Redis database is its number.
///
/// No pattern matches a key in a bucket of the database itself, such as that of the users.
public record KeySelector(NamePattern bucket, NamePattern key) implements Comparable<KeySelector> {

    public static final KeySelector ANY = new KeySelector(NamePattern.ANY, NamePattern.ANY);

    private static final Bytes RESERVED = Bytes.of("minidote:");
    private static final NamePattern FIRST_DATABASE = new NamePattern(Bytes.of("0"), false);

    /// Reads `KEYS` in database 0, or `BUCKET/KEYS`. Throws an [IllegalArgumentException] that
    /// names the fault.
    public static KeySelector parse(String pattern) {
        var slash = pattern.indexOf('/');
        if (slash < 0) {
            return new KeySelector(FIRST_DATABASE, NamePattern.parse(pattern));
        }
        if (slash == 0 || slash == pattern.length() - 1) {
            throw new IllegalArgumentException(
                    "'%s' is no pattern: the first / stands between a database or bucket and its keys, as in 3/shop17:*"
                            .formatted(Excerpt.of(pattern)));
        }
        var bucket = NamePattern.parse(pattern.substring(0, slash));
        if (bucket.text().startsWith(RESERVED)) {
            throw new IllegalArgumentException(
                    "'%s' names a bucket of the database itself: grant users, indexes and functions by their own options"
                            .formatted(Excerpt.of(pattern)));
        }
        return new KeySelector(bucket, NamePattern.parse(pattern.substring(slash + 1)));
    }

    public boolean matches(Bytes bucket, Bytes key) {
        return this.key.matches(key) && this.bucket.matches(bucket) && !bucket.startsWith(RESERVED);
    }

    /// Whether this matches every key that `other` matches.
    public boolean covers(KeySelector other) {
        return bucket.covers(other.bucket) && key.covers(other.key);
    }

    void write(ByteWriter out) {
        bucket.write(out);
        key.write(out);
    }

    static KeySelector read(ByteReader in) {
        return new KeySelector(NamePattern.read(in), NamePattern.read(in));
    }

    @Override
    public int compareTo(KeySelector other) {
        var order = bucket.compareTo(other.bucket);
        return order != 0 ? order : key.compareTo(other.key);
    }

    @Override
    public String toString() {
        var keys = key.toString();
        return bucket.equals(FIRST_DATABASE) && !keys.contains("/") ? keys : bucket + "/" + keys;
    }
}
