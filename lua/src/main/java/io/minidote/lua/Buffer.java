package io.minidote.lua;

import java.util.Arrays;

/// The bytes of a string in the making. Unlike a `ByteArrayOutputStream`, it takes no lock for each
/// byte.
final class Buffer {

    private byte[] bytes = new byte[64];
    private int size;

    int size() {
        return size;
    }

    void write(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
    }

    void write(byte[] source, int from, int length) {
        reserve(length);
        System.arraycopy(source, from, bytes, size, length);
        size += length;
    }

    void writeBytes(byte[] source) {
        write(source, 0, source.length);
    }

    private void reserve(int more) {
        if (more > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, Math.addExact(size, more)));
        }
    }

    /// The result, which counts for the memory of a run.
    LuaString finish(LuaRun run) {
        run.allocate(40L + size);
        return LuaString.owning(toByteArray());
    }

    byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }
}
