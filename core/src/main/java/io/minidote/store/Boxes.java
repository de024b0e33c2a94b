package io.minidote.store;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Objects by number, for records whose values are not bytes.
///
/// Each view has its own [Version], and versions share what they have in common. So a replaced
/// object dies with the last view that shows it. If the table kept it until a collection had
/// detected the end of that view, the collector would copy every version once.
final class Boxes {

    private static final int BITS = 4;
    private static final int WIDTH = 1 << BITS;

    /// A trie over the digits of the numbers. Behind its children a node has the mark of the
    /// version that made it.
    static final class Version {

        private final @Nullable Object[] root;
        private final int shift;

        private Version(@Nullable Object[] root, int shift) {
            this.root = root;
            this.shift = shift;
        }

        Object get(int number) {
            return requireNonNull(find(number));
        }

        private @Nullable Object find(int number) {
            @Nullable Object[] node = root;
            for (var at = shift; at > 0; at -= BITS) {
                if (!(node[number >>> at & WIDTH - 1] instanceof Object[] child)) {
                    return null;
                }
                node = child;
            }
            return node[number & WIDTH - 1];
        }
    }

    private Version newest = new Version(new Object[WIDTH + 1], 0);

    /// The mark of the nodes that no view has: they are changed in place.
    private Object mark = new Object();

    private int count;
    private int[] free = new int[16];
    private int freeCount;

    int size() {
        return count - freeCount;
    }

    /// For the writer; valid until its next change.
    Version newest() {
        return newest;
    }

    /// For a view: it never changes.
    Version build() {
        mark = new Object();
        return newest;
    }

    int add(Object object) {
        var number = freeCount > 0 ? free[--freeCount] : count++;
        if (number >>> newest.shift >= WIDTH) {
            @Nullable Object[] root = own(null);
            root[0] = newest.root;
            newest = new Version(root, newest.shift + BITS);
        }
        set(number, object);
        return number;
    }

    void set(int number, @Nullable Object object) {
        @Nullable Object[] node = own(newest.root);
        if (node != newest.root) {
            newest = new Version(node, newest.shift);
        }
        for (var at = newest.shift; at > 0; at -= BITS) {
            var index = number >>> at & WIDTH - 1;
            @Nullable Object[] child = own(node[index]);
            node[index] = child;
            node = child;
        }
        node[number & WIDTH - 1] = object;
    }

    private @Nullable Object[] own(@Nullable Object node) {
        if (node instanceof Object[] children && children[WIDTH] == mark) {
            return children;
        }
        var copy = node == null ? new Object[WIDTH + 1] : ((Object[]) node).clone();
        copy[WIDTH] = mark;
        return copy;
    }

    void remove(int number) {
        set(number, null);
        if (freeCount == free.length) {
            free = Arrays.copyOf(free, freeCount * 2);
        }
        free[freeCount++] = number;
    }
}
