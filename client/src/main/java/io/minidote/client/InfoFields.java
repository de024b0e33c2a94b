package io.minidote.client;

import io.minidote.base.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The reply to INFO, of a source or of a node.
public record InfoFields(Map<String, String> fields) {

    private static final Pattern KEYS = Pattern.compile("keys=(\\d{1,18}).*");

    public static InfoFields of(String text) {
        var fields = new HashMap<String, String>();
        text.lines()
                .map(line -> line.split(":", 2))
                .filter(both -> both.length == 2)
                .forEach(both -> fields.put(both[0], both[1]));
        return new InfoFields(fields);
    }

    public String text(String name) {
        return fields.getOrDefault(name, "");
    }

    public long number(String name, long otherwise) {
        return Bytes.of(text(name)).integer().orElse(otherwise);
    }

    /// The number of keys in each database that has any.
    public SortedMap<Long, Long> databases() {
        var databases = new TreeMap<Long, Long>();
        fields.forEach((name, value) -> {
            var keys = KEYS.matcher(value);
            if (keys.matches() && name.matches("db\\d{1,9}")) {
                databases.put(Long.valueOf(name.substring(2)), Long.valueOf(keys.group(1)));
            }
        });
        return databases;
    }

    public long keys() {
        return databases().values().stream().mapToLong(Long::longValue).sum();
    }
}
