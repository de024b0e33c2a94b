package io.minidote.node;

import io.minidote.base.DurationText;
import io.minidote.base.SizeText;
import io.minidote.clock.ReplicaId;
import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.state.KeyPrefix;
import io.minidote.state.StrongRule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The valid values of a setting, and their notation.
///
/// @param right what a right value is, in words, as an error message says it
/// @param parse throws an [IllegalArgumentException] where the text is no such value
/// @param print what `parse` reads again
record SettingType<T>(String right, Function<String, T> parse, Function<T, String> print) {

    private static final Pattern SHARE = Pattern.compile(SizeText.NUMBER + " ?%");
    private static final List<String> SIZES = List.of("B", "KiB", "MiB", "GiB", "TiB");

    static final long KIB = 1 << 10;
    static final long MIB = 1 << 20;
    static final long GIB = 1 << 30;
    static final long MOST = 1L << 50;
    static final long MOST_INT = Integer.MAX_VALUE;

    static final SettingType<String> NAME =
            text("1 to 64 letters, digits, dots, dashes and underscores", ReplicaId::isName);

    /// In lower case, so that `Berlin` and `berlin` are one site. Empty for none.
    static final SettingType<String> SITE =
            new SettingType<>(
                    "up to 64 letters, digits, dots, dashes and underscores",
                    text -> {
                        require(text.isEmpty() || ReplicaId.isName(text));
                        return text.toLowerCase(Locale.ROOT);
                    },
                    site -> site);

    /// Any text; what it is, is shown nowhere.
    static final SettingType<String> SECRET = text("a password", _ -> true);

    static final SettingType<String> HOST = text("one address or host name", SettingType::isHost);

    static final SettingType<String> HOSTS =
            text(
                    "an address or a host name, or several with spaces or commas between them",
                    hosts ->
                            !hosts.isBlank()
                                    && Arrays.stream(hosts.strip().split("[ ,]+"))
                                            .allMatch(SettingType::isHost));

    static final SettingType<Path> PATH =
            new SettingType<>("a folder", SettingType::parsePath, Path::toString);

    static final SettingType<Optional<Path>> FILE =
            new SettingType<>(
                    "a file",
                    text -> text.isBlank() ? Optional.empty() : Optional.of(parsePath(text)),
                    file -> file.map(Path::toString).orElse(""));

    static final SettingType<Integer> PORT =
            number("a port, 0 (any that is free) to 65535", 0, 65_535);

    /// Nothing where there is to be no port.
    static final SettingType<Optional<Integer>> PORT_OR_OFF = PORT.orOff();

    static final SettingType<List<String>> HOST_NAMES =
            list(
                    "host names with commas between, such as db1.example,db.internal",
                    name -> name.matches("[A-Za-z0-9._-]{1,253}"));

    static final SettingType<List<String>> WORDS =
            list("names with commas between, such as cache,jobs", name -> name.matches("\\S+"));

    static final SettingType<List<String>> ORIGINS =
            list(
                    "origins of web pages with commas between, such as https://shop.example or"
                            + " http://localhost:3000",
                    origin -> origin.matches("https?://[A-Za-z0-9._\\[\\]:-]{1,253}"));

    static final SettingType<Boolean> SWITCH =
            new SettingType<>(
                    "true or false", SettingType::parseSwitch, value -> Boolean.toString(value));

    static final SettingType<Duration> DURATION_LIKE_5_S =
            new SettingType<>(
                    "a duration, such as 500 ms, 5 s, 2 min, 1 h or 7 d",
                    DurationText::parse,
                    SettingType::printDuration);

    static final SettingType<List<PeerAddress>> NODES =
            new SettingType<>(
                    "a list such as a@127.0.0.1:7801,b@127.0.0.1:7802",
                    SettingType::parseNodes,
                    SettingType::printList);

    static final SettingType<List<Place>> PLACES =
            new SettingType<>(
                    "a list such as 10.0.0.1:7800,10.0.0.2:7800",
                    Place::parseList,
                    SettingType::printList);

    static final SettingType<List<KeyPrefix>> KEY_PREFIXES =
            new SettingType<>(
                    "a list of databases and beginnings of keys, such as 0/sess:*,3/*",
                    KeyPrefix::parseList,
                    SettingType::printList);

    static final SettingType<List<String>> NAMES =
            list("names of nodes with commas between, such as n1,n2,n3", ReplicaId::isName);

    static final SettingType<List<StrongRule>> STRONG_RULES =
            new SettingType<>(
                    "a list of databases and patterns, such as 0/lock:*,2/jobs",
                    text -> WORDS.parse().apply(text).stream().map(PatternText::ofSetting).toList(),
                    SettingType::printList);

    static final SettingType<Optional<Place>> PLACE =
            new SettingType<>(
                    "an address such as 10.0.0.1:7800",
                    text -> text.isBlank() ? Optional.empty() : Optional.of(Place.parse(text)),
                    place -> place.map(Place::toString).orElse(""));

    /// A name that stands twice is refused here: among the peers of the node of that name it would
    /// not show.
    private static List<PeerAddress> parseNodes(String text) {
        var nodes = PeerAddress.parseList(text);
        var byName = new TreeMap<String, PeerAddress>();
        for (var node : nodes) {
            var other = byName.put(node.name(), node);
            if (other != null) {
                throw new IllegalArgumentException(
                        "%s and %s have one name; each node needs a name of its own"
                                .formatted(other, node));
            }
        }
        return nodes;
    }

