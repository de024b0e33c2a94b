package io.minidote.base;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// Reads sizes of settings and commands, such as `1.5 GiB`. As in Redis, `64mb` is 64 MiB, and
/// `64m` is 64,000,000.
public final class SizeText {

    /// A group of a regular expression for `2`, `1.5` and `.5`.
    public static final String NUMBER = "([0-9]{1,19}|[0-9]{0,19}\\.[0-9]{1,20})";

    private static final Pattern SIZE =
            Pattern.compile(NUMBER + " ?(?:B|([KMGT])(I?B)?)?", Pattern.CASE_INSENSITIVE);

    private SizeText() {}

    /// Rounds up to bytes. A fraction needs a larger unit: `1.5` alone is probably a mistake.
    ///
    /// @return empty if the text is no size, or exceeds a `long`
    public static OptionalLong parse(String text) {
        var match = SIZE.matcher(text);
        if (!match.matches()) {
            return OptionalLong.empty();
        }
        var power =
                match.group(2) == null
                        ? 0
                        : "KMGT".indexOf(match.group(2).toUpperCase(Locale.ROOT)) + 1;
        var unit = BigDecimal.valueOf(match.group(3) == null ? 1000 : 1024).pow(power);
        try {
            return OptionalLong.of(
                    new BigDecimal(match.group(1))
                            .multiply(unit)
                            .setScale(
                                    0, power == 0 ? RoundingMode.UNNECESSARY : RoundingMode.CEILING)
                            .longValueExact());
        } catch (ArithmeticException _) {
            return OptionalLong.empty();
        }
    }
}
