package io.minidote.doors.redis;

import io.minidote.doors.redis.protocol.Doubles;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Two servers, a client of each, and where their answers to the same requests differ.
record Comparison(Reference reference, RespClient redis, RespClient minidote) {

    record Difference(List<String> request, String redis, String minidote) {

        /// Whether both have answered the same, at moments that are so many seconds apart at most.
        boolean isNone(Reference reference, long seconds) {
            return isStaleError()
                    || reference == Reference.VALKEY
                            && same(
                                    meant(request),
                                    ERROR.matcher(redis).replaceAll("ERR"),
                                    ERROR.matcher(minidote).replaceAll("ERR"),
                                    seconds)
                    || same(meant(request), redis, minidote, seconds);
        }

        /// After a number that was out of range in any earlier request, SORT of Redis 7.0 fails
        /// also for valid numbers. That it fails for others is part of the conversation
        /// `sorting.txt`.
        private boolean isStaleError() {
            return meant(request).getFirst().startsWith("SORT")
                    && redis.equals(NOT_CONVERTED)
                    && !minidote.startsWith("-");
        }

        @Override
        public String toString() {
            return "%s%n    Redis:    %s%n    Minidote: %s"
                    .formatted(String.join(" ", request), redis, minidote);
        }
    }

    private static final String NOT_CONVERTED =
            "-ERR One or more scores can't be converted into double";

    /// The text of an error, which is compared with Redis only.
    private static final Pattern ERROR = Pattern.compile("(?s)(ERR|WRONGTYPE|script:) .*");

    private static final String LEAST = Long.toString(Long.MIN_VALUE);

    /// Answered in any order by Redis: what they answer is sorted.
    private static final Set<String> IN_ANY_ORDER =
            Set.of("SMEMBERS", "SINTER", "SUNION", "SDIFF", "HKEYS", "HVALS", "KEYS");

    /// The same, with several words for each.
    private static final Set<String> BY_CHANCE =
            Set.of("SPOP", "SRANDMEMBER", "HRANDFIELD", "ZRANDMEMBER");

    /// Pairs that Redis answers in any order.
    private static final String PAIRS = "HGETALL";

    /// What tells how time passes, or what time it was, with how many of its units a second has.
    static final Map<String, Long> TIMES =
            Map.of(
                    "TTL",
                    1L,
                    "PTTL",
                    1_000L,
                    "EXPIRETIME",
                    1L,
                    "PEXPIRETIME",
                    1_000L,
                    "HTTL",
                    1L,
                    "HPTTL",
                    1_000L,
                    "HEXPIRETIME",
                    1L,
                    "HPEXPIRETIME",
                    1_000L);

    /// Answers with several answers, in which some may be in any order: compared as one heap.
    private static final String SEVERAL = "EXEC";

    /// The score -0, in RESP2 or RESP3.
    private static final Pattern NEGATIVE_ZERO = Pattern.compile("\"-0\"|,-0(?![.\\d])");

    /// A score that is no whole number, or a large one.
    private static final Pattern SCORE =
            Pattern.compile(
                    "(?<=[\",])-?\\d+(\\.\\d+(e[-+]\\d+)?|e[-+]\\d+|\\d{15}0)(?=[\",\\]]|$)");

    /// What errors repeat that is no text: Redis shows it as it is, up to a zero byte.
    private static final Pattern NO_TEXT = Pattern.compile("'[^']*[^ -~'][^']*'");

    /// The type of what is a string in Redis.
    private static final String COUNTER = "+" + Sequence.COUNTERS;

    /// How long an entry has been pending.
    private static final Pattern PENDING_FOR = Pattern.compile("(?<=[\"\\]], ):\\d+(?=, :\\d+])");

    /// Answered a part at a time, in any order and in parts of any size: compared is what all parts
    /// together are, from the first cursor on.
    static final Set<String> IN_PARTS = Set.of("SCAN", "SSCAN", "HSCAN", "ZSCAN");

    /// A cursor and what it comes with.
    private static final Pattern PART = Pattern.compile("\\[\"\\d+\", \\[.*]]");

    private static final Pattern FIRST_CURSOR = Pattern.compile("[+-]?0*|\\x00.*");

