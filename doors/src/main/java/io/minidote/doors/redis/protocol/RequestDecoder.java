package io.minidote.doors.redis.protocol;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.function.IntSupplier;

/// Requests out of a stream of bytes that arrives in pieces of any size: arrays of bulk strings, or
/// lines of words as a person types them.
///
/// A length is believed only as far as bytes have come: what is allocated is bounded by what was
/// received. Once a stream is malformed, it stays so.
public final class RequestDecoder {

    /// The state of decoding after the bytes so far.
    public enum Found {
        /// Not a whole request.
        NOTHING,
        /// A request; [#words] has it.
        REQUEST,
        /// A request that exceeds a limit, and was skipped; [#refusal] says so.
        REFUSED,
        /// What is none; [#error] says why.
        MALFORMED
    }

    /// The most a header has behind its first byte, the end of its line included.
    private static final int LONGEST_HEADER = 32;

    /// Redis accepts no longer one with any settings: 512 MiB.
    private static final int LARGEST_BULK = 512 << 20;

    /// The share of `limit.input` that a request leaves to the buffer of its connection.
    private static final int BUFFER = 512 << 10;

    private static final int NOT_YET = -1;
    private static final int BAD = -2;

    private static final Bytes[] NONE = {};

    /// What a client may send before it has logged in: as much as Redis takes then.
    private static final int STRANGERS_WORDS = 10;

    private static final int STRANGERS_BULK = 16 << 10;

    private final Limits limits;
    private final WholeRequests whole = new WholeRequests();
    private boolean trusted = true;

    /// How many bytes one word may have; it may change.
    private final IntSupplier largest;

    private Bytes[] words = NONE;

    /// How many of [#words] are there.
    private int filled;

    /// How many words the request has; 0 between requests.
    private int expected;

    /// The length of the bulk string being read, or [#NOT_YET].
    private int bulk = NOT_YET;

    /// How many bytes the words of the request have so far.
    private long taken;

    /// What the words of the request take in memory so far, about.
    private long weight;

    /// How many bytes of an unfinished line are known to hold no end of line.
    private int scanned;

    private String error = "";

    /// Why the request at hand is refused; empty while it is not.
    private String refusal = "";

    /// How many bytes of a value over its limit are still to come.
    private long toSkip;

    public RequestDecoder(Limits limits) {
        this(limits, limits::bulk);
    }

    public RequestDecoder(Limits limits, IntSupplier largest) {
        this.limits = limits;
        this.largest = largest;
    }

    /// Whether the client has logged in, or need not.
    public void trust(boolean now) {
        trusted = now;
    }

    /// The request just found, handed over.
    public Bytes[] words() {
        var request = words;
        words = NONE;
        return request;
    }

    public String error() {
        return error;
    }

    public String refusal() {
        return refusal;
    }

    /// What the request that has begun and not ended takes in memory, about.
    public long unfinished() {
        return expected == 0 ? 0 : weight;
    }

    /// Whether the rest of a refused request is being skipped.
    public boolean isSkipping() {
        return expected > 0 && !refusal.isEmpty();
    }

    /// Writes the bytes that it has taken of an unfinished request, and forgets them.
    public void takeUnfinished(ByteWriter out) {
        if (expected > 0) {
            encode(words, filled, expected, out);
        }
        if (bulk != NOT_YET) {
            out.writeRaw(Bytes.of("$" + bulk + "\r\n"));
        }
        words = NONE;
        expected = 0;
        bulk = NOT_YET;
        scanned = 0;
    }

    /// Writes the first words of a request as a client sends them.
    public static void encode(Bytes[] words, int count, int all, ByteWriter out) {
        out.writeRaw(Bytes.of("*" + all + "\r\n"));
        for (var i = 0; i < count; i++) {
            out.writeRaw(Bytes.of("$" + words[i].length() + "\r\n"));
            out.writeRaw(words[i]);
            out.writeRaw(Bytes.of("\r\n"));
        }
    }

    /// Takes the next request if it is small and complete. Otherwise returns no words.
    public Bytes[] nextWhole(ByteBuf in) {
        return expected == 0 && trusted && in.isReadable()
                ? whole.take(in, limits.arguments(), Math.min(largest.getAsInt(), limits.query()))
                : NONE;
    }

    public Found next(ByteBuf in) {
        if (!error.isEmpty()) {
            return Found.MALFORMED;
        }
        if (expected == 0) {
            words = nextWhole(in);
            if (words.length > 0) {
                return Found.REQUEST;
            }
        }
        return nextInPieces(in);
    }

    private Found nextInPieces(ByteBuf in) {
        while (true) {
            if (expected == 0) {
                if (!in.isReadable()) {
                    return Found.NOTHING;
                }
                if (in.getByte(in.readerIndex()) != '*') {
                    var found = line(in);
                    if (found == Found.REQUEST && words.length == 0) {
                        continue;
                    }
                    return found;
                }
                var count = header(in, limits.arguments());
                if (count == NOT_YET) {
                    return in.readableBytes() <= LONGEST_HEADER
                            ? Found.NOTHING
                            : malformed("too big mbulk count string");
                }
                if (count == BAD) {
                    return malformed("invalid multibulk length");
                }
                if (count == 0) {
                    continue;
                }
                if (!trusted && count > STRANGERS_WORDS) {
                    return malformed("unauthenticated multibulk length");
                }
                expected = count;
                filled = 0;
                refusal = "";
                taken = 0;
                weight = 0;
                words = new Bytes[Math.min(count, 16)];
            }
            var found = bulks(in);
            if (found != Found.REQUEST) {
                return found;
            }
            if (!refusal.isEmpty()) {
                expected = 0;
                words = NONE;
                return Found.REFUSED;
            }
            if (words.length != expected) {
                words = Arrays.copyOf(words, expected);
            }
            expected = 0;
            return Found.REQUEST;
        }
    }

