package io.minidote.image;

import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.ReplicaNumbers;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/// Collects the parts of one image, and then reads them as [ImageWriter] has written them.
public final class ImageReader implements Weighed {
    private final Queue<Bytes> pages = new ArrayDeque<>(1);
    private final Queue<Bytes> arrays = new ArrayDeque<>();
    private final ReplicaNumbers numbers = new ReplicaNumbers();
    private CausalReader page = new CausalReader(Bytes.EMPTY, numbers);
    private long weight;
    private int depth;

    public void addPage(Bytes bytes) {
        pages.add(bytes);
        weight += bytes.weight();
    }

    public void addArray(Bytes bytes) {
        arrays.add(bytes);
        weight += bytes.weight();
    }

    /// Of all parts that were added.
    @Override
    public long weight() {
        return weight;
    }

    /// Begins the next item.
    public CausalReader item() {
        if (page.remaining() == 0) {
            require(!pages.isEmpty(), "a further page");
            page = new CausalReader(pages.remove(), numbers);
        }
        return page;
    }

    /// The rest of the current item.
    public CausalReader rest() {
        return page;
    }

    /// No memory may be reserved by it: the counted items may be missing.
    public int count() {
        return (int) item().readVarint(Integer.MAX_VALUE, "a count");
    }

    /// Bytes of the current item.
    public Bytes bytes() {
        var length = (int) page.readVarint(page.remaining(), "a length") - 1;
        if (length >= 0) {
            return page.readRaw(length);
        }
        require(!arrays.isEmpty(), "a further array");
        return arrays.remove();
    }

    /// The bytes with which the next item begins.
    public Bytes itemBytes() {
        item();
        return bytes();
    }

    /// @param empty [ByteTree#EMPTY] or [ByteTree#NARROW]
    public ByteTree tree(ByteTree empty) {
        return empty.withLeaves(this::itemBytes);
    }

    /// See [CausalReader#nested].
    public <T> T nested(Supplier<T> read) {
        require(depth++ < CausalReader.DEEPEST, "fewer levels of objects in objects");
        var value = read.get();
        depth--;
        return value;
    }

    /// Checks that all parts were read.
    public void end() {
        require(
                page.remaining() == 0 && pages.isEmpty() && arrays.isEmpty(),
                "the end of an image");
    }

    public void require(boolean holds, String expected) {
        page.require(holds, expected);
    }
}
