package io.minidote.search.query;

import io.minidote.base.Bytes;
import io.minidote.search.schema.Arguments;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Language;
import io.minidote.search.schema.SearchException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The options that FT.SEARCH and FT.AGGREGATE share. They don't change once they are read.
public final class QueryOptions {

    final Definition definition;
    final Map<Bytes, Bytes> parameters = new HashMap<>();
    final List<Clause> filters = new ArrayList<>();
    int dialect = 1;
    Set<String> stopWords;
    List<Attribute> fields;
    private Language language;
    private boolean isVerbatim;
    private int slop = -1;
    private boolean inOrder;
    private @Nullable Duration timeout;

    public QueryOptions(Definition definition) {
        this.definition = definition;
        stopWords = definition.stopWords();
        fields = definition.attributes();
        language = definition.language();
    }

    /// Reads the arguments of an option whose name has been read.
    public void read(String option, Arguments in) {
        switch (option) {
            case "VERBATIM" -> isVerbatim = true;
            case "NOSTOPWORDS" -> stopWords = Set.of();
            case "INORDER" -> inOrder = true;
            case "SLOP" -> slop = in.integer(option, -1, Integer.MAX_VALUE);
            case "LANGUAGE" -> language = Language.read(in, "No such language");
            case "TIMEOUT" -> timeout = Duration.ofMillis(in.count(option));
            case "INKEYS" -> filters.add(new Clause.Keys(in.list(option)));
            case "INFIELDS" -> {
                var names = Set.copyOf(in.list(option));
                fields =
                        fields.stream()
                                .filter(field -> names.isEmpty() || names.contains(field.name()))
                                .toList();
            }
            case "PARAMS" -> readParameters(in.list(option));
            case "DIALECT" -> dialect = Integer.parseInt(supported(option, in, "1", "2"));
            case "SCORER" -> supported(option, in, "BM25STD", "BM25");
            case "FORMAT" -> supported(option, in, "STRING");
            case "WITHCOUNT", "WITHOUTCOUNT" -> {}
            case "HIGHLIGHT", "SUMMARIZE", "PAYLOAD", "WITHPAYLOADS", "EXPLAINSCORE", "EXPANDER" ->
                    throw SearchException.unsupported(option);
            default ->
                    throw SearchException.invalid(
                            "Unknown argument `%s` at position %s for <main>",
                            in.previous(), in.position() - 1);
        }
    }

    private static String supported(String option, Arguments in, String... values) {
        var value = in.keyword(option);
        if (!List.of(values).contains(value)) {
            throw SearchException.invalid(
                    "%s %s is not supported; use %s", option, value, String.join(" or ", values));
        }
        return value;
    }

    private void readParameters(List<Bytes> pairs) {
        if (!parameters.isEmpty()) {
            throw SearchException.invalid(
                    "Multiple PARAMS are not allowed. Parameters can be defined only once");
        }
        if (pairs.size() % 2 != 0) {
            throw SearchException.invalid("Parameters must be specified in PARAM VALUE pairs");
        }
        for (var i = 0; i < pairs.size(); i += 2) {
            if (parameters.put(pairs.get(i), pairs.get(i + 1)) != null) {
                throw SearchException.invalid("Duplicate parameter `%s`", pairs.get(i));
            }
        }
    }

    public Bytes parameter(Bytes name) {
        var value = parameters.get(name);
        if (value == null) {
            throw SearchException.invalid("No such parameter `%s`", name);
        }
        return value;
    }

    public Language language() {
        return language;
    }

    public boolean isVerbatim() {
        return isVerbatim;
    }

    /// -1 for any distance between the words.
    public int slop() {
        return slop;
    }

    public boolean inOrder() {
        return inOrder;
    }

    /// Zero for no limit.
    public Optional<Duration> timeout() {
        return Optional.ofNullable(timeout);
    }
}
