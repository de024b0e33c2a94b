package io.minidote.crdt.sequence;

import io.minidote.base.Bytes;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;

/// Elements that lie one behind the other in an array, as they do in a leaf of an [ElementRope].
/// They move from and to a rope leaf by leaf. An element becomes an object only when it is read.
public final class JoinedElements extends AbstractList<Bytes> {

    private final Bytes bytes;
    private final int[] ends;

    /// @param ends where each element ends; none if each is one byte long. They are not copied
    public JoinedElements(Bytes bytes, int[] ends) {
        this.bytes = bytes;
        this.ends = ends;
    }

    /// A copy of some elements. It has all their ends.
    public static JoinedElements of(List<Bytes> elements) {
        if (elements instanceof ElementRope.View view && view.isWhole()) {
            return view.joined();
        }
        var ends = new int[elements.size()];
        var end = 0;
        var next = 0;
        for (var element : elements) {
            end = Math.addExact(end, element.length());
            ends[next++] = end;
        }
        var joined = new byte[end];
        next = 0;
        for (var element : elements) {
            element.copyTo(joined, ends[next++] - element.length());
        }
        return new JoinedElements(Bytes.owning(joined), ends);
    }

    public Bytes bytes() {
        return bytes;
    }

    /// The caller must not change them.
    public int[] ends() {
        return ends;
    }

    /// Where an element begins; for the index behind the last one, where that ends.
    int start(int index) {
        return index == 0 || ends.length == 0 ? index : ends[index - 1];
    }

    @Override
    public Bytes get(int index) {
        return bytes.slice(start(Objects.checkIndex(index, size())), start(index + 1));
    }

    @Override
    public int size() {
        return ends.length == 0 ? bytes.length() : ends.length;
    }
}
