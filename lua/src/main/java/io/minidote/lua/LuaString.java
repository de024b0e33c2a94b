package io.minidote.lua;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A string of bytes.
public final class LuaString implements Comparable<LuaString> {

    public static final LuaString EMPTY = new LuaString(new byte[0]);

    private final byte[] bytes;

    /// Computed once, when first asked for; 0 until then.
    private int hash;

    private LuaString(byte[] bytes) {
        this.bytes = bytes;
    }

    /// Takes over an array that its maker hands out nowhere else.
    public static LuaString owning(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new LuaString(bytes);
    }

    /// The UTF-8 bytes of a text.
    public static LuaString of(String text) {
        return owning(text.getBytes(StandardCharsets.UTF_8));
    }

    /// The reverse of [#toString].
    public static LuaString ofLatin(String text) {
        return owning(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    static LuaString copyOf(byte[] bytes, int from, int to) {
        return owning(Arrays.copyOfRange(bytes, from, to));
    }

    public int length() {
        return bytes.length;
    }

    /// The byte at a place, from 0 to 255.
    int at(int index) {
        return bytes[index] & 0xff;
    }

    /// The array itself, which no caller changes.
    byte[] array() {
        return bytes;
    }

    public byte[] toArray() {
        return bytes.clone();
    }

    LuaString slice(int from, int to) {
        return from == 0 && to == bytes.length ? this : copyOf(bytes, from, to);
    }

    int indexOf(LuaString other, int from, LuaRun run) {
        var last = bytes.length - other.bytes.length;
        for (var start = from; start <= last; start++) {
            run.step();
            if (Arrays.equals(
                    bytes, start, start + other.bytes.length, other.bytes, 0, other.bytes.length)) {
                return start;
            }
        }
        return -1;
    }

    /// The hash that decides where a table keeps this key, and so the order of `pairs`. Of a long
    /// string it covers only some bytes.
    @Override
    public int hashCode() {
        var h = hash;
        if (h == 0) {
            h = bytes.length;
            var step = (bytes.length >> 5) + 1;
            for (var at = bytes.length; at >= step; at -= step) {
                h ^= (h << 5) + (h >>> 2) + (bytes[at - 1] & 0xff);
            }
            hash = h;
        }
        return h;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof LuaString string && Arrays.equals(bytes, string.bytes);
    }

    @Override
    public int compareTo(LuaString other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    /// One character for each byte, in any encoding.
    @Override
    public String toString() {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
