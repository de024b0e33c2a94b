package io.minidote.client;

import io.minidote.base.DurationText;
import io.minidote.node.Misspelling;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses durations in options, such as `500ms`, `30s` and `10min`.
public final class DurationConverter implements ITypeConverter<Duration> {

    /// Commands calculate in milliseconds, which fit into a `long` up to this duration.
    private static final Duration LONGEST = Duration.ofDays(100_000_000_000L);

    @Override
    public Duration convert(String text) {
        try {
            var duration = DurationText.parse(text);
            if (duration.compareTo(LONGEST) <= 0) {
                return duration;
            }
        } catch (IllegalArgumentException _) {
            // The error below names the expected form.
        }
        throw new TypeConversionException(
                "'%s' is no duration; expected such as 30s, 10min or 1h%s"
                        .formatted(
                                text,
                                Misspelling.advice(text, DurationText::parse)
                                        .map(": "::concat)
                                        .orElse("")));
    }
}
