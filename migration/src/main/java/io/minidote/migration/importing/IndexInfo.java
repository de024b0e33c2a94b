package io.minidote.migration.importing;

import io.minidote.client.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Turns a reply of `FT.INFO` into the words of `FT.CREATE`, for sources that send no RDB file.
final class IndexInfo {

    /// Flags that `FT.CREATE` accepts only at the end of a field, in this order.
    private static final List<String> LAST = List.of("SORTABLE", "UNF", "NOINDEX");

    private static final Set<String> OTHER_FLAGS =
            Set.of("CASESENSITIVE", "NOSTEM", "WITHSUFFIXTRIE", "INDEXEMPTY", "INDEXMISSING");

    private IndexInfo() {}

    /// The words after the name of the index.
    ///
    /// @throws Reply.UnexpectedReply if the reply lacks a part of the definition
    static List<String> definition(Reply info) {
        var parts = info.pairs();
        var words = new ArrayList<String>();
        take(parts, "index_definition")
                .pairs()
                .forEach((name, value) -> {
                    switch (name) {
                        case "key_type" -> words.addAll(List.of("ON", value.text()));
                        case "prefixes" -> addCounted("PREFIX", value.texts(), words);
                        case "default_language",
                                "default_score",
                                "filter",
                                "language_field",
                                "score_field",
                                "payload_field" ->
                                addOption(name.replace("default_", ""), value, words);
                        default -> {}
                    }
                });
        if (parts.get("stopwords_list") instanceof Reply.Many list) {
            addCounted("STOPWORDS", list.texts(), words);
        }
        words.add("SCHEMA");
        take(parts, "attributes").many().forEach(field -> addField(field.many(), words));
        return words;
    }

    private static void addField(List<Reply> field, List<String> words) {
        var flags = new ArrayList<String>();
        var options = new LinkedHashMap<String, Reply>();
        for (var i = 0; i < field.size(); i++) {
            var name = field.get(i).text();
            if (LAST.contains(name) || OTHER_FLAGS.contains(name) || i + 1 == field.size()) {
                flags.add(name);
            } else {
                options.put(name.replace("data_type", "TYPE"), field.get(++i));
            }
        }
        words.addAll(
                List.of(
                        take(options, "identifier").text(),
                        "AS",
                        take(options, "attribute").text()));
        var type = take(options, "type").text();
        words.add(type);
        if (type.equals("VECTOR")) {
            words.addAll(List.of(take(options, "algorithm").text(), "" + 2 * options.size()));
        }
        options.forEach((name, value) -> addOption(name, value, words));
        flags.stream().filter(flag -> !LAST.contains(flag)).forEach(words::add);
        LAST.stream().filter(flags::contains).forEach(words::add);
    }

    private static void addOption(String name, Reply value, List<String> words) {
        var text = value instanceof Reply.Number(var number) ? "" + number : value.text();
        if (!text.isEmpty()) {
            words.addAll(List.of(name.toUpperCase(Locale.ROOT), text));
        }
    }

    private static void addCounted(String name, List<String> values, List<String> words) {
        words.addAll(List.of(name, "" + values.size()));
        words.addAll(values);
    }

    private static Reply take(Map<String, Reply> pairs, String name) {
        return Objects.requireNonNullElse(pairs.remove(name), new Reply.Nil());
    }
}
