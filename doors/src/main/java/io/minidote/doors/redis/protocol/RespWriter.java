package io.minidote.doors.redis.protocol;

import io.minidote.base.Bytes;
import io.minidote.crdt.Extent;
import io.minidote.crdt.Field;
import io.minidote.crdt.StringValue;
import io.minidote.doors.heap.Charges;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;

/// Answers as bytes of RESP2 or RESP3 (the Redis serialization protocol). For one thread.
public final class RespWriter {

    /// In which nothing is answered.
    public static final int SILENCE = 0;

    public static final int RESP2 = 2;
    public static final int RESP3 = 3;

    /// No error is longer: it may name what a client sent.
    private static final int LONGEST_ERROR = 1024;

    private static final BigInteger LEAST = BigInteger.valueOf(Long.MIN_VALUE);
    private static final BigInteger GREATEST = BigInteger.valueOf(Long.MAX_VALUE);

    private static final Bytes OK = Bytes.of("+OK\r\n");
    private static final Bytes QUEUED = Bytes.of("+QUEUED\r\n");
    private static final Bytes NULL_BULK = Bytes.of("$-1\r\n");
    private static final Bytes NULL_ARRAY = Bytes.of("*-1\r\n");
    private static final Bytes NULL = Bytes.of("_\r\n");

    private final ReplyBytes out;

    /// @param limit `limit.client-output`: how many bytes may wait in one buffer
    public RespWriter(long limit) {
        out = new ReplyBytes(limit);
    }

    /// An answer would make the buffer longer than its limit.
    public static final class TooLong extends RuntimeException {
        private static final long serialVersionUID = 1;

        TooLong() {
            super("an answer longer than limit.client-output", null, false, false);
        }
    }

    /// @throws TooLong with a part of the answer written
    public void write(Answer answer, int protocol, ByteBuf target) {
        out.begin(target);
        write(answer, protocol);
        out.flush();
    }

    /// @throws TooLong if the answer exceeds the limit
    public Bytes bytes(Answer answer, int protocol) {
        var target = Unpooled.buffer();
        write(answer, protocol, target);
        var written = new byte[target.readableBytes()];
        target.readBytes(written);
        return Bytes.owning(written);
    }

    /// The most frequent kinds come first, in a method that is short enough to be inlined.
    private void write(Answer answer, int protocol) {
        checkLimit();
        if (answer instanceof Answer.Bulk(var bytes)) {
            writeBulk(bytes);
        } else if (answer instanceof Answer.Value(StringValue string) && string.exists()) {
            writeBulk(string.value());
        } else {
            writeOther(answer, protocol);
        }
    }

    private void writeOther(Answer answer, int protocol) {
        switch (answer) {
            case Answer.Status status -> writeStatus(status);
            case Answer.Failure(var error) -> writeError(error);
            case Answer.ScriptFailure(var failure) -> writeError(failure.error());
            case Answer.Whole(var value) -> out.addHeader(':', value);
            case Answer.Real(var value) -> writeDouble(value, protocol);
            case Answer.Bulk(var bytes) -> writeBulk(bytes);
            case Answer.Parts bulk -> {
                out.addHeader('$', bulk.length());
                out.addAll(bulk.parts(), bulk.length());
                out.endLine();
            }
            case Answer.Text(var text) -> writeText(text, protocol);
            case Answer.Nil _ -> out.add(protocol == RESP3 ? NULL : NULL_BULK);
            case Answer.Silence _ -> {}
            case Answer.NilArray _ -> out.add(protocol == RESP3 ? NULL : NULL_ARRAY);
            case Answer.Later later -> write(later.now(), protocol);
            case Answer.Apart(var reading) -> write(reading.get(), protocol);
            case Answer.Deferred(var reading) -> write(reading.get(), protocol);
            case Answer.Many(var answers) -> {
                out.addHeader('*', answers.size());
                writeAll(answers, protocol);
            }
            case Answer.Each<?> each -> {
                out.addHeader('*', each.things().size());
                writeEach(each, protocol);
            }
            case Answer.Encoded(var shape, var count, var parts) -> {
                switch (shape) {
                    case ARRAY -> out.addHeader('*', count);
                    case SET -> out.addHeader(protocol == RESP3 ? '~' : '*', count);
                    case MAP -> writePairs(count / 2, protocol);
                }
                writeAll(parts, protocol);
            }
            case Answer.Push(var answers) -> {
                out.addHeader(protocol == RESP3 ? '>' : '*', answers.size());
                writeAll(answers, protocol);
            }
            case Answer.Several(var answers) -> writeAll(answers, protocol);
            case Answer.Distinct(var answers) -> {
                out.addHeader(protocol == RESP3 ? '~' : '*', answers.size());
                writeAll(answers, protocol);
            }
            case Answer.Pairs(var pairs) -> {
                writePairs(pairs.size(), protocol);
                for (var pair : pairs) {
                    write(pair.getKey(), protocol);
                    write(pair.getValue(), protocol);
                }
            }
            case Answer.Named(var pairs) -> {
                out.addHeader(protocol == RESP3 ? '%' : '*', pairs.size());
                for (var pair : pairs) {
                    if (protocol != RESP3) {
                        out.addHeader('*', 2);
                    }
                    write(pair.getKey(), protocol);
                    write(pair.getValue(), protocol);
                }
            }
            case Answer.Tuples(var tuples) -> writeTuples(tuples, protocol);
            case Answer.Value(var state) -> {
                if (!(state instanceof StringValue)) {
                    Charges.bytes(Extent.ofValue(state));
                }
                var value = state.value();
                if (value instanceof Bytes && !state.exists()) {
                    write(Answer.NIL, protocol);
                } else {
                    writeValue(value, protocol);
                }
            }
            case Answer.Written(var second, var third) ->
                    out.add(protocol == RESP3 ? third : second);
            case Answer.ByProtocol(var second, var third) ->
                    write(protocol == RESP3 ? third : second, protocol);
            case Answer.BigNumber(var value) -> writeBig(value, protocol);
            case Answer.Truth(var value) -> writeTruth(value, protocol);
        }
    }

