package io.minidote.search.schema;

import io.minidote.base.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Reads the words of a request from left to right. Each method names its option in errors.
public final class Arguments {

    private static final int LONGEST_KEYWORD = 64;

    private final List<Bytes> words;
    private int next;

    public Arguments(List<Bytes> words) {
        this.words = words;
    }

    public boolean hasNext() {
        return next < words.size();
    }

    public int position() {
        return next;
    }

    /// The next word in capital letters; empty at the end.
    public String peek() {
        return peek(0);
    }

    String peek(int skipped) {
        return next + skipped < words.size() ? upper(words.get(next + skipped)) : "";
    }

    /// Skips the next word if it is this keyword.
    public boolean take(String keyword) {
        var is = peek().equals(keyword);
        next += is ? 1 : 0;
        return is;
    }

    public Bytes word(String option) {
        if (!hasNext()) {
            throw missing(option);
        }
        return words.get(next++);
    }

    public String keyword(String option) {
        var keyword = peek();
        var _ = word(option);
        return keyword;
    }

    public Bytes previous() {
        return words.get(next - 1);
    }

    public int integer(String option, int least, int most) {
        var value = word(option).integer().orElseThrow(() -> malformed(option));
        if (value < least || value > most) {
            throw SearchException.invalid(
                    "Bad arguments for %s: Value is outside acceptable bounds (%s to %s)",
                    option, least, most);
        }
        return (int) value;
    }

    public int count(String option) {
        return integer(option, 0, Integer.MAX_VALUE);
    }

    public double number(String option) {
        return word(option).number().orElseThrow(() -> malformed(option));
    }

    /// A number of words, and these words.
    public List<Bytes> list(String option) {
        var count = count(option);
        if (count > words.size() - next) {
            throw missing(option);
        }
        next += count;
        return words.subList(next - count, next);
    }

    public <E extends Enum<E>> E oneOf(String option, Class<E> type) {
        var word = keyword(option);
        return Stream.of(type.getEnumConstants())
                .filter(each -> each.name().equals(word))
                .findFirst()
                .orElseThrow(() ->
                        SearchException.invalid(
                                "Bad arguments for %s: %s is not one of %s",
                                option, word, List.of(type.getEnumConstants())));
    }

    private static SearchException missing(String option) {
        return SearchException.invalid(
                "Bad arguments for %s: Expected an argument, but none provided", option);
    }

    private static SearchException malformed(String option) {
        return SearchException.invalid(
                "Bad arguments for %s: Could not convert argument to expected type", option);
    }

    private static String upper(Bytes word) {
        return word.slice(0, Math.min(LONGEST_KEYWORD, word.length()))
                .text()
                .toUpperCase(Locale.ROOT);
    }
}