    /// Asks for all parts, the arguments being the place of the cursor, how many words belong
    /// together, and the request for the first part.
    private static final String ALL_PARTS =
            """
            local request, cursor, words = {unpack(ARGV, 3)}, tonumber(ARGV[1]), tonumber(ARGV[2])
            local found = {}
            repeat
                local part = redis.call(unpack(request))
                for i = 1, #part[2], words do
                    found[#found + 1] = {unpack(part[2], i, i + words - 1)}
                end
                request[cursor] = part[1]
            until part[1] == '0'
            return found\
            """;

    /// What is at a key in the end.
    private static final List<String> LOOKS =
            List.of(
                    "TYPE",
                    "GET",
                    "SMEMBERS",
                    "HGETALL",
                    "HPTTL FIELDS 5 x y z 1 2",
                    "ZRANGE 0 -1 WITHSCORES",
                    "LRANGE 0 -1",
                    "XRANGE - +",
                    "XPENDING g",
                    "XPENDING g - + 10",
                    "PFCOUNT",
                    "PTTL");

    /// The differences in a sequence, from an empty server to the data at its end.
    List<Difference> of(Sequence sequence) throws IOException {
        return of(whole(sequence));
    }

    /// The differences in the data at the keys of a sequence that has ended.
    List<Difference> ofData(Sequence sequence) throws IOException {
        return of(looks(sequence));
    }