    private Found bulks(ByteBuf in) {
        while (filled < expected) {
            if (toSkip > 0) {
                var some = (int) Math.min(toSkip, in.readableBytes());
                in.skipBytes(some);
                toSkip -= some;
                if (toSkip > 0) {
                    return Found.NOTHING;
                }
                filled++;
                continue;
            }
            if (bulk == NOT_YET) {
                if (!in.isReadable()) {
                    return Found.NOTHING;
                }
                var first = in.getByte(in.readerIndex());
                if (first != '$') {
                    return malformed("expected '$', got '" + printable(first) + "'");
                }
                var length = header(in, LARGEST_BULK);
                if (length == NOT_YET) {
                    return in.readableBytes() <= LONGEST_HEADER
                            ? Found.NOTHING
                            : malformed("too big bulk count string");
                }
                if (length == BAD) {
                    return malformed("invalid bulk length");
                }
                if (!trusted && length > STRANGERS_BULK) {
                    return malformed("unauthenticated bulk length");
                }
                if (length > largest.getAsInt()) {
                    refusal =
                            "a value of %d bytes is larger than limit.value allows, %d bytes"
                                    .formatted(length, largest.getAsInt());
                } else if (weight > limits.input() - Math.min(limits.input() / 4, BUFFER)) {
                    refusal =
                            "not enough memory for this request: split it, or raise limit.input (%d bytes)"
                                    .formatted(limits.input());
                }
                if (!refusal.isEmpty()) {
                    // The client reads the error once it has sent the whole request.
                    words = NONE;
                    weight = 0;
                    toSkip = length + 2L;
                    continue;
                }
                taken += length;
                if (taken > limits.query()) {
                    return malformed(
                            "a request of more than " + limits.query() + " bytes (limit.query)");
                }
                bulk = length;
            }
            if (in.readableBytes() < bulk + 2) {
                return Found.NOTHING;
            }
            var bytes = new byte[bulk];
            in.internalNioBuffer(in.readerIndex(), bulk).get(bytes); // readBytes makes a buffer
            in.skipBytes(bulk);
            if (in.readByte() != '\r' || in.readByte() != '\n') {
                return malformed("a bulk string does not end with CRLF");
            }
            bulk = NOT_YET;
            if (filled == words.length) {
                words = Arrays.copyOf(words, Math.min(expected, filled * 2));
            }
            words[filled] = Bytes.owning(bytes);
            weight += words[filled++].weight();
        }
        return Found.REQUEST;
    }

    /// The number between the first byte and the end of the line, read only when all of it is
    /// there. A negative number of words is none.
    private static int header(ByteBuf in, int limit) {
        var start = in.readerIndex() + 1;
        var end = Math.min(in.writerIndex(), start + LONGEST_HEADER);
        var value = 0L;
        for (var at = start; at < end; at++) {
            var next = in.getByte(at);
            if (next >= '0' && next <= '9') {
                value = Math.min(value * 10 + next - '0', Integer.MAX_VALUE);
            } else if (next == '\r' && at > start) {
                if (at + 1 == end) {
                    return NOT_YET;
                }
                if (in.getByte(at + 1) != '\n' || value > limit) {
                    return BAD;
                }
                in.readerIndex(at + 2);
                return (int) value;
            } else if (next == '-' && at == start && in.getByte(start - 1) == '*') {
                return negative(in, start + 1, end);
            } else {
                return BAD;
            }
        }
        return NOT_YET;
    }

    /// `*-1`, as Redis does, is a request without words.
    private static int negative(ByteBuf in, int start, int end) {
        for (var at = start; at < end; at++) {
            var next = in.getByte(at);
            if (next == '\r' && at > start) {
                if (at + 1 == end) {
                    return NOT_YET;
                }
                if (in.getByte(at + 1) != '\n') {
                    return BAD;
                }
                in.readerIndex(at + 2);
                return 0;
            }
            if (next < '0' || next > '9') {
                return BAD;
            }
        }
        return NOT_YET;
    }

    private Found line(ByteBuf in) {
        var start = in.readerIndex();
        var end = in.indexOf(start + scanned, in.writerIndex(), (byte) '\n');
        var length = (end < 0 ? in.writerIndex() : end) - start;
        if (length > limits.inline()) {
            return malformed("too big inline request");
        }
        if (end < 0) {
            scanned = length;
            return Found.NOTHING;
        }
        scanned = 0;
        var line = new byte[length];
        in.readBytes(line);
        in.skipBytes(1);
        var split = QuotedWords.split(line);
        if (split.isEmpty()) {
            return malformed("unbalanced quotes in request");
        }
        words = split.get().toArray(Bytes[]::new);
        return Found.REQUEST;
    }

    private static String printable(byte letter) {
        return letter >= ' ' && letter < 127
                ? String.valueOf((char) letter)
                : "\\x%02x".formatted(letter);
    }

    private Found malformed(String why) {
        error = "Protocol error: " + why;
        words = NONE;
        return Found.MALFORMED;
    }
}
