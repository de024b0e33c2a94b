package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.search.schema.Definition;
import java.util.List;
import java.util.function.Predicate;

/// The keys that the user of a search may read.
///
/// @param patterns as in the rights of users
/// @param allows whether a key matches one of them
public record Visibility(List<Bytes> patterns, Predicate<Bytes> allows) {

    public static final Visibility ALL = new Visibility(List.of(Bytes.of("*")), _ -> true);

    /// Whether it certainly has all keys of an index.
    boolean covers(Definition definition) {
        return this == ALL
                || definition.prefixes().stream()
                        .allMatch(prefix ->
                                patterns.stream().anyMatch(pattern -> covers(pattern, prefix)));
    }

    private static boolean covers(Bytes pattern, Bytes prefix) {
        var fixed = 0;
        while (fixed < pattern.length() && "*?[\\".indexOf(pattern.at(fixed)) < 0) {
            fixed++;
        }
        return fixed == pattern.length() - 1
                && pattern.at(fixed) == '*'
                && prefix.startsWith(pattern.slice(0, fixed));
    }
}
