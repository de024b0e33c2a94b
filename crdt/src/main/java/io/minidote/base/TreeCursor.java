package io.minidote.base;

/// A position in one version of a [ByteTree]. It belongs to one thread.
public final class TreeCursor extends TreeEntry {

    private final Object root;
    private final int size;
    private int rank;
    private boolean isFound;

    /// @param index in the leaf; the leaf of `rank` is searched if it is outside
    TreeCursor(Object root, int size, byte[] leaf, int index, int rank, boolean isFound) {
        super(leaf, index);
        this.root = root;
        this.size = size;
        this.rank = rank;
        moveTo(rank);
        this.isFound = isFound;
    }

    /// Whether it is at an entry, and not before the first one or behind the last one.
    public boolean hasEntry() {
        return rank >= 0 && rank < size;
    }

    /// Whether it is at the entry that [ByteTree#seek] has searched.
    public boolean isFound() {
        return isFound;
    }

    /// The number of entries before it.
    public int rank() {
        return rank;
    }

    public void next() {
        moveTo(rank + 1);
    }

    /// Takes constant time within a leaf.
    public void moveTo(int other) {
        index += other - rank;
        rank = other;
        isFound = false;
        if ((index < 0 || index >= TreeLeaf.size(leaf)) && hasEntry()) {
            descend();
        }
    }

    private void descend() {
        var node = root;
        index = rank;
        while (node instanceof TreeBranch branch) {
            var child = branch.childAt(index);
            index -= branch.before(child);
            node = branch.children[child];
        }
        leaf = (byte[]) node;
    }
}
