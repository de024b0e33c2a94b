package io.minidote.scope;

import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A trie of values by prefixes. A search costs the length of the longest matching prefix, however
/// many values there are.
public final class PrefixIndex<V> {

    private final List<V> values = new ArrayList<>();
    private byte[] labels = {};
    private final List<PrefixIndex<V>> children = new ArrayList<>();

    public void add(Bytes prefix, V value) {
        var node = this;
        for (var i = 0; i < prefix.length(); i++) {
            var child = node.child(prefix.at(i));
            if (child == null) {
                child = new PrefixIndex<>();
                node.labels = Arrays.copyOf(node.labels, node.labels.length + 1);
                node.labels[node.children.size()] = prefix.at(i);
                node.children.add(child);
            }
            node = child;
        }
        node.values.add(value);
    }

    private @Nullable PrefixIndex<V> child(byte label) {
        for (var i = 0; i < labels.length; i++) {
            if (labels[i] == label) {
                return children.get(i);
            }
        }
        return null;
    }

    /// Adds the values of all prefixes of a name to `found`.
    public void find(Bytes name, Collection<V> found) {
        var node = this;
        for (var i = 0; node != null; i++) {
            if (!node.values.isEmpty()) {
                found.addAll(node.values);
            }
            node = i < name.length() ? node.child(name.at(i)) : null;
        }
    }
}
