package io.minidote.crdt.registers;

import io.minidote.base.Bytes;

/// The hash that selects an element's register: MurmurHash64A (Appleby 2010) with the seed of
/// Redis, so that the same elements give the same count. It must never change, because stored
/// registers depend on it.
final class ElementHash {

    private static final long SEED = 0xADC83B19L;
    private static final long FACTOR = 0xC6A4A7935BD1E995L;
    private static final int SHIFT = 47;

    private ElementHash() {}

    static long of(Bytes element) {
        var length = element.length();
        var hash = SEED ^ length * FACTOR;
        var whole = length - length % Long.BYTES;
        for (var at = 0; at < whole; at += Long.BYTES) {
            var word = word(element, at, at + Long.BYTES) * FACTOR;
            hash = (hash ^ (word ^ word >>> SHIFT) * FACTOR) * FACTOR;
        }
        if (whole < length) {
            hash = (hash ^ word(element, whole, length)) * FACTOR;
        }
        hash = (hash ^ hash >>> SHIFT) * FACTOR;
        return hash ^ hash >>> SHIFT;
    }

    /// The bytes as a number, the least significant byte first.
    private static long word(Bytes element, int from, int to) {
        var word = 0L;
        for (var at = to - 1; at >= from; at--) {
            word = word << Byte.SIZE | element.at(at) & 0xFF;
        }
        return word;
    }
}
