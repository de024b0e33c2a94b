package io.minidote.doors.redis.types;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.json.JsonValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/// A buffer that passes its bytes on in chunks of a bounded size.
public final class Output {

    private static final int CHUNK = 64 << 10;

    private final Consumer<byte[]> sink;
    private final byte[] buffer = new byte[CHUNK];
    private int used;
    private long passed;

    /// @param sink may block
    public Output(Consumer<byte[]> sink) {
        this.sink = sink;
    }

    /// Number of bytes that were written.
    public long count() {
        return passed + used;
    }

    public void write(int value) {
        if (used == CHUNK) {
            flush();
        }
        buffer[used++] = (byte) value;
    }

    public void write(Bytes bytes) {
        write(bytes.asBuffer());
    }

    /// Writes the text without a copy of all of it.
    void write(JsonValue value) {
        ByteWriter.stream(value.length(), value::writeTo, this::write);
    }

    void write(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            if (used == CHUNK) {
                flush();
            }
            var length = Math.min(CHUNK - used, bytes.remaining());
            bytes.get(buffer, used, length);
            used += length;
        }
    }

    public void line(String text) {
        write(Bytes.of(text + "\r\n"));
    }

    /// Writes an array of RESP.
    ///
    /// @param words [Bytes], [ByteBuffer]s, [JsonValue]s, or values whose `toString` is the word
    public void command(Object... words) {
        length('*', words.length);
        for (var word : words) {
            if (word instanceof JsonValue value) {
                length('$', Math.toIntExact(value.exactLength()));
                write(value);
            } else {
                var bytes =
                        switch (word) {
                            case Bytes given -> given.asBuffer();
                            case ByteBuffer given -> given;
                            default -> Bytes.of(word.toString()).asBuffer();
                        };
                length('$', bytes.remaining());
                write(bytes);
            }
            write('\r');
            write('\n');
        }
    }

    private void length(char kind, int length) {
        write(kind);
        digits(length);
        write('\r');
        write('\n');
    }

    private void digits(int number) {
        if (number >= 10) {
            digits(number / 10);
        }
        write('0' + number % 10);
    }

    public void flush() {
        if (used > 0) {
            sink.accept(Arrays.copyOf(buffer, used));
            passed += used;
            used = 0;
        }
    }
}
