package io.minidote.codec;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.crdt.Crdt;
import io.minidote.image.ImageWriter;
import io.minidote.state.KeyFilter;
import io.minidote.state.Objects;
import io.minidote.state.Slot;
import io.minidote.store.KeyMap;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/// Writes objects as they lie in memory, in chunks of bounded size. [ImageChunkReader] reads them.
///
/// A chunk begins with [#MARK], and has entries that begin with their kind. The bytes of an array
/// or a page may continue in further chunks.
final class ImageChunks implements ImageWriter.Sink {
    /// No data type has this number, with which a chunk of the earlier form begins.
    static final int MARK = 0;

    static final int RECORD = 1;
    static final int ARRAY = 2;
    static final int PAGE = 3;

    /// These two end an image: that of an object, or the head of a bucket.
    static final int OBJECT = 4;

    static final int BUCKET = 5;

    /// From this weight on, the key of an object has a page of its own, so readers can skip the
    /// rest.
    private static final long LARGE = 256 << 10;

    private final int chunkBytes;
    private final SavedCodec.Sink chunks;
    private final ByteWriter out = new ByteWriter();
    private final ImageWriter image = new ImageWriter(this);

    /// @param chunkBytes the size at which a chunk ends; at most one record exceeds it
    ImageChunks(int chunkBytes, SavedCodec.Sink chunks) {
        this.chunkBytes = chunkBytes;
        this.chunks = chunks;
    }

    void write(Bytes bucket, KeyMap<Slot> keys) {
        keys.send(beginBucket(bucket, keys, keys.size()));
    }

    /// Writes the keys that a filter keeps. A bucket without any is not even named.
    void write(Bytes bucket, KeyMap<Slot> keys, KeyFilter filter) {
        Predicate<Bytes> keeps = key -> filter.keeps().test(bucket, key);
        var count = new int[1];
        var place = PersistentMap.START;
        do {
            place =
                    keys.walk(
                            place,
                            KeyMap.SOME,
                            key -> {
                                count[0] += keeps.test(key) ? 1 : 0;
                                return false;
                            },
                            (_, _) -> {});
        } while (place != PersistentMap.START);
        if (count[0] > 0) {
            keys.send(only(keeps, beginBucket(bucket, keys, count[0])));
        }
        if (filter.mark().key().bucket().equals(bucket)) {
            write(filter.mark());
        }
    }

    private static KeyMap.Sink<Slot> only(Predicate<Bytes> keeps, KeyMap.Sink<Slot> sink) {
        return new KeyMap.Sink<>() {
            @Override
            public void accept(Bytes key, Slot slot) {
                if (keeps.test(key)) {
                    sink.accept(key, slot);
                }
            }

            @Override
            public void acceptBytes(ByteBuffer memory, int offset, int keyLength, int valueLength) {
                if (keeps.test(Bytes.from(memory, offset, keyLength))) {
                    sink.acceptBytes(memory, offset, keyLength, valueLength);
                }
            }
        };
    }

    private KeyMap.Sink<Slot> beginBucket(Bytes bucket, KeyMap<Slot> keys, int count) {
        keys.numbers().write(image.item(bucket));
        image.count(count);
        image.end();
        begin(BUCKET);
        return new KeyMap.Sink<>() {
            @Override
            public void accept(Bytes key, Slot slot) {
                slot.forEach(bucket, key, object -> write(object));
            }

            @Override
            public void acceptBytes(ByteBuffer memory, int offset, int keyLength, int valueLength) {
                begin(RECORD);
                out.writeBytes(memory, offset, keyLength);
                out.writeBytes(memory, offset + keyLength, valueLength);
            }
        };
    }

    <S extends Crdt<S, O, E>, O, E> void write(Objects.Entry<S, O, E> object) {
        FrameCodec.writeKey(object.key(), image.item());
        if (object.state().weight() >= LARGE) {
            image.endPage();
        }
        object.key().type().writeImage(object.state(), image);
        image.end();
        begin(OBJECT);
    }

    @Override
    public void array(Bytes array) {
        begin(ARRAY);
        out.writeVarint(array.length());
        copy(array.asBuffer());
    }

    @Override
    public void page(ByteWriter page) {
        begin(PAGE);
        out.writeVarint(page.length());
        page.moveTo(this::copy);
    }

    private void copy(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            makeRoom();
            out.writeRaw(bytes, Math.min(bytes.remaining(), chunkBytes - out.length()));
        }
    }

    private void begin(int kind) {
        makeRoom();
        out.writeByte(kind);
    }

    private void makeRoom() {
        if (out.length() >= chunkBytes) {
            flush();
        }
        if (out.length() == 0) {
            out.writeByte(MARK);
        }
    }

    /// Ends the current chunk.
    void flush() {
        if (out.length() >= SavedCodec.CHUNK_BYTES) {
            out.moveTo(chunks::early); // copies would be as much garbage as the node has data
            chunks.chunk(Bytes.EMPTY);
        } else if (out.length() > 0) {
            chunks.chunk(out.toBytes());
            out.clear();
        }
    }
}