    private void writePairs(int count, int protocol) {
        if (protocol == RESP3) {
            out.addHeader('%', count);
        } else {
            out.addHeader('*', count * 2L);
        }
    }

    private void writeTuples(List<List<Answer>> tuples, int protocol) {
        if (protocol == RESP3) {
            out.addHeader('*', tuples.size());
        } else {
            var count = 0L;
            for (var tuple : tuples) {
                count += tuple.size();
            }
            out.addHeader('*', count);
        }
        for (var tuple : tuples) {
            if (protocol == RESP3) {
                out.addHeader('*', tuple.size());
            }
            writeAll(tuple, protocol);
        }
    }

    private void writeAll(List<Answer> answers, int protocol) {
        for (var i = 0; i < answers.size(); i++) {
            write(answers.get(i), protocol);
        }
    }

    private <T> void writeEach(Answer.Each<T> each, int protocol) {
        for (var thing : each.things()) {
            write(each.answer().apply(thing), protocol);
        }
    }

    private void checkLimit() {
        if (out.isOverLimit()) {
            throw new TooLong();
        }
    }

    /// What [io.minidote.crdt.Crdt#value] may give.
    private void writeValue(Object value, int protocol) {
        checkLimit();
        switch (value) {
            case Long number -> out.addHeader(':', number);
            case BigInteger number -> writeBig(number, protocol);
            case Boolean truth -> writeTruth(truth, protocol);
            case Double number -> writeDouble(number, protocol);
            case Bytes bytes -> writeBulk(bytes);
            case SequencedMap<?, ?> pairs -> {
                writePairs(pairs.size(), protocol);
                for (var pair : pairs.entrySet()) {
                    writeValue(pair.getKey(), protocol);
                    writeValue(pair.getValue(), protocol);
                }
            }
            case Field<?, ?, ?>(var key, var type) -> {
                out.addHeader('*', 2);
                writeBulk(key);
                writeBulk(Bytes.of(type.name()));
            }
            case Collection<?> elements -> {
                var distinct = protocol == RESP3 && elements instanceof Set<?>;
                out.addHeader(distinct ? '~' : '*', elements.size());
                for (var element : elements) {
                    writeValue(element, protocol);
                }
            }
            default ->
                    throw new IllegalStateException(
                            "a data type's value is a " + value.getClass().getName());
        }
    }

    private void writeStatus(Answer.Status status) {
        if (status == Answer.OK) {
            out.add(OK);
        } else if (status == Answer.QUEUED) {
            out.add(QUEUED);

        } else {
            out.add('+');
            writeLine(status.word());
        }
    }

    private void writeError(String error) {
        out.add('-');
        writeLine(
                error.length() <= LONGEST_ERROR ? error : error.substring(0, LONGEST_ERROR) + "…");
    }

    private void writeLine(String text) {
        out.add(Bytes.owning(RawText.bytes(text.replace('\r', ' ').replace('\n', ' '))));
        out.endLine();
    }

    private void writeBig(BigInteger value, int protocol) {
        if (value.compareTo(LEAST) >= 0 && value.compareTo(GREATEST) <= 0) {
            out.addHeader(':', value.longValue());
        } else if (protocol == RESP3) {
            out.add('(');
            writeLine(value.toString());
        } else {
            writeBulk(Bytes.of(value.toString()));
        }
    }

    private void writeDouble(double value, int protocol) {
        if (protocol == RESP3) {
            out.add(',');
            writeLine(Doubles.text(value));
        } else if (Doubles.isWhole(value)) {
            out.addHeader('$', ReplyBytes.width((long) value));
            out.addLine((long) value);
        } else {
            writeBulk(Bytes.of(Doubles.text(value)));
        }
    }

    private void writeTruth(boolean value, int protocol) {
        if (protocol == RESP3) {
            out.add('#');
            out.add(value ? 't' : 'f');
            out.endLine();
        } else {
            out.addHeader(':', value ? 1 : 0);
        }
    }

    private void writeText(String text, int protocol) {
        var bytes = Bytes.of(protocol == RESP3 ? "txt:" + text : text);
        out.addHeader(protocol == RESP3 ? '=' : '$', bytes.length());
        out.add(bytes);
        out.endLine();
    }

    private void writeBulk(Bytes bytes) {

        out.addHeader('$', bytes.length());
        out.add(bytes);
        out.endLine();
    }
}
