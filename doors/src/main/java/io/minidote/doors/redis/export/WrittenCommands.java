package io.minidote.doors.redis.export;

import io.minidote.base.Bytes;
import io.minidote.budget.Claim;
import io.minidote.doors.heap.Charges;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/// Commands in the bytes of the protocol. As words they would take several times the memory.
final class WrittenCommands {

    /// The heap is checked each time they have grown by this many bytes.
    private static final int STEP = 4 << 20;

    private final List<byte[]> chunks = new ArrayList<>();
    private long bytes;

    /// Returns false if they now exceed `most` bytes, or half of the heap that was free.
    boolean add(byte[] chunk, long most) {
        var steps = bytes / STEP;
        chunks.add(chunk);
        bytes += chunk.length;
        return bytes <= most
                && (bytes / STEP == steps || Charges.budget().fits(Claim.REQUEST, bytes));
    }

    /// The words of each command, which are read on demand.
    Stream<List<Bytes>> read() {
        return Stream.generate(new Reader(chunks.iterator())::command)
                .takeWhile(words -> !words.isEmpty());
    }

    private static final class Reader {

        private final Iterator<byte[]> rest;
        private ByteBuffer chunk = ByteBuffer.allocate(0);

        Reader(Iterator<byte[]> rest) {
            this.rest = rest;
        }

        /// Empty at the end.
        List<Bytes> command() {
            var words = new ArrayList<Bytes>();
            for (var left = chunk.hasRemaining() || rest.hasNext() ? length() : 0;
                    left > 0;
                    left--) {
                words.add(Bytes.owning(take(length())));
                take(2);
            }
            return words;
        }

        private int length() {
            var length = 0;
            unread().get();
            for (var digit = unread().get(); digit != '\r'; digit = unread().get()) {
                length = 10 * length + digit - '0';
            }
            unread().get();
            return length;
        }

        private byte[] take(int length) {
            var taken = new byte[length];
            for (var at = 0; at < length; ) {
                var count = Math.min(length - at, unread().remaining());
                chunk.get(taken, at, count);
                at += count;
            }
            return taken;
        }

        private ByteBuffer unread() {
            while (!chunk.hasRemaining()) {
                chunk = ByteBuffer.wrap(rest.next());
            }
            return chunk;
        }
    }
}
