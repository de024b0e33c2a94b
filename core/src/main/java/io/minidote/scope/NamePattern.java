package io.minidote.scope;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;

/// One name, or all names that begin with `text`.
public record NamePattern(Bytes text, boolean isPrefix) implements Comparable<NamePattern> {

    public static final NamePattern ANY = new NamePattern(Bytes.EMPTY, true);

    /// Reads `name` or `prefix*`. Throws an [IllegalArgumentException] that names the fault.
    public static NamePattern parse(String pattern) {
        var star = pattern.indexOf('*');
        if (pattern.isEmpty() || star >= 0 && star != pattern.length() - 1) {
            throw new IllegalArgumentException(
                    "'%s' is no pattern: give a whole name, or its beginning and one * at the end"
                            .formatted(Excerpt.of(pattern)));
        }
        return new NamePattern(
                Bytes.of(star < 0 ? pattern : pattern.substring(0, star)), star >= 0);
    }

    public boolean matches(Bytes name) {
        return isPrefix ? name.startsWith(text) : name.equals(text);
    }

    /// Whether this matches every name that `other` matches.
    public boolean covers(NamePattern other) {
        return matches(other.text) && (isPrefix || !other.isPrefix);
    }

    void write(ByteWriter out) {
        out.writeBytes(text);
        out.writeBoolean(isPrefix);
    }

    static NamePattern read(ByteReader in) {
        return new NamePattern(in.readBytes(), in.readBoolean());
    }

    @Override
    public int compareTo(NamePattern other) {
        var order = text.compareTo(other.text);
        return order != 0 ? order : Boolean.compare(isPrefix, other.isPrefix);
    }

    @Override
    public String toString() {
        return text.text() + (isPrefix ? "*" : "");
    }
}
