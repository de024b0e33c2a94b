package io.minidote.base;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.regex.Pattern;

/// Reads durations of settings, flags and commands, such as `500 ms`, `30s` and `1.5min`.
public final class DurationText {

    private static final Pattern DURATION = Pattern.compile(SizeText.NUMBER + " ?(ms|s|min|h|d)");
    private static final BigDecimal MOST_MILLIS = BigDecimal.valueOf(Long.MAX_VALUE);

    private DurationText() {}

    /// Rounds up to milliseconds, because 0 often means "no limit".
    ///
    /// @throws IllegalArgumentException without a message, if the text is no duration
    public static Duration parse(String text) {
        var match = DURATION.matcher(text);
        if (!match.matches()) {
            throw new IllegalArgumentException();
        }
        var unit =
                switch (match.group(2)) {
                    case "ms" -> 1;
                    case "s" -> 1_000;
                    case "min" -> 60_000;
                    case "h" -> 3_600_000;
                    default -> 86_400_000;
                };
        var millis =
                new BigDecimal(match.group(1))
                        .multiply(BigDecimal.valueOf(unit))
                        .setScale(0, RoundingMode.CEILING);
        if (millis.compareTo(MOST_MILLIS) > 0) {
            throw new IllegalArgumentException();
        }
        return Duration.ofMillis(millis.longValue());
    }
}
