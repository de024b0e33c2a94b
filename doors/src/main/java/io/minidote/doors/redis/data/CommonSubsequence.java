package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.StringValue;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// LCS: the longest common subsequence of two strings, by a table for all pairs of prefixes (Wagner
/// and Fischer 1974).
final class CommonSubsequence {

    /// Maximum size of the table: 64 MiB.
    private static final long LARGEST = 16L << 20;

    private record Options(boolean length, boolean index, long least, boolean withLength) {}

    private final Bytes first;
    private final Bytes second;

    /// The length for the first `i` bytes of `first` and the first `j` of `second`, at index `i *
    /// (second.length() + 1) + j`.
    private final int[] lengths;

    private CommonSubsequence(Bytes first, Bytes second) {
        this.first = first;
        this.second = second;
        lengths = new int[(first.length() + 1) * (second.length() + 1)];
        for (var i = 1; i <= first.length(); i++) {
            for (var j = 1; j <= second.length(); j++) {
                lengths[at(i, j)] =
                        first.at(i - 1) == second.at(j - 1)
                                ? lengths[at(i - 1, j - 1)] + 1
                                : Math.max(lengths[at(i - 1, j)], lengths[at(i, j - 1)]);
            }
        }
    }

    static Answer answer(ReadContext context, Request request) {
        var first = Strings.KIND.find(context, request.bucket(), request.word(1));
        var second = Strings.KIND.find(context, request.bucket(), request.word(2));
        if (first.isEmpty() || second.isEmpty()) {
            return Answer.error("The specified keys must contain string values");
        }
        var length = false;
        var index = false;
        var least = 0L;
        var withLength = false;
        var words = new OptionReader(request, 3);
        while (words.hasNext()) {
            switch (words.nextKeyword()) {
                case "LEN" -> length = true;
                case "IDX" -> index = true;
                case "WITHMATCHLEN" -> withLength = true;
                case String option when option.equals("MINMATCHLEN") && words.hasNext() ->
                        least = Math.max(0, words.nextInteger());
                default -> words.fail(Errors.SYNTAX);
            }
        }
        if (words.failure().isPresent()) {
            return words.failure().get();
        }
        return length && index
                ? Answer.error("If you want both the length and indexes, please just use IDX.")
                : answer(first.get(), second.get(), new Options(length, index, least, withLength));
    }

    private static Answer answer(StringValue first, StringValue second, Options options) {
        if ((first.length() + 1L) * (second.length() + 1L) > LARGEST) {
            return Answer.error(
                    "Insufficient memory, transient memory for LCS exceeds %d bytes"
                            .formatted(LARGEST * Integer.BYTES));
        }
        Charges.bytes((first.length() + 1L) * (second.length() + 1L) * Integer.BYTES);
        var common = new CommonSubsequence(first.value(), second.value());
        if (options.length()) {
            return Answer.number(common.length());
        }
        return options.index() ? common.matches(options) : new Answer.Bulk(common.bytes());
    }

    private int at(int i, int j) {
        return i * (second.length() + 1) + j;
    }

    private int length() {
        return lengths[lengths.length - 1];
    }

    private Bytes bytes() {
        var bytes = new byte[length()];
        var left = bytes.length;
        var i = first.length();
        var j = second.length();
        while (left > 0) {
            if (first.at(i - 1) == second.at(j - 1)) {
                bytes[--left] = first.at(--i);
                j--;
            } else if (lengths[at(i - 1, j)] > lengths[at(i, j - 1)]) {
                i--;
            } else {
                j--;
            }
        }
        return Bytes.owning(bytes);
    }

    /// The ranges that are contiguous in both strings, last range first.
    private Answer matches(Options options) {
        var matches = new ArrayList<Answer>();
        var i = first.length();
        var j = second.length();
        while (i > 0 && j > 0) {
            if (first.at(i - 1) == second.at(j - 1)) {
                var length = 1;
                while (length < i
                        && length < j
                        && first.at(i - 1 - length) == second.at(j - 1 - length)) {
                    length++;
                }
                i -= length;
                j -= length;
                if (length >= options.least()) {
                    matches.add(match(i, j, length, options.withLength()));
                }
            } else if (lengths[at(i - 1, j)] > lengths[at(i, j - 1)]) {
                i--;
            } else {
                j--;
            }
        }
        var answer = new LinkedHashMap<String, Answer>();
        answer.put("matches", new Answer.Many(matches));
        answer.put("len", Answer.number(length()));
        return Answer.pairs(answer);
    }

    private static Answer match(int i, int j, int length, boolean withLength) {
        var fields = new ArrayList<>(List.of(range(i, length), range(j, length)));
        if (withLength) {
            fields.add(Answer.number(length));
        }
        return new Answer.Many(fields);
    }

    private static Answer range(int from, int length) {
        return new Answer.Many(List.of(Answer.number(from), Answer.number(from + length - 1L)));
    }
}
