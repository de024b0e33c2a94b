package io.minidote.search.schema;

import io.minidote.base.Bytes;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.state.StoredIndex;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The keys and fields of an index: the words of FT.CREATE after the name. Immutable.
public final class Definition {

    public static final int MOST_FIELDS = 256;

    private final List<Bytes> words;
    private final SequencedMap<Bytes, Attribute> byName = new LinkedHashMap<>();
    private final List<Attribute> attributes;
    private final SortedSet<String> options = new TreeSet<>();
    private final long hash;
    private boolean isJson;
    private boolean skipsInitialScan;
    private boolean isTemporary;
    private List<Bytes> prefixes = List.of();
    private Language language = Language.ENGLISH;
    private double score = 1;
    private @Nullable Bytes languageField;
    private @Nullable Bytes scoreField;
    private Set<String> stopWords = Words.STOP;

    private Definition(List<Bytes> words) {
        this.words = List.copyOf(words);
        var in = new Arguments(this.words);
        while (!in.take("SCHEMA")) {
            if (!in.hasNext()) {
                throw SearchException.invalid("No schema found");
            }
            readOption(in);
        }
        if (!in.hasNext()) {
            throw SearchException.invalid("Fields arguments are missing");
        }
        while (in.hasNext()) {
            var attribute = Attribute.read(in, byName.size(), isJson);
            if (byName.put(attribute.name(), attribute) != null) {
                throw SearchException.invalid("Duplicate field in schema - %s", attribute.name());
            }
            if (byName.size() > MOST_FIELDS) {
                throw SearchException.invalid("Schema is limited to %s fields", MOST_FIELDS);
            }
        }
        prefixes = prefixes.isEmpty() ? List.of(Bytes.EMPTY) : prefixes;
        attributes = List.copyOf(byName.values());
        var canonical =
                Arrays.asList(
                        isJson,
                        StoredIndex.value(prefixes),
                        language,
                        score,
                        languageField,
                        scoreField,
                        new TreeSet<>(stopWords),
                        attributes.stream().map(Attribute::canonical).toList());
        hash = Bytes.of(canonical.toString()).hash(0);
        // Shards of the previous release compare the hash, so it has the stop words as they were
        // given.
        stopWords = stopWords.stream().map(Words::fold).collect(Collectors.toUnmodifiableSet());
    }

    /// @throws SearchException if the words are wrong, or have an option that is not supported
    public static Definition parse(List<Bytes> words) {
        return new Definition(words);
    }

    /// The same for a new index. A stored one may have options that an earlier release ignored.
    public static Definition parseNew(List<Bytes> words) {
        var definition = parse(words);
        if (definition.skipsInitialScan) {
            throw refusalOfSkipping();
        }
        if (definition.isTemporary) {
            throw SearchException.invalid(
                    "TEMPORARY is not supported, because an index never expires; leave it out, and end the index by FT.DROPINDEX");
        }
        return definition;
    }

    /// The error for SKIPINITIALSCAN.
    public static SearchException refusalOfSkipping() {
        return SearchException.invalid(
                "SKIPINITIALSCAN is not supported, because an index always has the existing keys too; leave it out, or give the new keys a prefix of their own");
    }

    /// Empty if the register has no definition that this release can read.
    public static Optional<Definition> in(LastWriterWinsRegister register) {
        try {
            return Optional.of(parse(StoredIndex.words(register)));
        } catch (SearchException _) {
            return Optional.empty();
        }
    }

    private void readOption(Arguments in) {
        var option = in.keyword("FT.CREATE");
        switch (option) {
            case "ON" -> {
                isJson = in.take("JSON");
                if (!isJson && !in.take("HASH")) {
                    throw SearchException.invalid("Invalid rule type: %s", in.word(option));
                }
            }
            case "PREFIX" -> prefixes = in.list(option);
            case "LANGUAGE" -> language = Language.read(in, "Invalid language");
            case "LANGUAGE_FIELD" -> languageField = in.word(option);
            case "SCORE_FIELD" -> scoreField = in.word(option);
            case "SCORE" -> {
                score = in.word(option).number().orElse(-1);
                if (score < 0 || score > 1) {
                    throw SearchException.invalid("Invalid score");
                }
            }
            case "STOPWORDS" ->
                    stopWords =
                            in.list(option).stream()
                                    .map(word -> Words.lower(Words.text(word)))
                                    .collect(Collectors.toUnmodifiableSet());
            case "MAXTEXTFIELDS", "NOOFFSETS", "NOHL", "NOFREQS", "NOFIELDS" -> options.add(option);
            case "SKIPINITIALSCAN" -> skipsInitialScan = true;
            case "TEMPORARY" -> {
                in.number(option);
                isTemporary = true;
            }
            case "INDEXALL" -> in.word(option);
            case "FILTER", "PAYLOAD_FIELD" ->
                    throw SearchException.unsupported(option + " in FT.CREATE");
            default -> throw SearchException.invalid("Unknown argument `%s`", in.previous());
        }
    }

    /// The definition with more fields.
    public Definition with(List<Bytes> fields) {
        var first = Attribute.read(new Arguments(fields), 0, isJson);
        if (byName.containsKey(first.name())) {
            throw new SearchException(
                    SearchException.Reason.EXISTS,
                    "Duplicate field in schema - " + SearchException.shortened(first.name()));
        }
        return parse(Stream.concat(words.stream(), fields.stream()).toList());
    }

    public boolean covers(Bytes key) {
        for (var prefix : prefixes) {
            if (key.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    public List<Bytes> words() {
        return words;
    }

    /// Equal for definitions that differ only in spelling or in ignored options.
    public long hash() {
        return hash;
    }

    public boolean isJson() {
        return isJson;
    }

    /// Whether Redis would leave out the keys that are older than the index.
    public boolean skipsInitialScan() {
        return skipsInitialScan;
    }

    public boolean hasVectors() {
        return attributes.stream().anyMatch(field -> field.vectors() != null);
    }

    public List<Bytes> prefixes() {
        return prefixes;
    }

    public Language language() {
        return language;
    }

    public @Nullable Bytes languageField() {
        return languageField;
    }

    public double score() {
        return score;
    }

    public @Nullable Bytes scoreField() {
        return scoreField;
    }

    public Set<String> stopWords() {
        return stopWords;
    }

    public boolean hasOwnStopWords() {
        return !stopWords.equals(Words.STOP);
    }

    /// The ignored options that FT.INFO shows.
    public List<String> options() {
        return List.copyOf(options);
    }

    public List<Attribute> attributes() {
        return attributes;
    }

    public @Nullable Attribute attribute(Bytes name) {
        return byName.get(name);
    }
}
