package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Glob;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.doors.redis.types.SortedSetKeys;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The options of a scan, without its cursor.
///
/// @param match the pattern for names in the reply; empty for all names
/// @param count the approximate number of elements to read
/// @param type the Redis type of keys in the reply, in any letter case; empty for all types
/// @param values whether the reply contains values too
public record ScanOptions(Optional<Glob> match, int count, Optional<String> type, boolean values) {

    private static final int USUAL_COUNT = 10;

    private static final String NO_VALUES = "NOVALUES";

    private static final Pattern CURSOR = Pattern.compile("[+-]?0*[0-9]{1,20}");

    /// Maximum length of a cursor, with leading zeros.
    private static final int LONGEST_CURSOR = 64;

    /// Parses the options from a word on. Calls `answer` with them, or returns an error.
    ///
    /// @param kind of the collection; null for keys, where TYPE is allowed
    static Answer read(
            Request request,
            int from,
            @Nullable RedisType<?, ?, ?> kind,
            Function<ScanOptions, Answer> answer) {
        var match = Optional.<Glob>empty();
        var count = USUAL_COUNT;
        var type = Optional.<String>empty();
        var values = true;
        for (var i = from; i < request.size(); i++) {
            var option = request.keyword(i);
            if (option.equals(NO_VALUES) || option.equals("NOSCORES")) {
                var ofHash = option.equals(NO_VALUES);
                if (!(ofHash ? Hashes.KIND : SortedSetKeys.KIND).equals(kind)) {
                    var command = ofHash ? "HSCAN" : "ZSCAN";
                    return Answer.error(option + " option can only be used in " + command);
                }
                values = false;
                continue;
            }
            if (i + 1 == request.size() || option.equals("TYPE") && kind != null) {
                return Errors.SYNTAX;
            }
            var word = request.word(++i);
            switch (option) {
                case "MATCH" -> match = Optional.of(Glob.exact(word));
                case "TYPE" -> type = Optional.of(word.text());
                case "COUNT" -> {
                    var number = word.integer();
                    if (number.isEmpty()) {
                        return Errors.NOT_AN_INTEGER;
                    }
                    if (number.getAsLong() < 1) {
                        return Errors.SYNTAX;
                    }
                    count = (int) Math.min(number.getAsLong(), Integer.MAX_VALUE);
                }
                default -> {
                    return Errors.SYNTAX;
                }
            }
        }
        return answer.apply(new ScanOptions(match, count, type, values));
    }

    /// @param shown the reply of TYPE for a key
    boolean wants(String shown) {
        return type.isEmpty() || type.get().equalsIgnoreCase(shown);
    }

    /// The place in a cursor; empty if the cursor is invalid. Redis uses C's function for unsigned
    /// numbers: it accepts a sign and an empty text, and stops at the first zero byte.
    public static OptionalLong place(Bytes cursor) {
        var whole = cursor.length() > LONGEST_CURSOR ? "too long" : cursor.text();
        var text = whole.indexOf('\0') < 0 ? whole : whole.substring(0, whole.indexOf('\0'));
        if (text.isEmpty()) {
            return OptionalLong.of(0);
        }
        if (!CURSOR.matcher(text).matches()) {
            return OptionalLong.empty();
        }
        try {
            var number = Long.parseUnsignedLong(text.replaceFirst("[+-]", ""));
            var place = text.startsWith("-") ? -number : number;
            return OptionalLong.of(place < 0 ? Long.MAX_VALUE : place); // past the end
        } catch (NumberFormatException _) {
            return OptionalLong.empty();
        }
    }
}
