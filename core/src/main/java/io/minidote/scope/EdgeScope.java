package io.minidote.scope;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The keys, channels, users, indexes and functions of an edge. A replica keeps the scope with
/// which it was admitted.
///
/// The lists are sorted, and no pattern covers another one. So the order of an operator's options
/// makes no difference.
///
/// @param readable the keys that the edge has; they include the writable ones
/// @param writable the keys that it may change
/// @param channels the channels on which it publishes and receives
/// @param users the users that can log in at it
/// @param functions whether it has the libraries of functions
/// @param signingKeys whether it has the keys with which the Spring starter signs values
public record EdgeScope(
        List<KeySelector> readable,
        List<KeySelector> writable,
        List<NamePattern> channels,
        List<NamePattern> users,
        List<NamePattern> indexes,
        boolean functions,
        boolean signingKeys) {

    /// The scope of a hub, and of an edge that has joined before there were scopes.
    public static final EdgeScope ALL =
            new EdgeScope(
                    List.of(),
                    List.of(KeySelector.ANY),
                    List.of(NamePattern.ANY),
                    List.of(NamePattern.ANY),
                    List.of(NamePattern.ANY),
                    true,
                    true);

    public static final EdgeScope NONE =
            new EdgeScope(List.of(), List.of(), List.of(), List.of(), List.of(), false, false);

    /// The maximum number of patterns that [#parse] takes. Each write is compared with them.
    public static final int MOST_PATTERNS = 256;

    /// The maximum length of a pattern that [#parse] takes.
    public static final int MOST_CHARACTERS = 512;

    private static final Bytes DEFAULT_USER = Bytes.of("default");

    public EdgeScope {
        readable =
                widest(
                        Stream.concat(readable.stream(), writable.stream()).toList(),
                        KeySelector::covers);
        writable = widest(writable, KeySelector::covers);
        channels = widest(channels, NamePattern::covers);
        users = widest(users, NamePattern::covers);
        indexes = widest(indexes, NamePattern::covers);
    }

    private static <P extends Comparable<P>> List<P> widest(List<P> all, BiPredicate<P, P> covers) {
        var widest = new ArrayList<P>();
        for (var pattern : all) {
            if (!isCovered(pattern, widest, covers)) {
                widest.removeIf(narrow -> covers.test(pattern, narrow));
                widest.add(pattern);
            }
        }
        widest.sort(null);
        return List.copyOf(widest);
    }

    private static <P> boolean isCovered(P pattern, List<P> others, BiPredicate<P, P> covers) {
        for (var other : others) {
            if (covers.test(other, pattern)) {
                return true;
            }
        }
        return false;
    }

    public boolean isAll() {
        return equals(ALL);
    }

    /// False in the buckets of the database itself.
    public boolean reads(Bytes bucket, Bytes key) {
        return matches(readable, bucket, key);
    }

    public boolean readsAllOf(Bytes bucket) {
        var whole = new KeySelector(new NamePattern(bucket, false), NamePattern.ANY);
        return reads(bucket, Bytes.EMPTY) && readable.stream().anyMatch(it -> it.covers(whole));
    }

    /// False in the buckets of the database itself.
    public boolean writes(Bytes bucket, Bytes key) {
        return matches(writable, bucket, key);
    }

    private static boolean matches(List<KeySelector> patterns, Bytes bucket, Bytes key) {
        for (var pattern : patterns) {
            if (pattern.matches(bucket, key)) {
                return true;
            }
        }
        return false;
    }

    public boolean hasChannel(Bytes channel) {
        return matches(channels, channel);
    }

    /// An edge has a password of its own in place of the user `default`.
    public boolean hasUser(Bytes name) {
        return !name.equals(DEFAULT_USER) && matches(users, name);
    }

    public boolean hasIndex(Bytes name) {
        return matches(indexes, name);
    }

    private static boolean matches(List<NamePattern> patterns, Bytes name) {
        return patterns.stream().anyMatch(pattern -> pattern.matches(name));
    }

    // --- refusals

    /// The answer to a client of the edge.
    ///
    /// @param deed of its request, such as "calls a function"
    public String refusal(String deed) {
        return "the request %s, outside the scope of this edge (%s): send it to a hub, or change the scope by minidote grant"
                .formatted(deed, this);
    }

    /// Empty if the key is readable.
    public Optional<String> refusalToRead(Bytes bucket, Bytes key) {
        return reads(bucket, key)
                ? Optional.empty()
                : Optional.of(refusal("uses " + describe(bucket, key)));
    }

    /// Empty if the edge has the channel.
    public Optional<String> refusalOfChannel(Bytes channel) {
        return hasChannel(channel)
                ? Optional.empty()
                : Optional.of(refusal("uses " + describeChannel(channel)));
    }

    public static String describe(Bytes bucket, Bytes key) {
        return "'%s' in '%s'".formatted(Excerpt.of(key.text()), Excerpt.of(bucket.text()));
    }

    public static String describeChannel(Bytes channel) {
        return "the channel '%s'".formatted(Excerpt.of(channel.text()));
    }

    // --- as words

    /// Reads words such as `write shop17:* read product:* functions`, or `all`. Throws an
    /// [IllegalArgumentException] that names the fault.
    public static EdgeScope parse(List<String> words) {
        var readable = new ArrayList<KeySelector>();
        var writable = new ArrayList<KeySelector>();
        var channels = new ArrayList<NamePattern>();
        var users = new ArrayList<NamePattern>();
        var indexes = new ArrayList<NamePattern>();
        var functions = false;
        var signingKeys = false;
        var isAll = false;
        var patterns = 0;
        for (var next = 0; next < words.size(); next++) {
            var word = words.get(next).toLowerCase(Locale.ROOT);
            switch (word) {
                case "all" -> isAll = true;
                case "functions" -> functions = true;
                case "signing-keys" -> signingKeys = true;
                case "read", "write", "channel", "user", "index" -> {
                    var pattern = pattern(word, words, ++next, ++patterns);
                    switch (word) {
                        case "read" -> readable.add(KeySelector.parse(pattern));
                        case "write" -> writable.add(KeySelector.parse(pattern));
                        case "channel" -> channels.add(NamePattern.parse(pattern));
                        case "user" -> users.add(user(pattern));
                        default -> indexes.add(NamePattern.parse(pattern));
                    }
                }
                default ->
                        throw new IllegalArgumentException(
                                "'%s' is no part of a scope: use read, write, channel, user or index with a pattern, functions, signing-keys, or all"
                                        .formatted(Excerpt.of(word)));
            }
        }
        return isAll
                ? ALL
                : new EdgeScope(
                        readable, writable, channels, users, indexes, functions, signingKeys);
    }

    private static String pattern(String kind, List<String> words, int index, int number) {
        if (index == words.size()) {
            throw new IllegalArgumentException(
                    "%s needs a pattern, such as shop17:*".formatted(kind));
        }
        if (number > MOST_PATTERNS || words.get(index).length() > MOST_CHARACTERS) {
            throw new IllegalArgumentException(
                    "a scope has at most %d patterns of %d characters: use common prefixes"
                            .formatted(MOST_PATTERNS, MOST_CHARACTERS));
        }
        return words.get(index);
    }

    private static NamePattern user(String pattern) {
        if (pattern.equals(DEFAULT_USER.text())) {
            throw new IllegalArgumentException(
                    "the user default can't be granted: each edge has a password of its own");
        }
        return NamePattern.parse(pattern);
    }

    /// The words that [#parse] reads.
    public List<String> words() {
        return parts().stream().flatMap(List::stream).toList();
    }

    /// The same, with each pattern beside its kind.
    public List<List<String>> parts() {
        if (isAll()) {
            return List.of(List.of("all"));
        }
        var parts = new ArrayList<List<String>>();
        writable.forEach(keys -> parts.add(List.of("write", keys.toString())));
        readable.stream()
                .filter(keys -> !writable.contains(keys))
                .forEach(keys -> parts.add(List.of("read", keys.toString())));
        channels.forEach(name -> parts.add(List.of("channel", name.toString())));
        users.forEach(name -> parts.add(List.of("user", name.toString())));
        indexes.forEach(name -> parts.add(List.of("index", name.toString())));
        if (functions) {
            parts.add(List.of("functions"));
        }
        if (signingKeys) {
            parts.add(List.of("signing-keys"));
        }
        return List.copyOf(parts);
    }

    /// Such as `write shop17:*, read product:*`.
    @Override
    public String toString() {
        return equals(NONE)
                ? "nothing"
                : parts().stream()
                        .map(part -> String.join(" ", part))
                        .collect(Collectors.joining(", "));
    }

    // --- as bytes

    public void write(ByteWriter out) {
        out.writeAll(readable, keys -> keys.write(out));
        out.writeAll(writable, keys -> keys.write(out));
        for (var names : List.of(channels, users, indexes)) {
            out.writeAll(names, name -> name.write(out));
        }
        out.writeBoolean(functions);
        out.writeBoolean(signingKeys);
    }

    public static EdgeScope read(ByteReader in) {
        var readable = in.readAll("readable keys", () -> KeySelector.read(in));
        var writable = in.readAll("writable keys", () -> KeySelector.read(in));
        var channels = in.readAll("channels", () -> NamePattern.read(in));
        var users = in.readAll("users", () -> NamePattern.read(in));
        var indexes = in.readAll("indexes", () -> NamePattern.read(in));
        in.require(
                Stream.of(readable, writable, channels, users, indexes)
                        .allMatch(patterns -> patterns.size() <= MOST_PATTERNS),
                "at most " + MOST_PATTERNS + " patterns of a kind");
        return new EdgeScope(
                readable, writable, channels, users, indexes, in.readBoolean(), in.readBoolean());
    }
}
