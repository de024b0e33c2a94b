package io.minidote.search.schema;

import java.util.Optional;
import java.util.stream.Stream;

/// The languages that have a stemmer.
public enum Language {
    ARABIC,
    ARMENIAN,
    BASQUE,
    CATALAN,
    DANISH,
    DUTCH,
    ENGLISH,
    FINNISH,
    FRENCH,
    GERMAN,
    GREEK,
    HINDI,
    HUNGARIAN,
    INDONESIAN,
    IRISH,
    ITALIAN,
    LITHUANIAN,
    NEPALI,
    NORWEGIAN,
    PORTUGUESE,
    ROMANIAN,
    RUSSIAN,
    SERBIAN,
    SPANISH,
    SWEDISH,
    TAMIL,
    TURKISH,
    YIDDISH;

    static Optional<Language> find(String name) {
        return Stream.of(values()).filter(each -> each.name().equalsIgnoreCase(name)).findFirst();
    }

    /// @param unknown the error for an unknown name
    public static Language read(Arguments in, String unknown) {
        var name = in.keyword("LANGUAGE");
        return find(name)
                .orElseThrow(() ->
                        name.equals("CHINESE")
                                ? SearchException.unsupported("LANGUAGE chinese")
                                : SearchException.invalid(unknown));
    }
}
