package io.minidote.search.aggregate;

import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Value;
import java.text.ParsePosition;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.time.temporal.WeekFields;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongBiFunction;

/// The formats of C's `strftime` and `strptime`, in UTC and English.
final class TimeFormat {

    private static final int LONGEST = 1_024;

    private TimeFormat() {}

    static String print(ZonedDateTime time, String format) {
        return formatter(format).format(time);
    }

    /// The seconds since 1970; null if the text does not fit the format.
    static Value parse(String text, String format) {
        try {
            var parsed = formatter(format).parseUnresolved(text, new ParsePosition(0));
            if (parsed == null) {
                return Value.nil();
            }
            ToLongBiFunction<ChronoField, Integer> field =
                    (name, usual) ->
                            parsed.isSupported(name)
                                    ? name.checkValidValue(parsed.getLong(name))
                                    : usual;
            var day =
                    LocalDate.of(
                                            (int) field.applyAsLong(ChronoField.YEAR, 1900),
                                            (int) field.applyAsLong(ChronoField.MONTH_OF_YEAR, 1),
                                            1)
                                    .toEpochDay()
                            + field.applyAsLong(
                                    parsed.isSupported(ChronoField.DAY_OF_MONTH)
                                            ? ChronoField.DAY_OF_MONTH
                                            : ChronoField.DAY_OF_YEAR,
                                    1)
                            - 1;
            var hour =
                    field.applyAsLong(ChronoField.HOUR_OF_DAY, 0)
                            + field.applyAsLong(ChronoField.CLOCK_HOUR_OF_AMPM, 0) % 12
                            + 12 * field.applyAsLong(ChronoField.AMPM_OF_DAY, 0);
            var seconds =
                    ((day * 24 + hour) * 60 + field.applyAsLong(ChronoField.MINUTE_OF_HOUR, 0)) * 60
                            + field.applyAsLong(ChronoField.SECOND_OF_MINUTE, 0);
            return Value.of(
                    (double)
                            (parsed.isSupported(ChronoField.INSTANT_SECONDS)
                                    ? parsed.getLong(ChronoField.INSTANT_SECONDS)
                                    : seconds));
        } catch (DateTimeException _) {
            return Value.nil();
        }
    }

    private static DateTimeFormatter formatter(String format) {
        if (format.length() > LONGEST) {
            throw SearchException.invalid("A time format has at most %s characters", LONGEST);
        }
        return append(new DateTimeFormatterBuilder().parseCaseInsensitive().parseLenient(), format)
                .toFormatter(Locale.US);
    }

    private static DateTimeFormatterBuilder append(DateTimeFormatterBuilder out, String format) {
        for (var at = 0; at < format.length(); at++) {
            if (format.charAt(at) != '%' || at + 1 == format.length()) {
                out.appendLiteral(format.charAt(at));
                continue;
            }
            switch (format.charAt(++at)) {
                case 'Y' -> out.appendPattern("uuuu");
                case 'y' -> out.appendValueReduced(ChronoField.YEAR, 2, 2, 1969);
                case 'G' -> out.appendValue(IsoFields.WEEK_BASED_YEAR);
                case 'V' -> out.appendValue(IsoFields.WEEK_OF_WEEK_BASED_YEAR, 2);
                case 'U' -> out.appendValue(WeekFields.of(DayOfWeek.SUNDAY, 7).weekOfYear(), 2);
                case 'W' -> out.appendValue(WeekFields.of(DayOfWeek.MONDAY, 7).weekOfYear(), 2);
                case 'm' -> out.appendPattern("MM");
                case 'b', 'h' -> out.appendPattern("MMM");
                case 'B' -> out.appendPattern("MMMM");
                case 'd' -> out.appendPattern("dd");
                // The builder throws if a number directly follows a padded one of its own.
                case 'e' -> out.append(DateTimeFormatter.ofPattern("ppd"));
                case 'j' -> out.appendPattern("DDD");
                case 'a' -> out.appendPattern("EEE");
                case 'A' -> out.appendPattern("EEEE");
                case 'u' -> out.appendValue(ChronoField.DAY_OF_WEEK);
                case 'w' -> out.appendText(ChronoField.DAY_OF_WEEK, Map.of(7L, "0"));
                case 'H' -> out.appendPattern("HH");
                case 'I' -> out.appendPattern("hh");
                case 'p' -> out.appendPattern("a");
                case 'M' -> out.appendPattern("mm");
                case 'S' -> out.appendPattern("ss");
                case 's' -> out.appendValue(ChronoField.INSTANT_SECONDS);
                case 'z' -> out.appendOffset("+HHMM", "+0000");
                case 'Z' -> out.appendLiteral("GMT");
                case 'F' -> append(out, "%Y-%m-%d");
                case 'D', 'x' -> append(out, "%m/%d/%y");
                case 'T', 'X' -> append(out, "%H:%M:%S");
                case 'R' -> append(out, "%H:%M");
                case 'r' -> append(out, "%I:%M:%S %p");
                case 'c' -> append(out, "%a %b %e %T %Y");
                case 'n' -> out.appendLiteral('\n');
                case 't' -> out.appendLiteral('\t');
                case '%' -> out.appendLiteral('%');
                default ->
                        throw SearchException.unsupported("The time format %" + format.charAt(at));
            }
        }
        return out;
    }
}
