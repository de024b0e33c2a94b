package io.minidote.doors.redis;

import io.minidote.doors.redis.command.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/// The arguments of a command as its row of the table shows them, from which requests are made:
/// capital letters stand for themselves, `A|B` is one of both, `[…]` can be left out, `[… | …]` is
/// one of several ways to go on, and `…` repeats what it follows, or the brackets that it ends.
///
/// No two times are less than ten seconds apart, so that it does not matter when exactly it is now.
final class Usage {

    private static final String MORE = "…";
    private static final String OR = "|";

    /// How many keys come next.
    private static final String NUMBER_OF_KEYS = "numkeys";

    /// The same for fields and ids, too.
    private static final Set<String> COUNTERS = Set.of(NUMBER_OF_KEYS, "numfields", "numids");

    /// Bounds of scores, of members, or of ranks: what other words say.
    private static final Set<String> BOUNDS = Set.of("from", "to");

    /// Bytes that are no text, the first of them 0.
    static final String ZERO_BYTE = "\u0000\u00ff";

    /// What stands for one of the keys.
    private static final List<String> KEYS = List.of();

    private static final List<String> MEMBERS =
            List.of("x", "y", "z", "1", "2", "-7", "", "xy", "b", "longer than the others");
    private static final List<String> VALUES =
            List.of(
                    "",
                    "0",
                    "1",
                    "-1",
                    "10",
                    "007",
                    "x",
                    "abc",
                    "xabcy",
                    "hello world",
                    "3.5",
                    "1e2",
                    "9223372036854775807",
                    ZERO_BYTE,
                    "\u00ff\u00ff\u00f0");
    private static final List<String> NUMBERS =
            List.of("0", "1", "2", "5", "-1", "-3", "10", "9223372036854775807", "x", "1.5", "");
    private static final List<String> FLOATS =
            List.of("0", "1", "2.5", "-1.25", "1e3", "-3", "inf", "-inf", "nan", "x", "");
    private static final List<String> INDEXES =
            List.of("0", "1", "2", "3", "5", "9", "-1", "-2", "-3", "-5", "-100", "100", "x", "");
    private static final List<String> OFFSETS =
            List.of("0", "1", "2", "5", "7", "8", "17", "-1", "9223372036854775807", "x");
    private static final List<String> COUNTS = List.of("0", "1", "2", "3", "10", "-1", "-2", "x");
    private static final List<String> SCORES =
            List.of("0", "1", "1", "2", "2", "3", "2.5", "-1.25", "1e3", "-3", "inf", "-inf", "x");
    private static final List<String> WEIGHTS =
            List.of("0", "1", "2", "-3", "0.25", "inf", "-inf", "x");
    private static final List<String> SCORE_BOUNDS =
            List.of(
                    "-inf", "-inf", "+inf", "+inf", "(inf", "0", "1", "(1", "2", "(2", "2.5", "-3",
                    "(", "", "x", "(x");
    private static final List<String> MEMBER_BOUNDS =
            List.of("-", "-", "+", "+", "[", "(", "[1", "(2", "[x", "(x", "[xy", "(y", "x", "");
    private static final List<String> TIMEOUTS =
            List.of("0.001", "0.01", "1e-3", "0.001", "0.002", "-1", "inf", "nan", "x", "");
    private static final List<String> DATABASES =
            List.of("0", "1", "1", "15", "16", "-1", "9223372036854775807", "3000000000", "x", "");
    private static final List<String> PATTERNS =
            List.of(
                    "*", "a", "A", "?", "[a-c]", "[^a]", "[cb]", "\\a", "*a*", "**", "[a", "",
                    "?*d");
    private static final List<String> NO_NUMBERS = List.of("0", "-1", "x", "1.5", "");
    private static final List<String> NO_TIMES =
            List.of("0", "-1", "x", "1.5", "", "-9223372036854775808", "9223372036854775807");
    private static final List<String> NO_DATES =
            List.of("0", "-1", "1", "x", "", "-9223372036854775808", "9223372036854775");
    private static final List<String> BITS = List.of("0", "1", "0", "1", "0", "1", "2", "x");

    private static final List<String> FIELDS =
            List.of(
                    "u8", "i8", "u1", "i1", "i5", "u7", "u13", "u63", "i64", "u8", "i8", "u64",
                    "x");
    private static final List<String> PLACES =
            List.of("0", "0", "3", "8", "17", "#0", "#1", "#3", "#-1", "#", "-1", "x");

    private static final List<String> SORTED_BY =
            List.of("*", "*", "nosort", "*->x", "*->y", "b*", "#", "*->", "");
    private static final List<String> DISTANCES =
            List.of("0", "100", "500", "1000", "2500.5", "20000", "-1", "x");
    private static final List<String> UNITS = List.of("m", "KM", "km", "km", "ft", "MI", "parsec");

