package io.minidote.image;

import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.base.SharedBytes;
import io.minidote.base.Weighed;
import io.minidote.budget.HeapFull;
import io.minidote.clock.CausalReader;
import io.minidote.clock.ReplicaNumbers;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects the parts of one image, and then reads them as [ImageWriter] has written them.
public final class ImageReader implements Weighed {
    /// The room is checked after this many pages, for the objects that they may become.
    private static final int CHECKED_PAGES = 8;

    private static final long OBJECTS_OF_PAGES = 2 << 20;

    private final @Nullable SharedBytes shared;
    private final LongPredicate fits;
    private final Queue<Bytes> pages = new ArrayDeque<>(1);
    private final Queue<Bytes> arrays = new ArrayDeque<>();
    private final ReplicaNumbers numbers = new ReplicaNumbers();
    private CausalReader page = new CausalReader(Bytes.EMPTY, numbers);
    private long weight;
    private int depth;
    private int begunPages;

    /// @param shared has the parts of another version
    /// @param fits whether the process has room for this many more bytes
    public ImageReader(@Nullable SharedBytes shared, LongPredicate fits) {
        this.shared = shared;
        this.fits = fits;
    }

    public void addPage(Bytes bytes) {
        pages.add(bytes);
        weight += bytes.weight();
    }

    public void addArray(Bytes bytes) {
        arrays.add(shared == null ? bytes : shared.share(bytes));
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
            if (++begunPages % CHECKED_PAGES == 0) {
                requireRoom(OBJECTS_OF_PAGES);
            }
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

    /// See [ImageWriter#element].
    public Bytes element() {
        return shared == null ? itemBytes() : shared.element(itemBytes());
    }

    /// A count, and as many elements with their values.
    public <V extends Weighed> PersistentMap<Bytes, V> map(Function<CausalReader, V> readValue) {
        var map = PersistentMap.<Bytes, V>empty().builder();
        for (var left = count(); left > 0; left--) {
            var element = itemBytes();
            var value = readValue.apply(page);
            var entry = shared == null ? Map.entry(element, value) : shared.entry(element, value);
            map.put(entry.getKey(), entry.getValue());
        }
        return offer(map.build());
    }

    /// See [SharedBytes#offer].
    public <C extends Weighed> C offer(C collection) {
        if (shared != null) {
            shared.offer(collection);
        }
        return collection;
    }

    /// Ends the reading unless a large step has room.
    public void requireRoom(long bytes) {
        if (bytes >= OBJECTS_OF_PAGES && !fits.test(bytes)) {
            throw new HeapFull();
        }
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
