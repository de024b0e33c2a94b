package io.minidote.http;

import io.minidote.budget.Price;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Collects the bytes of a reply, within the limits of [RequestMemory].
final class ReplyBuffer extends OutputStream {

    private final List<byte[]> pieces = new ArrayList<>();
    private long length;

    @Override
    public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) {
        length += count;
        RequestMemory.demandReplyFits(length);
        RequestMemory.takeForReply(Price.COPY, 0, 2L * count); // as a piece, and in the whole
        pieces.add(Arrays.copyOfRange(bytes, from, from + count));
    }

    byte[] toArray() {
        if (pieces.size() == 1) {
            return pieces.getFirst();
        }
        var whole = ByteBuffer.allocate(Math.toIntExact(length));
        pieces.forEach(whole::put);
        return whole.array();
    }
}
