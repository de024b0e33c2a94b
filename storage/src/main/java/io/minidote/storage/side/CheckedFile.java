package io.minidote.storage.side;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.storage.Checksums;
import io.minidote.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// A small file that is replaced as a whole: a checksum of the rest, a version, and a value.
record CheckedFile(String name, int version) {

    private static final int HEADER = Integer.BYTES + 1;

    /// @param absent the value if there is no file
    /// @return empty if the file is damaged, or has another version
    <T> Optional<T> read(Disk disk, T absent, Function<CausalReader, T> reader) throws IOException {
        if (!disk.list().contains(name)) {
            return Optional.of(absent);
        }
        var content = disk.read(name);
        if (content.limit() < HEADER
                || content.getInt(0) != checksum(content)
                || content.get(Integer.BYTES) != version) {
            return Optional.empty();
        }
        var in = new CausalReader(Bytes.from(content, HEADER, content.limit() - HEADER));
        return Decoded.of(in, reader) instanceof Decoded.Value<T>(var value)
                ? Optional.of(value)
                : Optional.empty();
    }

    /// A crash leaves the old value or the new one.
    void write(Disk disk, Consumer<CausalWriter> writer) throws IOException {
        var out = new CausalWriter();
        writer.accept(out);
        var bytes = out.toBytes();
        var content = ByteBuffer.allocate(HEADER + bytes.length());
        content.putInt(0).put((byte) version).put(bytes.asBuffer()).flip();
        disk.replace(name, content.putInt(0, checksum(content)));
    }

    private static int checksum(ByteBuffer content) {
        return Checksums.of(content.slice(Integer.BYTES, content.limit() - Integer.BYTES));
    }
}
