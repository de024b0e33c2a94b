package io.minidote.link.tcp;

import static io.minidote.link.LinkLog.LOG;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import io.minidote.base.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// The compression of one connection: one zstd stream, flushed after each frame, so that a frame
/// can refer to the content of earlier ones.
final class Zstd {

    private static final int LEVEL = 1;

    /// Both ends remember the latest 256 KiB. A stream that asks for more is refused.
    private static final int WINDOW_LOG = 18;

    private Zstd() {}

    /// Whether the native library works here. The first call loads it.
    static boolean isAvailable() {
        return Library.IS_LOADED;
    }

    private static final class Library {
        static final boolean IS_LOADED = load();

        private static boolean load() {
            try {
                new Packer().close();
                return true;
            } catch (IOException | LinkageError | RuntimeException missing) {
                LOG.warn(
                        "links to peers are not compressed: the library zstd-jni does not load ({}). It is unpacked into java.io.tmpdir, which must be writable and allow execution; peer.compression = off avoids this warning",
                        missing.toString().lines().findFirst().orElse(""));
                return false;
            }
        }
    }

    /// The sending end.
    static final class Packer implements AutoCloseable {
        private final ByteArrayOutputStream packed = new ByteArrayOutputStream();
        private final ZstdOutputStreamNoFinalizer stream;

        Packer() throws IOException {
            stream = new ZstdOutputStreamNoFinalizer(packed, LEVEL).setWindowLog(WINDOW_LOG);
        }

        LinkFrame.Packed pack(byte[] frame) throws IOException {
            packed.reset();
            stream.write(frame, 0, frame.length);
            stream.flush();
            return new LinkFrame.Packed(frame.length, Bytes.owning(packed.toByteArray()));
        }

        @Override
        public void close() throws IOException {
            stream.close();
        }
    }

    /// The receiving end. Any thread may close it.
    static final class Unpacker implements AutoCloseable {
        private final Source source = new Source();
        private final ZstdInputStreamNoFinalizer stream;

        Unpacker() throws IOException {
            stream = new ZstdInputStreamNoFinalizer(source).setContinuous(true);
            stream.setLongMax(WINDOW_LOG);
        }

        /// Unpacks no more than the length that the frame declares.
        ///
        /// @throws IOException if the content is damaged, or has another length
        synchronized byte[] unpack(LinkFrame.Packed packed) throws IOException {
            source.bytes = ByteBuffer.wrap(packed.bytes().toArray());
            var frame = new byte[packed.length()];
            if (stream.readNBytes(frame, 0, frame.length) < frame.length || stream.read() >= 0) {
                throw new IOException("its content does not have %d bytes".formatted(frame.length));
            }
            return frame;
        }

        @Override
        public synchronized void close() throws IOException {
            stream.close();
        }
    }

    /// The compressed bytes of the present frame.
    private static final class Source extends InputStream {
        private ByteBuffer bytes = ByteBuffer.allocate(0);

        @Override
        public int read() {
            return bytes.hasRemaining() ? bytes.get() & 0xFF : -1;
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            var count = Math.min(length, bytes.remaining());
            bytes.get(into, offset, count);
            return count == 0 && length > 0 ? -1 : count;
        }
    }
}