    static SettingType<Integer> count(int least) {
        return number("a whole number from " + least + " on", least, Integer.MAX_VALUE);
    }

    static SettingType<Integer> count(int least, int most) {
        return number("a whole number from %d to %d".formatted(least, most), least, most);
    }

    /// Any of some letters, or none.
    static SettingType<String> letters(String all) {
        return text(
                "none or some of the letters " + all,
                text -> text.chars().allMatch(letter -> all.indexOf(letter) >= 0));
    }

    static SettingType<String> word(String... words) {
        return text("one of " + String.join(", ", words), List.of(words)::contains);
    }

    static SettingType<Duration> duration(Duration least) {
        var right =
                "a duration from %s on, such as 500 ms, 5 s, 2 min, 1 h or 7 d"
                        .formatted(printDuration(least));
        return new SettingType<>(right, DurationText::parse, SettingType::printDuration)
                .only(duration -> duration.compareTo(least) >= 0);
    }

    /// The same, or nothing for `off`.
    SettingType<Optional<T>> orOff() {
        return new SettingType<>(
                right + ", or off",
                text ->
                        text.equalsIgnoreCase("off")
                                ? Optional.empty()
                                : Optional.of(parse.apply(text)),
                value -> value.map(print).orElse("off"));
    }

    static SettingType<Long> bytes(long least, long most) {
        var right =
                "bytes, such as 64 MiB or a plain number, from %s to %s"
                        .formatted(printBytes(least), printBytes(most));
        return new SettingType<>(right, SettingType::parseBytes, SettingType::printBytes)
                .only(bytes -> bytes >= least && bytes <= most);
    }

    static SettingType<Amount> amount(long least) {
        return amount(least, "the JVM's heap");
    }

    /// @param whole the memory that a percentage refers to
    static SettingType<Amount> amount(long least, String whole) {
        return new SettingType<>(
                "bytes, such as 2 GiB, from %s on, or a percentage of %s, such as 50 %%"
                        .formatted(printBytes(least), whole),
                text -> {
                    var share = SHARE.matcher(text);
                    if (share.matches()) {
                        var percent = Double.parseDouble(share.group(1));
                        require(percent >= 0.1 && percent <= 100);
                        return percent == Math.rint(percent)
                                ? new Amount.Share((int) percent)
                                : new Amount.FractionalShare(percent);
                    }
                    var bytes = parseBytes(text);
                    require(bytes >= least && bytes <= MOST);
                    return new Amount.Fixed(bytes);
                },
                amount ->
                        switch (amount) {
                            case Amount.Fixed(var bytes) -> printBytes(bytes);
                            case Amount.Share(var percent) -> percent + " %";
                            case Amount.FractionalShare(var percent) -> percent + " %";
                        });
    }

    static <E extends Enum<E>> SettingType<E> oneOf(Class<E> values) {
        var names = Arrays.stream(values.getEnumConstants()).map(SettingType::word).toList();
        return new SettingType<>(
                "one of " + String.join(", ", names),
                text -> {
                    require(names.contains(text));
                    return values.getEnumConstants()[names.indexOf(text)];
                },
                SettingType::word);
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /// This type, with only the values that are `good`.
    private SettingType<T> only(Predicate<T> good) {
        return new SettingType<>(
                right,
                text -> {
                    var value = parse.apply(text);
                    require(good.test(value));
                    return value;
                },
                print);
    }

    private static SettingType<String> text(String right, Predicate<String> good) {
        return new SettingType<String>(right, text -> text, text -> text).only(good);
    }

    private static SettingType<Integer> number(String right, int least, int most) {
        return new SettingType<Integer>(right, Integer::valueOf, Object::toString)
                .only(number -> number >= least && number <= most);
    }

    private static SettingType<List<String>> list(String right, Predicate<String> good) {
        return new SettingType<>(
                right,
                text -> {
                    var each = Arrays.stream(text.split(",")).map(String::strip);
                    var list = text.isBlank() ? List.<String>of() : each.toList();
                    require(list.stream().allMatch(good));
                    return list;
                },
                list -> String.join(",", list));
    }

    private static String printList(List<?> values) {
        return values.stream().map(Object::toString).collect(Collectors.joining(","));
    }

    private static boolean isHost(String text) {
        return !text.isEmpty()
                && text.chars().noneMatch(letter -> letter == ',' || Character.isSpaceChar(letter));
    }

    private static Path parsePath(String text) {
        require(!text.isBlank());
        return PathText.parse(text);
    }

    private static boolean parseSwitch(String text) {
        require(text.equals("true") || text.equals("false"));
        return text.equals("true");
    }

    static long parseBytes(String text) {
        return SizeText.parse(text).orElseThrow(IllegalArgumentException::new);
    }

    static String printBytes(long bytes) {
        var unit = 0;
        var left = bytes;
        while (left != 0 && left % 1024 == 0 && unit < SIZES.size() - 1) {
            left /= 1024;
            unit++;
        }
        return unit == 0 ? Long.toString(bytes) : left + " " + SIZES.get(unit);
    }

    static String printDuration(Duration duration) {
        var millis = duration.toMillis();
        if (millis % 86_400_000 == 0 && millis > 0) {
            return millis / 86_400_000 + " d";
        }
        if (millis % 3_600_000 == 0 && millis > 0) {
            return millis / 3_600_000 + " h";
        }
        if (millis % 60_000 == 0 && millis > 0) {
            return millis / 60_000 + " min";
        }
        return millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException();
        }
    }
}