    private static final List<String> CURSORS =
            List.of("0", "0", "0", "0", "0", "", "-0", "-", "x", "18446744073709551616");
    private static final List<String> TYPES =
            List.of("string", "STRING", "hash", "set", "list", "zset", "none");

    private static final List<String> IDS =
            List.of(
                    "0",
                    "1",
                    "1-1",
                    "1-2",
                    "2",
                    "2-1",
                    "3-1",
                    "3-*",
                    "4-4",
                    "5",
                    "6",
                    "0-0",
                    "-",
                    "+",
                    "$",
                    ">",
                    "(1-1",
                    "x",
                    "",
                    "18446744073709551615-1");
    private static final List<String> NEW_IDS =
            List.of("1-1", "1-2", "1-*", "2-1", "3", "3-*", "4-4", "5", "6", "7-7", "0-0", "x");
    private static final List<String> GROUPS = List.of("g", "g", "g", "h");
    private static final List<String> IDLE_TIMES = List.of("0", "0", "0", "100000", "-1", "x");
    private static final List<String> WAITS = List.of("1", "1", "2", "-1", "x", "1.5", "");

    private static final Map<String, List<String>> WORDS =
            Map.ofEntries(
                    Map.entry("id", IDS),
                    Map.entry(
                            "digest",
                            List.of(
                                    "d0698444ed39c832",
                                    "0123456789ABCDEF",
                                    "x")), // the first is that of 10
                    Map.entry("producer", MEMBERS),
                    Map.entry("token", MEMBERS),
                    Map.entry("duration", NUMBERS),
                    Map.entry("new-id", NEW_IDS),
                    Map.entry("start-id", IDS),
                    Map.entry("end-id", IDS),
                    Map.entry("last-id", IDS),
                    Map.entry("max-deleted-id", IDS),
                    Map.entry("threshold", COUNTS),
                    Map.entry("entries-added", COUNTS),
                    Map.entry("entries-read", COUNTS),
                    Map.entry("group", GROUPS),
                    Map.entry("consumer", GROUPS),
                    Map.entry("min-idle-time", IDLE_TIMES),
                    Map.entry("idle-time", IDLE_TIMES),
                    Map.entry("key", KEYS),
                    Map.entry("key1", KEYS),
                    Map.entry("key2", KEYS),
                    Map.entry("source", KEYS),
                    Map.entry("destination", KEYS),
                    Map.entry("newkey", KEYS),
                    Map.entry("database", DATABASES),
                    Map.entry("pattern", PATTERNS),
                    Map.entry("value", VALUES),
                    Map.entry("message", VALUES),
                    Map.entry("member", MEMBERS),
                    Map.entry("field", MEMBERS),
                    Map.entry("element", MEMBERS),
                    Map.entry("pivot", MEMBERS),
                    Map.entry("n", NUMBERS),
                    Map.entry("number", FLOATS),
                    Map.entry("start", INDEXES),
                    Map.entry("end", INDEXES),
                    Map.entry("index", INDEXES),
                    Map.entry("rank", COUNTS),
                    Map.entry("matches", COUNTS),
                    Map.entry("length", COUNTS),
                    Map.entry("timeout", TIMEOUTS),
                    Map.entry("offset", OFFSETS),
                    Map.entry("score", SCORES),
                    Map.entry("weight", WEIGHTS),
                    Map.entry("min", SCORE_BOUNDS),
                    Map.entry("max", SCORE_BOUNDS),
                    Map.entry("bit", BITS),
                    Map.entry("bits", FIELDS),
                    Map.entry("place", PLACES),
                    Map.entry("cursor", CURSORS),
                    Map.entry("type", TYPES),
                    Map.entry("payload", VALUES),
                    Map.entry("frequency", COUNTS),
                    Map.entry("member1", MEMBERS),
                    Map.entry("member2", MEMBERS),
                    Map.entry("radius", DISTANCES),
                    Map.entry("width", DISTANCES),
                    Map.entry("height", DISTANCES),
                    Map.entry("unit", UNITS),
                    Map.entry("index1", DATABASES),
                    Map.entry("index2", DATABASES),
                    Map.entry("count", COUNTS));

    /// The year 2100.
    private static final long LATER = 4_102_444_800L;

    /// Commands that leave it to chance what they choose, unless they are asked for everything.
    private static final Set<String> BY_CHANCE =
            Set.of("SPOP", "SRANDMEMBER", "HRANDFIELD", "ZRANDMEMBER");

    /// More than there are of anything.
    private static final List<String> ALL = List.of("1000", "1000", "1000", "0", "x", "1.5");

