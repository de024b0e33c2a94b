package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Reads the words of a request in order. The first error ends the reading and becomes the reply.
public final class OptionReader {

    public static final Answer INVALID_ID =
            Answer.error("Invalid stream ID specified as stream command argument");

    private final Request request;
    private int at;
    private Optional<Answer> failure = Optional.empty();

    /// @param from the index of the first word to read
    public OptionReader(Request request, int from) {
        this.request = request;
        at = from;
    }

    /// The first error, if there is one.
    public Optional<Answer> failure() {
        return failure;
    }

    /// The first error, or else the reply to a valid request.
    public Answer unlessFailed(Supplier<Answer> reply) {
        return failure.orElseGet(reply);
    }

    public void fail(Answer why) {
        failure = failure.or(() -> Optional.of(why));
    }

    public void fail(String why) {
        fail(Answer.error(why));
    }

    /// Whether there are more words and no error.
    public boolean hasNext() {
        return failure.isEmpty() && at < request.size();
    }

    /// Skips the next word if it is this keyword and at least `behind` words follow it.
    public boolean skips(String keyword, int behind) {
        if (hasNext() && left() > behind && request.isKeyword(at, keyword)) {
            at++;
            return true;
        }
        return false;
    }

    /// The index of the next word.
    public int place() {
        return at;
    }

    public int left() {
        return request.size() - at;
    }

    /// The word after `behind` others.
    public Bytes peek(int behind) {
        return request.word(at + behind);
    }

    public Bytes next() {
        return request.word(at++);
    }

    /// The next word in capital letters.
    public String nextKeyword() {
        return request.keyword(at++);
    }

    /// The constant that a keyword names.
    public static <E extends Enum<E>> Optional<E> named(E[] constants, String keyword) {
        for (var constant : constants) {
            if (constant.name().equals(keyword)) {
                return Optional.of(constant);
            }
        }
        return Optional.empty();
    }

    public List<Bytes> next(int count) {
        at += count;
        return request.from(at - count).subList(0, count);
    }

    /// The words behind their number.
    public List<Bytes> nextCounted(String notPositive, String tooFew) {
        var count = next().integer().orElse(0);
        if (count < 1 || count > left()) {
            fail(count < 1 ? notPositive : tooFew);
            return List.of();
        }
        return next((int) count);
    }

    public List<StreamId> ids(List<Bytes> words) {
        var ids = new ArrayList<StreamId>();
        for (var word : words) {
            StreamId.parse(word, 0).ifPresentOrElse(ids::add, () -> fail(INVALID_ID));
        }
        return ids;
    }

    public long nextInteger() {
        return nextInteger(Errors.NOT_AN_INTEGER);
    }

    public long nextInteger(Answer otherwise) {
        var number = next().integer();
        if (number.isEmpty()) {
            fail(otherwise);
        }
        return number.orElse(0);
    }

    /// @param otherwise the error for a negative number, too
    public long nextNatural(String otherwise) {
        var number = next().integer().orElse(-1);
        if (number < 0) {
            fail(otherwise);
        }
        return number;
    }

    /// @param sequence the default for an id without one
    public StreamId nextId(long sequence) {
        var id = StreamId.parse(next(), sequence);
        if (id.isEmpty()) {
            fail(INVALID_ID);
        }
        return id.orElse(StreamId.ZERO);
    }

    /// The first id of an interval: `-`, `+`, an id, or `(` and an id that is excluded.
    public StreamId nextStart() {
        return nextBound(0, true, "invalid start ID for the interval");
    }

    public StreamId nextEnd() {
        return nextBound(-1, false, "invalid end ID for the interval");
    }

    /// The id that `-` or `+` stands for.
    public static Optional<StreamId> end(Bytes word) {
        return switch (word.text()) {
            case "-" -> Optional.of(StreamId.ZERO);
            case "+" -> Optional.of(StreamId.GREATEST);
            default -> Optional.empty();
        };
    }

    private StreamId nextBound(long sequence, boolean isStart, String why) {
        var word = request.word(at);
        var end = end(word);
        if (end.isPresent()) {
            at++;
            return end.get();
        }
        if (word.length() < 2 || word.at(0) != '(') {
            return nextId(sequence);
        }
        at++;
        var excluded = StreamId.parse(word.slice(1, word.length()), sequence);
        if (excluded.isEmpty()) {
            fail(INVALID_ID);
            return StreamId.ZERO;
        }
        var bound = isStart ? excluded.get().next() : excluded.get().previous();
        if (bound.isEmpty()) {
            fail(why);
        }
        return bound.orElse(StreamId.ZERO);
    }
}
