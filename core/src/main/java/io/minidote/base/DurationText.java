package io.minidote.base;

import java.time.Duration;
import java.util.regex.Pattern;

/// Reads durations of settings, flags and commands, such as `500 ms`, `30s` and `10min`.
public final class DurationText {

    private static final Pattern DURATION = Pattern.compile("([0-9]{1,12}) ?(ms|s|min|h|d)");

    private DurationText() {}

    /// Throws an [IllegalArgumentException] without a message where the text is no duration.
    public static Duration parse(String text) {
        var match = DURATION.matcher(text);
        if (!match.matches()) {
            throw new IllegalArgumentException();
        }
        var number = Long.parseLong(match.group(1));
        return switch (match.group(2)) {
            case "ms" -> Duration.ofMillis(number);
            case "s" -> Duration.ofSeconds(number);
            case "min" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            default -> Duration.ofDays(number);
        };
    }
}
