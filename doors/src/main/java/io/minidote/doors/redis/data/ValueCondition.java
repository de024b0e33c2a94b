package io.minidote.doors.redis.data;

import com.dynatrace.hash4j.hashing.Hashing;
import io.minidote.base.Bytes;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import java.util.HexFormat;
import java.util.List;

/// A condition on the value of a string, or on its digest.
///
/// @param option one of [#OPTIONS]
public record ValueCondition(String option, Bytes operand) {

    public static final List<String> OPTIONS = List.of("IFEQ", "IFNE", "IFDEQ", "IFDNE");

    static final String USAGE = "IFEQ value | IFNE value | IFDEQ digest | IFDNE digest";

    static final Answer NO_DIGEST = Answer.error("must be exactly 16 hexadecimal characters");

    static String digest(StringValue string) {
        return HexFormat.of()
                .toHexDigits(Hashing.xxh3_64().hashBytesToLong(string.value().toArray()));
    }

    private boolean isOfDigest() {
        return option.startsWith("IFD");
    }

    boolean isValid() {
        return !isOfDigest() || operand.length() == 2 * Long.BYTES;
    }

    /// A missing key differs from every value.
    boolean holds(StringValue string) {
        var isEqual =
                string.exists()
                        && (isOfDigest()
                                ? digest(string).equalsIgnoreCase(operand.text())
                                : string.length() == operand.length()
                                        && string.value().equals(operand));
        return isEqual == option.endsWith("EQ");
    }

    /// Whether a word from `from` on is one of the options.
    static boolean isAmong(List<Bytes> words, int from) {
        return words.stream().skip(from).map(Request::upper).anyMatch(OPTIONS::contains);
    }
}
