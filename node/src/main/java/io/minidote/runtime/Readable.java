package io.minidote.runtime;

import java.time.Duration;
import java.util.Locale;

/// Values as reports show them to people. A quantity has a unit and few digits.
public final class Readable {

    private static final String[] SIZES = {"B", "KiB", "MiB", "GiB", "TiB"};

    private Readable() {}

    /// `512 B`, `1.5 KiB`, `120 MiB`.
    public static String bytes(long bytes) {
        var unit = 0;
        var left = (double) bytes;
        while (left >= 999.5 && unit < SIZES.length - 1) {
            left /= 1024;
            unit++;
        }
        return (unit == 0 || left >= 99.95 ? say("%.0f", left) : say("%.1f", left))
                + " "
                + SIZES[unit];
    }

    /// `0.3 s`, `12 s`, `3 min`, `5 h`, `12 days`; rounded down, but for what is less than ten
    /// seconds.
    public static String time(Duration time) {
        var seconds = time.toSeconds();
        if (seconds < 10) {
            return say("%.1f s", time.toMillis() / 1000.0);
        }
        if (seconds < 100) {
            return seconds + " s";
        }
        if (time.toMinutes() < 100) {
            return time.toMinutes() + " min";
        }
        return time.toHours() < 48 ? time.toHours() + " h" : time.toDays() + " days";
    }

    /// `1,234,567`.
    public static String count(long number) {
        return say("%,d", number);
    }

    /// The name of a constant in lower case, such as `leaving`.
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static String say(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
