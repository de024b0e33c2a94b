package io.minidote.base;

import java.util.Arrays;

/// An entry of a [ByteTree], read in its leaf. The same object shows one entry after the other.
public sealed class TreeEntry permits TreeCursor {

    byte[] leaf;
    int index;

    TreeEntry(byte[] leaf, int index) {
        this.leaf = leaf;
        this.index = index;
    }

    public final long order() {
        return TreeLeaf.order(leaf, index);
    }

    /// A copy of the name.
    public final Bytes name() {
        var start = TreeLeaf.start(leaf, index);
        return Bytes.owning(
                Arrays.copyOfRange(
                        leaf, TreeLeaf.nameFrom(leaf, start), TreeLeaf.nameTo(leaf, start)));
    }

    /// A copy of the value.
    public final Bytes value() {
        return Bytes.owning(Arrays.copyOfRange(leaf, valueFrom(), valueTo()));
    }

    /// Bytes that have the value from [#valueFrom] up to [#valueTo], without a copy.
    public final Bytes leaf() {
        return Bytes.owning(leaf);
    }

    /// The start of the name in the [#leaf]. It ends at [#valueFrom].
    public final int nameFrom() {
        return TreeLeaf.nameFrom(leaf, TreeLeaf.start(leaf, index));
    }

    public final int valueFrom() {
        return TreeLeaf.nameTo(leaf, TreeLeaf.start(leaf, index));
    }

    public final int valueTo() {
        return TreeLeaf.start(leaf, index + 1);
    }
}
