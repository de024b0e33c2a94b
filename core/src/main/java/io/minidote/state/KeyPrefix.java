package io.minidote.state;

import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.List;

/// All keys of a bucket that begin with `beginning`.
///
/// @param beginning empty for every key of the bucket
public record KeyPrefix(Bytes bucket, Bytes beginning) {

    private static final String END = "*";

    public boolean has(Bytes bucket, Bytes key) {
        return this.bucket.equals(bucket) && key.startsWith(beginning);
    }

    /// Reads a list such as `0/sess:*,3/*`.
    ///
    /// Throws an [IllegalArgumentException] that names the invalid element.
    public static List<KeyPrefix> parseList(String text) {
        var prefixes = new ArrayList<KeyPrefix>();
        if (!text.isBlank()) {
            for (var element : text.split(",", -1)) {
                prefixes.add(parse(element.strip()));
            }
        }
        return List.copyOf(prefixes);
    }

    private static KeyPrefix parse(String text) {
        var slash = text.indexOf('/');
        if (slash < 0 || !text.substring(0, slash).matches("0|[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException(
                    "'%s' begins with no database, as 0/ does".formatted(text));
        }
        var keys = text.substring(slash + 1);
        if (keys.indexOf(END) != keys.length() - 1) {
            throw new IllegalArgumentException(
                    "'%s' needs one *, at its end: it names keys by how they begin"
                            .formatted(text));
        }
        return new KeyPrefix(
                Bytes.of(text.substring(0, slash)), Bytes.of(keys.substring(0, keys.length() - 1)));
    }

    @Override
    public String toString() {
        return bucket.text() + "/" + beginning.text() + END;
    }
}
