package io.minidote.client;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The reply to INFO, of a source or of a node.
public record InfoFields(Map<String, String> fields) {

    private static final Pattern KEYS = Pattern.compile("keys=(\\d{1,18}).*");

    public static InfoFields of(String text) {
        return parse(text.lines(), ":");
    }

    /// Reads a value of the form `name=a,state=member`.
    public static InfoFields ofList(String text) {
        return parse(Pattern.compile(",").splitAsStream(text), "=");
    }

    /// @throws CommandFailed if the reply is an error
    public static InfoFields ask(RespConnection server, String section) throws IOException {
        return of(server.call("INFO", section).orFail().text());
    }

    private static InfoFields parse(Stream<String> pairs, String separator) {
        var fields = new LinkedHashMap<String, String>();
        pairs.map(pair -> pair.split(separator, 2))
                .filter(both -> both.length == 2)
                .forEach(both -> fields.put(both[0], both[1]));
        return new InfoFields(fields);
    }

    /// The members that a node lists in the section `replication`.
    public List<InfoFields> members() {
        return fields.keySet().stream()
                .filter(name -> name.matches("member\\d+"))
                .map(name -> ofList(text(name)))
                .toList();
    }

    public Optional<String> find(String name) {
        return Optional.ofNullable(fields.get(name));
    }

    public boolean is(String name, String value) {
        return value.equals(fields.get(name));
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

    /// A number of bytes that the server must have reported.
    public double mebibytes(String name) {
        return Double.parseDouble(text(name)) / (1 << 20);
    }
}
