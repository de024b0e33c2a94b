package io.minidote.image;

import io.minidote.base.ByteTree;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.clock.CausalWriter;

/// Writes the images of objects, one after the other. An [ImageReader] must make the same calls in
/// the same order.
public final class ImageWriter {
    /// A page ends at the first item behind this length.
    private static final int PAGE_BYTES = 16 << 10;

    /// Shorter bytes stand in the page.
    private static final int SHORTEST_ARRAY = 128;

    /// The same for elements that are objects. A merge shares an array as soon as it is read, but
    /// keeps the pages until the image is complete.
    private static final int SHORTEST_ELEMENT = 48;

    /// The receiver of the parts of images.
    public interface Sink {
        void array(Bytes array);

        /// Takes all bytes out of the writer.
        void page(ByteWriter page);
    }

    private final Sink sink;
    private final CausalWriter page = new CausalWriter();

    public ImageWriter(Sink sink) {
        this.sink = sink;
    }

    /// Begins an _item_: one or more bytes that lie in one page.
    public CausalWriter item() {
        if (page.length() >= PAGE_BYTES) {
            sink.page(page);
        }
        return page;
    }

    /// An item of one number from 0.
    public void count(int count) {
        item().writeVarint(count);
    }

    /// Adds bytes of any length to the current item.
    public void bytes(Bytes bytes) {
        bytes(bytes, SHORTEST_ARRAY);
    }

    private void bytes(Bytes bytes, int shortestArray) {
        if (bytes.length() < shortestArray) {
            page.writeVarint(bytes.length() + 1L);
            page.writeRaw(bytes);
        } else {
            page.writeVarint(0);
            sink.array(bytes);
        }
    }

    /// An item that begins with such bytes.
    public CausalWriter item(Bytes first) {
        var out = item();
        bytes(first);
        return out;
    }

    /// An item that begins with an element that is an object in memory.
    public CausalWriter element(Bytes element) {
        var out = item();
        bytes(element, SHORTEST_ELEMENT);
        return out;
    }

    /// An item for each leaf, and an empty one.
    public void tree(ByteTree tree) {
        tree.forEachLeaf(this::item);
        item(Bytes.EMPTY);
    }

    /// Ends the page behind the current item.
    public void endPage() {
        sink.page(page);
    }

    /// Ends the image of an object.
    public void end() {
        sink.page(page);
        page.truncate(0, 0);
    }
}
