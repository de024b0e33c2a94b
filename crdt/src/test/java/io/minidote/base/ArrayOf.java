package io.minidote.base;

/// Lets tests see whether values share their memory.
public final class ArrayOf {

    private ArrayOf() {}

    public static byte[] bytes(Bytes bytes) {
        return bytes.array();
    }
}
