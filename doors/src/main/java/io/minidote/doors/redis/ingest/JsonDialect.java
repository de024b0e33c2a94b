package io.minidote.doors.redis.ingest;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.crdt.json.path.DocumentError;
import io.minidote.crdt.json.path.JsonPath;
import io.minidote.doors.redis.rdb.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The JSON module that has run the commands of a source. Minidote has the results of Redis. Those
/// of Valkey differ for many paths, and for some values.
public enum JsonDialect {
    REDIS,
    VALKEY,
    UNKNOWN;

    /// The remedy for a file of an unknown dialect.
    public static final String NAME_IT =
            "repeat the import with --flush and --json-dialect redis or valkey";

    /// No UTF-8 has these bytes, so no path of a client begins with one.
    static final byte VALKEY_MARK = (byte) 0xFF;

    static final byte UNKNOWN_MARK = (byte) 0xFE;

    /// Valkey misreads a new name with `/` or `~`, and has other escapes.
    private static final String NAME = "[\\w[^\\x00-\\x7f]][\\w:\\-[^\\x00-\\x7f]]*+";

    private static final String QUOTED = "[^'\"\\\\/~\\x00-\\x1f]++";

    /// Single names and indexes.
    private static final Pattern PLAIN_PATH =
            Pattern.compile(
                    "\\.|(?:\\$|%1$s)?(?:\\.%1$s|\\[(?:-?\\d{1,9}|'%2$s'|\"%2$s\")])*+"
                            .formatted(NAME, QUOTED));

    /// Before the first element it selects that one in Redis, and nothing in Valkey.
    private static final Pattern FAR_INDEX = Pattern.compile("\\[-(?!1])");

    /// Valkey reads it as 0, and Redis as -0.0.
    private static final Pattern NEGATIVE_ZERO =
            Pattern.compile("(?:^|[:,\\[])\\s*+-0\\s*+(?:$|[,\\]}])");

    /// @param info the reply to INFO, which lists the modules
    public static JsonDialect ofServer(String info) {
        return info.contains("module:name=ReJSON,")
                ? REDIS
                : info.contains("module:name=json,") ? VALKEY : UNKNOWN;
    }

    /// Whether it is a command on documents, of a source that may have other results.
    public boolean concerns(Item item) {
        return this != REDIS
                && item instanceof Item.Call
                && item.words().size() > 1
                && name(item).startsWith("JSON.");
    }

    /// Such a command never fails. Later ones, such as RENAME, may need its key.
    public static boolean assignsRoot(Item item) {
        return name(item).equals("JSON.SET")
                && item.words().size() > 2
                && List.of("$", ".").contains(item.words().get(2).text());
    }

    private static String name(Item item) {
        return item.words().getFirst().text().toUpperCase(Locale.ROOT);
    }

    /// Whether the [#translated] command has the source's result or fails, given that it has
    /// succeeded there.
    public boolean canReplay(Item item) {
        if (!concerns(item)) {
            return true;
        }
        var words = item.words().stream().map(Bytes::text).toList();
        var path = words.size() > 2 ? words.get(2) : ".";
        return switch (name(item)) {
            case "JSON.MERGE", "JSON.NUMPOWBY" -> this == UNKNOWN; // only Redis has them
            case "JSON.MSET" -> hasPlainPaths(words) && hasPlainValues(words);
            case "JSON.STRAPPEND" ->
                    (words.size() == 3 || isPlain(path)) && !words.getLast().contains("\\u0000");
            case "JSON.TOGGLE" -> isPlain(path) && !FAR_INDEX.matcher(path).find();
            case "JSON.ARRTRIM" ->
                    isPlain(path)
                            && (this == VALKEY || !isNegative(item, 3) && !isNegative(item, 4));
            case "JSON.SET", "JSON.ARRAPPEND", "JSON.ARRINSERT" ->
                    isPlain(path) && hasPlainValues(words);
            case "JSON.DEL",
                    "JSON.FORGET",
                    "JSON.ARRPOP",
                    "JSON.CLEAR",
                    "JSON.NUMINCRBY",
                    "JSON.NUMMULTBY" ->
                    isPlain(path);
            default -> false;
        };
    }

    /// Whether it also never fails. Valkey passes on an assignment to an index of a value that is
    /// no array, and an insert at a negative index of an empty array.
    public boolean isCertain(Item item) {
        if (!concerns(item)) {
            return true;
        }
        return canReplay(item)
                && switch (name(item)) {
                    case "JSON.CLEAR" -> false; // a sum that Valkey prints as 3 may become 0.0
                    case "JSON.NUMINCRBY", "JSON.NUMMULTBY" -> this == VALKEY;
                    case "JSON.ARRINSERT" -> !isNegative(item, 3);
                    case "JSON.SET", "JSON.MSET" ->
                            IntStream.iterate(2, i -> i < item.words().size(), i -> i + 3)
                                    .noneMatch(i -> item.words().get(i).text().matches(".*\\d]"));
                    default -> true;
                };
    }

    private static boolean isPlain(String path) {
        try {
            return PLAIN_PATH.matcher(path).matches() && JsonPath.parse(Bytes.of(path)).isSingle();
        } catch (DocumentError _) {
            return false; // such as an index with a leading zero
        }
    }

    private static boolean hasPlainValues(List<String> words) {
        return words.stream()
                .skip(3)
                .noneMatch(word -> word.contains("-0") && NEGATIVE_ZERO.matcher(word).find());
    }

    /// Valkey leaves out an assignment whose index an earlier one has made invalid.
    private static boolean hasPlainPaths(List<String> words) {
        return IntStream.iterate(2, i -> i < words.size(), i -> i + 3)
                .mapToObj(words::get)
                .allMatch(path -> isPlain(path) && !FAR_INDEX.matcher(path).find());
    }

    private static boolean isNegative(Item item, int word) {
        return word < item.words().size() && item.words().get(word).integer().orElse(0) < 0;
    }

    /// The command for the node. If its result depends on the value, its path gets a mark for
    /// [ValkeyScalars].
    public Item translated(Item item) {
        if (!concerns(item) || !canReplay(item)) {
            return item;
        }
        var words = new ArrayList<>(item.words());
        switch (name(item)) {
            case "JSON.ARRTRIM" -> {
                if (isNegative(item, 4)) { // Valkey keeps nothing
                    words.set(3, Bytes.of(1));
                    words.set(4, Bytes.of(0));
                } else if (isNegative(item, 3)) {
                    words.set(3, Bytes.of(0));
                }
            }
            case "JSON.CLEAR", "JSON.NUMINCRBY", "JSON.NUMMULTBY" -> {
                var marked = new ByteWriter();
                marked.writeByte(this == VALKEY ? VALKEY_MARK : UNKNOWN_MARK);
                marked.writeRaw(words.size() > 2 ? words.remove(2) : Bytes.of("."));
                words.add(2, marked.toBytes());
            }
            default -> {}
        }
        return new Item.Call(item.database(), words);
    }
}
