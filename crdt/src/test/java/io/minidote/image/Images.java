package io.minidote.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Passes objects through their images.
public final class Images {

    private Images() {}

    /// The state as a start would load it from its image, which must be equal.
    public static <S extends Crdt<S, O, E>, O, E> S reloaded(DataType<S, O, E> type, S state) {
        var image = new ImageReader(null, _ -> true);
        write(type, state, image::addArray, image::addPage);
        var read = type.readImage(image);
        image.end();
        assertThat(read).isEqualTo(state);
        return read;
    }

    /// The length of all parts of the image.
    public static <S extends Crdt<S, O, E>, O, E> int length(DataType<S, O, E> type, S state) {
        var all = new ByteWriter();
        write(type, state, all::writeRaw, all::writeRaw);
        return all.length();
    }

    private static <S extends Crdt<S, O, E>, O, E> void write(
            DataType<S, O, E> type, S state, Consumer<Bytes> arrays, Consumer<Bytes> pages) {
        var image =
                new ImageWriter(
                        new ImageWriter.Sink() {
                            @Override
                            public void array(Bytes array) {
                                arrays.accept(Bytes.copyOf(array.toArray()));
                            }

                            @Override
                            public void page(ByteWriter page) {
                                var copy = ByteBuffer.allocate(page.length());
                                page.moveTo(copy::put);
                                pages.accept(Bytes.copyOf(copy.array()));
                            }
                        });
        type.writeImage(state, image);
        image.end();
    }
}
