package io.minidote.budget;

import io.minidote.base.Bytes;

/// The heap that a kind of work takes for each element, and for each byte of the elements.
public enum Price {
    /// Arrays and objects whose size the caller knows.
    COPY(0, 1),
    /// Unpacked elements in a list or a reply.
    LIST(100, 1),
    /// Decoded elements, in their operation and in the changed object.
    WRITE(150, 0),
    /// An operation that is made of stored elements. The log copies their bytes several times.
    RESULT(32, 4),
    /// Changes in a large collection or document, each of which copies the neighbours in its leaf.
    LEAF(1 << 10, 0),
    /// The entries that a reset names, unless it hides their trace.
    RESET(512, 0),
    /// The copies of a transaction that is logged in parts: effects, objects, encoding and frames.
    PARTS(0, 6),
    /// Bytes that are copied to their pieces, to their object, and to a frame, a reply or an index.
    PORTION(0, 3),
    /// JSON texts that the document and the log each copy.
    DOCUMENT(0, 2),
    /// Keys with a draft and an effect, or with an entry in the index of blocked commands.
    KEY(500, 0),
    /// An operation from a program. Its bytes go to the object, the frame and the frame's buffer.
    OPERATION(100, 3),
    /// A call on strong keys: its effect, frame and entry, and two copies in each message.
    STRONG_CALL(0, 8),
    /// Values in a tree of JSON nodes, each with its string and the byte string made from it.
    TREE_VALUE(100, 2),
    /// Objects and lists in such a tree, with their tables.
    TREE_CONTAINER(200, 0),
    /// Texts in the tree of a reply.
    REPLY_TEXT(60, 2),
    /// Objects with few members there, and the values that they are made from.
    REPLY_OBJECT(240, 1),
    /// A JSON body: its copy, the compact text, and the names of its members.
    BODY(0, 6),
    /// A JSON patch, each of whose parts becomes an effect.
    PATCH(0, 40);

    /// `G1HeapRegionSize` in jvm.options.
    private static final int REGION = 1 << 20;

    private static final int ARRAY_HEADER = 16;

    private final int element;
    private final int copies;

    Price(int element, int copies) {
        this.element = element;
        this.copies = copies;
    }

    public long of(long elements, long bytes) {
        return element * elements + copies * bytes;
    }

    /// The bytes of a stored JSON text. Each long string is an array, which fills whole regions.
    public static long inRegions(Bytes json) {
        long all = json.length();
        var start = -1;
        for (var i = 0; all > REGION / 2 && i < json.length(); i += json.at(i) == '\\' ? 2 : 1) {
            if (json.at(i) == '"') {
                var bytes = start < 0 ? 0 : i - start + ARRAY_HEADER;
                all += bytes > REGION / 2 ? Math.floorMod(-bytes, REGION) : 0;
                start = start < 0 ? i : -1;
            }
        }
        return all;
    }
}
