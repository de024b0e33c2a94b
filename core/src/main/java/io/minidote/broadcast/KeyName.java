package io.minidote.broadcast;

import io.minidote.base.Bytes;

/// A key as a comparison names it.
public record KeyName(Bytes bucket, Bytes key) implements Comparable<KeyName> {
    private static final int LONGEST = 256;

    /// The beginnings of bucket and key, so that messages stay small.
    public KeyName shortened() {
        return new KeyName(shortened(bucket), shortened(key));
    }

    private static Bytes shortened(Bytes name) {
        return name.length() > LONGEST ? name.slice(0, LONGEST) : name;
    }

    @Override
    public int compareTo(KeyName other) {
        var order = bucket.compareTo(other.bucket);
        return order != 0 ? order : key.compareTo(other.key);
    }

    @Override
    public String toString() {
        return bucket + "/" + key;
    }
}
