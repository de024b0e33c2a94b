package io.minidote.codec;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.MalformedBytes;
import io.minidote.base.SharedBytes;
import io.minidote.base.Weighed;
import io.minidote.budget.HeapFull;
import io.minidote.clock.CausalReader;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.image.ImageReader;
import io.minidote.state.Objects;
import io.minidote.state.Scope;
import io.minidote.state.Slot;
import java.util.Arrays;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the chunks of [ImageChunks] in their order.
///
/// It checks lengths, positions and order. It does not decode the values in the leaves of trees:
/// checksums protect them, and comparisons find those that a faulty member has written.
final class ImageChunkReader implements Weighed {
    /// A long array gets its memory when this part of it has arrived, so a false length takes
    /// little.
    private static final int TRUSTED_PART = 8;

    private final LoadedObjects objects;
    private @Nullable SharedBytes shared;
    private ImageReader image = new ImageReader(null, this::hasRoom);

    LongPredicate fits = _ -> true;
    Scope scope = Scope.ALL;

    /// Whether the first page of this image was only a key outside the scope.
    private boolean skips;

    /// The numbers of the current bucket's records.
    private @Nullable ReplicaNumbers numbers;

    // The array or page that continues in the next chunk.
    private int kind;
    private byte[] part = {};
    private int filled;
    private int missing;

    ImageChunkReader(LoadedObjects objects) {
        this.objects = objects;
    }

    /// Before the first chunk.
    void share(SharedBytes parts) {
        shared = parts;
        endImage();
    }

    private boolean hasRoom(long bytes) {
        return fits.test(bytes);
    }

    /// Of the image that is not complete yet.
    @Override
    public long weight() {
        return image.weight() + (missing == 0 ? 0 : Weighed.array(part.length));
    }

    /// Reads the rest of a chunk behind its mark.
    ///
    /// @return the number of objects that it completes
    int read(CausalReader in) {
        var count = 0;
        if (missing > 0) {
            fill(in);
        }
        while (in.remaining() > 0) {
            kind = in.readByte();
            switch (kind) {
                case ImageChunks.RECORD -> count += readRecord(in);
                case ImageChunks.ARRAY, ImageChunks.PAGE -> {
                    missing = (int) in.readVarint(Integer.MAX_VALUE - Long.BYTES, "a length");
                    fill(in);
                }
                case ImageChunks.OBJECT -> {
                    if (skips) {
                        beginImage();
                    } else {
                        objects.put(decode(in, this::readObject), in);
                    }
                    count++;
                }
                case ImageChunks.BUCKET -> readBucket();
                default ->
                        throw in.malformed(
                                in.position() - 1, "a kind of entry", Integer.toString(kind));
            }
        }
        return count;
    }

    private void fill(CausalReader in) {
        var length = filled + missing;
        var more = Math.min(missing, in.remaining());
        if (skips) {
            in.returnTo(in.position() + more);
            missing -= more;
            return;
        }
        var end = filled + more;
        if (end > part.length) {
            part = Arrays.copyOf(part, end >= length / TRUSTED_PART ? length : 2 * end);
        }
        in.all().copyTo(in.position(), in.position() + more, part, filled);
        in.returnTo(in.position() + more);
        filled = end;
        missing -= more;
        if (missing == 0) {
            if (kind == ImageChunks.ARRAY) {
                image.addArray(Bytes.owning(part));
            } else {
                skips =
                        scope.keys().isPresent()
                                && image.weight() == 0
                                && Decoded.of(
                                                new CausalReader(Bytes.owning(part)),
                                                ImageChunkReader::readKey)
                                        instanceof Decoded.Value<Key<?, ?, ?>>(var key)
                                && !scope.needs(key);
                image.addPage(Bytes.owning(part));
            }
            part = new byte[0];
            filled = 0;
        }
    }

    private void readBucket() {
        var name = image.itemBytes();
        numbers = ReplicaNumbers.read(image.rest()).fork();
        var keys = image.count();
        endImage();
        objects.beginBucket(name, keys, numbers);
    }

    private int readRecord(CausalReader in) {
        var known = numbers;
        if (known == null) {
            throw in.malformed(in.position(), "a bucket", "a record");
        }
        var key = in.readBytes();
        var value = in.readBytes();
        var slot = decode(in, () -> Slot.read(value, known));
        objects.put(key, value, slot, in);
        return slot.size();
    }

    private Objects.Entry<?, ?, ?> readObject() {
        return readObject(readKey(image.item()));
    }

    private static Key<?, ?, ?> readKey(CausalReader in) {
        var type = FrameCodec.readType(in);
        return new Key<>(in.readBytes(), in.readBytes(), type);
    }

    private <S extends Crdt<S, O, E>, O, E> Objects.Entry<S, O, E> readObject(Key<S, O, E> key) {
        var state = key.type().readImage(image);
        var _ = state.awaitsStability();
        endImage();
        return new Objects.Entry<>(key, state);
    }

    private void endImage() {
        image.end();
        beginImage();
    }

    private void beginImage() {
        skips = false;
        image = new ImageReader(shared, this::hasRoom);
    }

    /// The code that builds objects of their leaves also serves each update, and has no checks of
    /// its own. Its failures count as malformed bytes.
    private static <T> T decode(CausalReader in, Supplier<T> read) {
        try {
            return read.get();
        } catch (MalformedBytes | HeapFull expected) {
            throw expected;
        } catch (RuntimeException contradiction) {
            throw in.malformed(
                    in.position(),
                    "parts that make an object",
                    contradiction.getClass().getSimpleName());
        }
    }
}
