package io.minidote.doors.redis.client;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.RequestDecoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;

/// The requests that a client has sent and that have not begun. Runs on the connection's event
/// loop.
public final class Incoming {

    /// A larger input buffer is replaced when little is left in it.
    private static final int SMALL_IN = 4096;

    private final RequestDecoder decoder;

    /// Received bytes that are not decoded yet.
    private ByteBuf in = Unpooled.EMPTY_BUFFER;

    /// Decoded requests, which precede [#in].
    private final ArrayDeque<Bytes[]> ahead = new ArrayDeque<>();

    private long taken;

    public Incoming(RequestDecoder decoder) {
        this.decoder = decoder;
    }

    /// Takes over received bytes.
    public void add(ByteBuf more) {
        if (in.isReadable()) {
            in.discardSomeReadBytes();
            makeRoom(more.readableBytes());
            in.writeBytes(more);
            more.release();
        } else {
            in.release();
            in = more;
        }
    }

    /// Doubles a full buffer. By itself a large one grows by 4 MiB only, and is copied each time.
    private void makeRoom(int bytes) {
        if (in.writableBytes() < bytes) {
            var _ = in.ensureWritable(Math.max(bytes, in.readableBytes()));
        }
    }

    public boolean isEmpty() {
        return ahead.isEmpty() && !in.isReadable();
    }

    /// The number of bytes that are not decoded.
    public int undecoded() {
        return in.readableBytes();
    }

    /// Finds the next request, which [#take] then returns.
    public RequestDecoder.Found next() {
        return ahead.isEmpty() ? decoder.next(in) : RequestDecoder.Found.REQUEST;
    }

    /// The received bytes of the next request, if it is not complete.
    long incomplete() {
        return in.readableBytes() + decoder.unfinished();
    }

    /// The number of calls of [#take].
    long taken() {
        return taken;
    }

    public Bytes[] take() {
        taken++;
        return ahead.isEmpty() ? decoder.words() : ahead.remove();
    }

    /// Whether requests were decoded before their turn.
    public boolean isAhead() {
        return !ahead.isEmpty();
    }

    /// Decodes one more request before its turn. It has no words unless it is small and complete.
    public Bytes[] lookAhead() {
        var words = decoder.nextWhole(in);
        if (words.length > 0) {
            ahead.add(words);
        }
        return words;
    }

    /// The next request, as [#lookAhead] returns it.
    public Bytes[] peek() {
        return ahead.isEmpty() ? lookAhead() : ahead.element();
    }

    /// Makes a request the next one again.
    public void putBack(Bytes[] words) {
        ahead.addFirst(words);
    }

    /// Whether [#takeAll] is possible: the words of a refused request are gone.
    public boolean canBeTaken() {
        return !decoder.isSkipping();
    }

    /// Removes all input, for another node. Decoded requests become bytes again.
    public Bytes takeAll() {
        var out = new ByteWriter(in.readableBytes() + 64);
        ahead.forEach(words -> RequestDecoder.encode(words, words.length, words.length, out));
        decoder.takeUnfinished(out);
        out.writeRaw(in.nioBuffer(), in.readableBytes());
        release();
        return out.toBytes();
    }

    /// Adds the result of [#takeAll] before the bytes that have come since.
    public void putFirst(Bytes earlier) {
        var later = in;
        in =
                Unpooled.buffer(earlier.length() + later.readableBytes())
                        .writeBytes(earlier.asBuffer())
                        .writeBytes(later);
        later.release();
    }

    /// The approximate memory of the requests.
    public long weight() {
        var weight = in.capacity() + decoder.unfinished();
        for (var words : ahead) {
            weight += Request.weight(words);
        }
        return weight;
    }

    /// Frees a buffer that earlier requests have made large: the client may stay silent for long.
    public void keepNoMoreThanNeeded() {
        if (!in.isReadable()) {
            in.release();
            in = Unpooled.EMPTY_BUFFER;
        } else if (in.capacity() > SMALL_IN && in.readableBytes() < in.capacity() / 4) {
            var rest = in.alloc().ioBuffer(in.readableBytes());
            rest.writeBytes(in);
            in.release();
            in = rest;
        }
    }

    public void release() {
        ahead.clear();
        in.release();
        in = Unpooled.EMPTY_BUFFER;
    }
}