    private final Random random;
    private final List<String> keys;

    /// How many times have been said.
    private int times;

    Usage(Random random, List<String> keys) {
        this.random = random;
        this.keys = keys;
    }

    /// A request for a command that its usage allows, and now and then one that it does not.
    List<String> request(Command command) {
        var words = new ArrayList<String>();
        words.addAll(List.of(command.name().toUpperCase(Locale.ROOT).split("\\|")));
        addAll(items(command.usage()), words);
        fillIn(words);
        var blocks = words.indexOf("BLOCK");
        if (blocks >= 0) {
            words.set(blocks + 1, one(WAITS));
        }
        fillInBounds(words);
        if (command.group().equals("stream") && random.nextBoolean()) {
            fillInIds(words);
        }
        if (command.name().startsWith("sort")) {
            fillInPatterns(words);
        }
        if (command.name().startsWith("geo")) {
            fillInAreas(words);
        }
        if (random.nextInt(20) == 0) {
            spoil(words, command.usage().contains("seconds") ? NO_NUMBERS : NUMBERS);
        }
        if (BY_CHANCE.contains(words.getFirst()) && words.size() > 1) {
            words.subList(2, words.size()).clear();
            words.add(one(ALL));
            if (!words.getFirst().startsWith("S") && random.nextBoolean()) {
                words.add(words.getFirst().startsWith("H") ? "WITHVALUES" : "WITHSCORES");
            }
        }
        return words;
    }

    /// @param numbers none of which is a time that may pass meanwhile, where times are meant
    private void spoil(List<String> words, List<String> numbers) {
        var at = random.nextInt(words.size());
        switch (random.nextInt(3)) {
            case 0 -> words.add(at == 0 ? 1 : at, one(VALUES));
            case 1 -> words.set(at == 0 ? words.size() - 1 : at, one(numbers));
            default -> words.remove(at == 0 ? words.size() - 1 : at);
        }
        if (words.isEmpty() || words.getFirst().equals(one(NUMBERS))) {
            words.addFirst("GET");
        }
    }

    /// What is separated by blanks outside of brackets.
    private static List<String> items(String usage) {
        var items = new ArrayList<String>();
        var depth = 0;
        var item = new StringBuilder();
        for (var letter : (usage + " ").toCharArray()) {
            if (letter == ' ' && depth == 0) {
                if (!item.isEmpty()) {
                    items.add(item.toString());
                }
                item.setLength(0);
            } else {
                depth += letter == '[' ? 1 : letter == ']' ? -1 : 0;
                item.append(letter);
            }
        }
        return items;
    }

    private void addAll(List<String> items, List<String> words) {
        for (var i = 0; i < items.size(); i++) {
            var item = items.get(i);
            var repeated = i + 1 < items.size() && items.get(i + 1).equals(MORE);
            if (item.startsWith("[")) {
                addOptional(items(item.substring(1, item.length() - 1)), words);
            } else if (!item.equals(MORE)) {
                for (var times = repeated ? 1 + random.nextInt(3) : 1; times > 0; times--) {
                    words.add(word(item));
                }
            }
        }
    }

    private void addOptional(List<String> items, List<String> words) {
        if (items.getLast().equals(MORE)) {
            for (var times = random.nextInt(3); times > 0; times--) {
                addAll(items.subList(0, items.size() - 1), words);
            }
        } else if (random.nextBoolean()) {
            addAll(one(alternatives(items)), words);
        }
    }

    private static List<List<String>> alternatives(List<String> items) {
        var alternatives = new ArrayList<List<String>>();
        alternatives.add(new ArrayList<>());
        for (var item : items) {
            if (item.equals(OR)) {
                alternatives.add(new ArrayList<>());
            } else {
                alternatives.getLast().add(item);
            }
        }
        return alternatives;
    }

    private String word(String item) {
        var choice = one(List.of(item.split("\\|")));
        if (choice.equals(choice.toUpperCase(Locale.ROOT))
                || COUNTERS.contains(choice)
                || BOUNDS.contains(choice)) {
            return choice;
        }
        return switch (choice) {
            case "seconds" -> time(NO_TIMES, 0, 1);
            case "milliseconds" -> time(NO_TIMES, 0, 1_000);
            case "unix-seconds" -> time(NO_DATES, LATER, 1);
            case "unix-milliseconds" -> time(NO_DATES, LATER, 1_000);
            case "longitude" -> degrees(200);
            case "latitude" -> degrees(90);
            default -> {
                var words = WORDS.get(choice);
                if (words == null) {
                    throw new IllegalArgumentException(
                            "a usage says '%s', and no words are known for that".formatted(choice));
                }
                yield one(words == KEYS ? keys : words);
            }
        };
    }

