package io.minidote.doors.users;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// The commands that users can be allowed to run, with their categories. A subcommand is called
/// `client|list`.
public final class KnownCommands {

    /// Those of Redis, in the order of ACL CAT. Commands may have others.
    public static final List<String> CATEGORIES =
            List.of(
                    "keyspace",
                    "read",
                    "write",
                    "set",
                    "sortedset",
                    "list",
                    "hash",
                    "string",
                    "bitmap",
                    "hyperloglog",
                    "geo",
                    "stream",
                    "pubsub",
                    "admin",
                    "fast",
                    "slow",
                    "blocking",
                    "dangerous",
                    "connection",
                    "transaction",
                    "scripting");

    private final SortedSet<String> names;
    private final Map<String, SortedSet<String>> byCategory = new LinkedHashMap<>();

    /// @param categories of each command, by its name
    public KnownCommands(Map<String, Set<String>> categories) {
        names = Collections.unmodifiableSortedSet(new TreeSet<>(categories.keySet()));
        CATEGORIES.forEach(category -> byCategory.put(category, new TreeSet<>()));
        for (var name : names) {
            for (var category : categories.getOrDefault(name, Set.of())) {
                byCategory.computeIfAbsent(category, _ -> new TreeSet<>()).add(name);
            }
        }
    }

    public List<String> categories() {
        return List.copyOf(byCategory.keySet());
    }

    SortedSet<String> names() {
        return names;
    }

    /// Its commands; none where there is no such category.
    public SortedSet<String> in(String category) {
        return Collections.unmodifiableSortedSet(
                byCategory.getOrDefault(category, new TreeSet<>()));
    }

    /// A command with its subcommands.
    SortedSet<String> with(String name) {
        var all = new TreeSet<>(names.subSet(name + "|", name + "}"));
        if (names.contains(name)) {
            all.add(name);
        }
        return all;
    }
}
