package io.minidote.state;

import io.minidote.base.Bytes;
import java.util.Optional;

/// A pattern of strong keys in one bucket. It matches a key, or the hash tag of a key: libraries
/// keep `queue:{name}` beside `name`.
///
/// @param pattern a name, or the beginning of names followed by `*`
public record StrongRule(Bytes bucket, Bytes pattern) implements Comparable<StrongRule> {
    private static final int LONGEST = 256;

    /// The reason why this rule can't be added, if there is one.
    public Optional<String> problem() {
        if (pattern.length() == 0 || pattern.length() > LONGEST) {
            return Optional.of(
                    "a pattern has 1 to %d bytes, not %d".formatted(LONGEST, pattern.length()));
        }
        if (indexOf(pattern, '*', 0) < pattern.length() - 1) {
            return Optional.of(
                    "'%s' may have one *, at its end, as in lock:*".formatted(pattern.text()));
        }
        return bucket.text().startsWith("minidote:")
                ? Optional.of("the bucket " + bucket.text() + " is not for clients")
                : Optional.empty();
    }

    public boolean covers(Bytes bucket, Bytes key) {
        if (!this.bucket.equals(bucket)) {
            return false;
        }
        if (matches(key, 0, key.length())) {
            return true;
        }
        var from = indexOf(key, '{', 0) + 1;
        var to = indexOf(key, '}', from);
        return to < key.length() && to > from && matches(key, from, to);
    }

    private boolean matches(Bytes key, int from, int to) {
        var isPrefix = pattern.length() > 0 && pattern.at(pattern.length() - 1) == '*';
        var length = pattern.length() - (isPrefix ? 1 : 0);
        if (isPrefix ? to - from < length : to - from != length) {
            return false;
        }
        for (var i = 0; i < length; i++) {
            if (key.at(from + i) != pattern.at(i)) {
                return false;
            }
        }
        return true;
    }

    /// At least the length of `bytes` if there is none.
    private static int indexOf(Bytes bytes, char wanted, int from) {
        var index = from;
        while (index < bytes.length() && bytes.at(index) != wanted) {
            index++;
        }
        return index;
    }

    @Override
    public int compareTo(StrongRule other) {
        var order = bucket.compareTo(other.bucket);
        return order == 0 ? pattern.compareTo(other.pattern) : order;
    }

    @Override
    public String toString() {
        return bucket.text() + "/" + pattern.text();
    }
}