    private String time(List<String> others, long from, long unit) {
        return random.nextInt(4) == 0
                ? one(others)
                : Long.toString(
                        (from + 10_000L * (1 + random.nextInt(100)) + 10L * times++) * unit);
    }

    /// Nearly always the number of keys that come, when it is asked for.
    private void fillIn(List<String> words) {
        var isOfPairs = words.getFirst().endsWith("SETEX");
        for (var i = 0; i < words.size(); i++) {
            if (COUNTERS.contains(words.get(i))
                    && (isOfPairs || !words.get(i).equals(NUMBER_OF_KEYS))) {
                var count =
                        words.stream()
                                .skip(i + 1)
                                .takeWhile(word -> !word.matches("[A-Z]+"))
                                .count();
                words.set(
                        i,
                        random.nextInt(10) == 0
                                ? one(COUNTS)
                                : Long.toString(isOfPairs ? count / 2 : count));
            }
        }
        var at = words.indexOf(NUMBER_OF_KEYS);
        if (at >= 0) {
            var keys = 0;
            while (at + 1 + keys < words.size() && this.keys.contains(words.get(at + 1 + keys))) {
                keys++;
            }
            words.set(at, random.nextInt(10) == 0 ? one(COUNTS) : Integer.toString(keys));
        }
    }

    /// Nearly always bounds of what the command or its options are about.
    private void fillInBounds(List<String> words) {
        var of =
                random.nextInt(20) == 0
                        ? VALUES
                        : ofMembers(words)
                                ? MEMBER_BOUNDS
                                : words.contains("BYSCORE") ? SCORE_BOUNDS : INDEXES;
        words.replaceAll(word -> BOUNDS.contains(word) ? one(of) : word);
    }

    /// Ids that a stream is likely to have, and a reader that asks for new entries.
    private void fillInIds(List<String> words) {
        if (words.contains("IDS")) {
            words.subList(words.indexOf("IDS") + 2, words.size())
                    .replaceAll(word -> IDS.contains(word) ? one(IDS.subList(1, 6)) : word);
        }
        if (words.getFirst().equals("XREADGROUP")) {
            words.subList(words.indexOf("STREAMS") + 2, words.size()).clear();
            words.add(">");
        }
    }

    /// No two are alike, so that no two members are as far away.
    private String degrees(int most) {
        return random.nextInt(30) == 0
                ? one(FLOATS)
                : String.format(Locale.ROOT, "%.4f", (random.nextDouble() * 2 - 1) * most);
    }

    private void fillInPatterns(List<String> words) {
        for (var i = 1; i < words.size(); i++) {
            if (words.get(i - 1).equals("BY") || words.get(i - 1).equals("GET")) {
                words.set(i, one(SORTED_BY));
            }
        }
        // Redis leaves what it has compared as equal, and what it does not sort, in any order.
        if (words.contains("BY")) {
            words.remove("ALPHA");
            var limit = words.indexOf("LIMIT");
            if (limit > 0) {
                words.subList(limit, limit + 3).clear();
            }
        }
    }

    /// One of several ways to say where and how far; any members, where not all are wanted, are
    /// others in Redis.
    private void fillInAreas(List<String> words) {
        words.remove("ANY");
        if (words.contains("BYPOLYGON") && random.nextInt(10) > 0) {
            var end = words.indexOf("BYPOLYGON") + 2;
            while (end < words.size() && !words.get(end).matches("[A-Z]+")) {
                end++;
            }
            var area = words.subList(words.indexOf("FROMMEMBER"), end);
            var corners = 3 + random.nextInt(4);
            area.clear();
            area.addAll(List.of("BYPOLYGON", Integer.toString(corners)));
            random.doubles(2L * corners, -20, 30)
                    .forEach(degrees -> area.add(Double.toString(degrees)));
        }
        var from = words.indexOf("FROMLONLAT");
        if (from > 0 && random.nextInt(10) > 0) {
            var place = List.copyOf(words.subList(from, from + 3));
            words.subList(from, from + 3).clear();
            var member = words.indexOf("FROMMEMBER");
            words.subList(member, member + 2).clear();
            words.addAll(member, place);
        }
        var by = words.indexOf("BYBOX");
        if (by > 0 && random.nextInt(10) > 0) {
            var box = List.copyOf(words.subList(by, by + 4));
            words.subList(by, by + 4).clear();
            var radius = words.indexOf("BYRADIUS");
            words.subList(radius, radius + 3).clear();
            words.addAll(radius, box);
        }
    }

    /// Whether a request asks for members between others.
    static boolean ofMembers(List<String> words) {
        return words.getFirst().contains("LEX") || words.contains("BYLEX");
    }

    private <T> T one(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }
}
