package io.minidote.link;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Pattern;

/// The speed of a line.
///
/// @param bytesPerSecond 0 for no limit
public record Bandwidth(long bytesPerSecond) {

    public static final Bandwidth UNLIMITED = new Bandwidth(0);

    /// The valid notations, in words.
    public static final String NOTATION =
            "a rate from 100 kbit/s on, such as 20 Mbit/s, 500kbit or 2 MiB/s, or off";

    /// Below this, reports alone would take most of a line.
    private static final long LEAST = 12_500;

    /// `Mb/s` and `MBps` are left out: they are often meant for each other.
    private static final Pattern RATE =
            Pattern.compile(
                    "([0-9]{1,12}|[0-9]{0,12}\\.[0-9]{1,20}) ?([kKmMgG]?)"
                            + "(?:((?i:bits?(?:/s)?)|bps)|(i?)B/s)");

    public Bandwidth {
        if (bytesPerSecond != 0 && bytesPerSecond < LEAST) {
            throw new IllegalArgumentException("expected " + NOTATION);
        }
    }

    /// @throws IllegalArgumentException if the text is not in the [#NOTATION]
    public static Bandwidth parse(String text) {
        if (text.strip().equalsIgnoreCase("off") || text.strip().equals("0")) {
            return UNLIMITED;
        }
        var match = RATE.matcher(text.strip());
        if (!match.matches()) {
            throw new IllegalArgumentException("expected " + NOTATION);
        }
        var prefix = match.group(2).toLowerCase(Locale.ROOT);
        var power = prefix.isEmpty() ? 0 : "kmg".indexOf(prefix) + 1;
        var unit = BigDecimal.valueOf("i".equals(match.group(4)) ? 1024 : 1000).pow(power);
        var amount = new BigDecimal(match.group(1)).multiply(unit).doubleValue();
        return new Bandwidth((long) Math.ceil(match.group(3) == null ? amount : amount / 8));
    }

    public boolean isLimited() {
        return bytesPerSecond > 0;
    }

    /// In a notation that [#parse] reads.
    @Override
    public String toString() {
        if (!isLimited()) {
            return "off";
        }
        if (bytesPerSecond % 125_000 == 0) {
            return bytesPerSecond / 125_000 + " Mbit/s";
        }
        return BigDecimal.valueOf(bytesPerSecond).divide(BigDecimal.valueOf(125)).toPlainString()
                + " kbit/s";
    }
}