    private List<Difference> of(List<List<String>> requests) throws IOException {
        var begun = System.nanoTime();
        redis.say(requests);
        minidote.say(requests);
        var answers = new ArrayDeque<Difference>();
        for (var request : requests) {
            answers.add(new Difference(request, answer(redis, request), answer(minidote, request)));
        }
        // Neither has answered anything earlier or later than the other by more.
        var seconds = 1 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun);
        return answers.stream().filter(each -> !each.isNone(reference, seconds)).toList();
    }

    private String answer(RespClient client, List<String> request) throws IOException {
        try {
            return client.answer();
        } catch (IOException failed) {
            throw new IOException(
                    "no answer of %s to %s"
                            .formatted(client == redis ? reference : "Minidote", request),
                    failed);
        }
    }

    private static List<List<String>> whole(Sequence sequence) {
        var requests = new ArrayList<List<String>>();
        requests.add(List.of("FLUSHALL"));
        for (var request : sequence.requests()) {
            requests.add(request);
            var cursorAt = request.getFirst().equals("SCAN") ? 1 : 2;
            if (IN_PARTS.contains(request.getFirst())
                    && request.size() > cursorAt
                    && FIRST_CURSOR.matcher(request.get(cursorAt)).matches()) {
                requests.add(allParts(request, cursorAt));
            }
        }
        requests.addAll(Sequence.ENDING);
        requests.addAll(looks(sequence));
        return requests;
    }

    private static List<List<String>> looks(Sequence sequence) {
        var requests = new ArrayList<List<String>>();
        for (var key : sequence.keys()) {
            LOOKS.forEach(look -> requests.add(looking(look, key)));
        }
        return requests;
    }

    private static List<String> allParts(List<String> request, int cursorAt) {
        var words =
                Set.of("HSCAN", "ZSCAN").contains(request.getFirst())
                                && !request.contains("NOVALUES")
                                && !request.contains("NOSCORES")
                        ? "2"
                        : "1";
        var all =
                new ArrayList<>(
                        List.of("EVAL", ALL_PARTS, "0", Integer.toString(cursorAt + 1), words));
        all.addAll(request);
        return all;
    }

    private static List<String> looking(String look, String key) {
        var words = new ArrayList<>(List.of(look.split(" ")));
        words.add(1, key);
        return words;
    }

    /// What a request asks for, be it by a script.
    static List<String> meant(List<String> request) {
        return request.size() > 3 && request.get(1).equals(Sequence.CALL)
                ? request.subList(3, request.size())
                : request;
    }

    /// Whether equal answers to a command may look different.
    static boolean isInterpreted(String name) {
        return IN_ANY_ORDER.contains(name)
                || BY_CHANCE.contains(name)
                || name.equals(PAIRS)
                || name.equals("TYPE")
                || name.startsWith("GEO")
                || name.startsWith("SORT")
                || name.startsWith("Z")
                || TIMES.containsKey(name);
    }

    private static boolean same(
            List<String> request, String expected, String happened, long seconds) {
        if (expected.equals(happened)) {
            return true;
        }
        var second = TIMES.get(request.getFirst());
        if (second != null
                && expected.replaceAll(":\\d+", "").equals(happened.replaceAll(":\\d+", ""))) {
            var theirs = times(expected);
            var ours = times(happened);
            return IntStream.range(0, theirs.length)
                    .allMatch(i -> Math.abs(theirs[i] - ours[i]) <= seconds * second);
        }
        var one = normal(request, expected);
        var other = normal(request, happened);
        return one.equals(other) || rounded(one).equals(rounded(other));
    }

    private static long[] times(String answer) {
        return Pattern.compile(":(\\d+)")
                .matcher(answer)
                .results()
                .mapToLong(time -> Long.parseLong(time.group(1)))
                .toArray();
    }

    private static String normal(List<String> request, String answer) {
        var name = request.getFirst();
        if (answer.contains(LEAST) || answer.contains(Sequence.MANY_DIGITS)) {
            return normal(
                    request,
                    answer.replace(LEAST, "the last").replace(Sequence.MANY_DIGITS, "the last"));
        }
        if (answer.contains(COUNTER)) { // of TYPE, or of EXEC with a TYPE in it
            return normal(request, answer.replace(COUNTER, "+string"));
        }
        if (answer.startsWith("-")) {
            return texts(answer);
        }
        if (IN_PARTS.contains(name) && PART.matcher(answer).matches()) {
            return "a part";
        }
        if (request.size() > 1 && request.get(1).equals(ALL_PARTS)) {
            var parts = new TreeSet<String>();
            for (var part : List.of(answer.split("], \\[", -1))) {
                parts.add(scores(part.replaceAll("[\\[\\]]", "")));
            }
            return parts.toString();
        }
        if (name.equals("XPENDING") || request.contains("CLAIM")) {
            return PENDING_FOR.matcher(answer).replaceAll(":0");
        }
        if (name.equals("GET") && answer.startsWith("\"HYLL")) {
            return "-WRONGTYPE Operation against a key holding the wrong kind of value";
        }
        if (IN_ANY_ORDER.contains(name) && (answer.startsWith("[") || answer.startsWith("~["))) {
            var parts =
                    new ArrayList<>(List.of(answer.replaceAll("[~\\[\\]]", "").split(", ", -1)));
            Collections.sort(parts);
            return answer.charAt(0) + parts.toString();
        }
        if (name.equals(SEVERAL)
                || BY_CHANCE.contains(name)
                || name.startsWith("GEOSEARCH")
                || name.startsWith("GEORADIUS")
                || name.startsWith("SORT") && request.contains("BY")) {
            var parts =
                    new ArrayList<>(
                            List.of(
                                    texts(scores(answer))
                                            .replaceAll("[~%\\[\\]]", "")
                                            .split(", ")));
            Collections.sort(parts);
            return parts.toString();
        }
        if (name.equals(PAIRS) && (answer.startsWith("[") || answer.startsWith("%["))) {
            var parts = List.of(answer.replaceAll("[%\\[\\]]", "").split(", ", -1));
            var pairs = new TreeSet<String>();
            for (var i = 0; i + 1 < parts.size(); i += 2) {
                pairs.add(parts.get(i) + " " + parts.get(i + 1));
            }
            return answer.charAt(0) + pairs.toString();
        }
        return scores(answer);
    }

    static String texts(String answer) {
        return NO_TEXT.matcher(answer).replaceAll("''");
    }

    private static String scores(String answer) {
        return NEGATIVE_ZERO
                .matcher(shortest(answer))
                .replaceAll(zero -> zero.group().replace("-", ""));
    }

    /// Distances that are stored as scores: their last digit is the C library's.
    private static String rounded(String answer) {
        return SCORE.matcher(answer)
                .replaceAll(score ->
                        new BigDecimal(score.group()).round(new MathContext(14)).toString());
    }

    /// Redis does not always spell a score with the fewest digits.
    static String shortest(String answer) {
        return SCORE.matcher(answer)
                .replaceAll(score -> Doubles.text(Double.parseDouble(score.group())));
    }
}
