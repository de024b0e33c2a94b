package io.minidote.spring.cache;

import io.minidote.base.Bytes;
import java.sql.Timestamp;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ObjectUtils;

/// The text of a cache's key, which is the same in every process.
///
/// `toString` alone would give the arguments ("a, b", "c") and ("a", "b, c") one entry. So keys
/// with parts are taken apart, and the punctuation within a part is escaped.
final class CacheKeys {

    private static final String PUNCTUATION = "\\(),";

    private CacheKeys() {}

    /// A `toString` has failed. It may have worked earlier, as that of an entity with lazy fields.
    static final class TextFailed extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        private TextFailed(Object key, RuntimeException cause) {
            super("the toString of %s has failed: %s".formatted(key.getClass().getName(), cause));
        }
    }

    /// @throws IllegalArgumentException if the key has no text of its own within the limit
    static Bytes of(Object key, long maxBytes) {
        Bytes text;
        try {
            text = Bytes.of(text(key));
        } catch (StackOverflowError endless) {
            throw new IllegalArgumentException(
                    "the text of %s has no end".formatted(key.getClass().getName()));
        }
        if (text.length() > maxBytes) {
            throw new IllegalArgumentException(
                    "its text exceeds limit.value (%d bytes)".formatted(maxBytes));
        }
        return text;
    }

    @SuppressWarnings("JavaUtilDate") // programs use it as a key
    private static String text(@Nullable Object key) {
        return switch (key) {
            case null -> "null()";
            case String text -> escaped(text);
            case SimpleKey arguments ->
                    compound("arguments", Stream.of(text(field(arguments, "params"))));
            case Set<?> set -> compound("set", set.stream().map(CacheKeys::text).sorted());
            case Collection<?> list -> compound("list", list.stream().map(CacheKeys::text));
            case Map<?, ?> map ->
                    compound("map", map.entrySet().stream().map(CacheKeys::text).sorted());
            case Map.Entry<?, ?> entry ->
                    compound("entry", Stream.of(text(entry.getKey()), text(entry.getValue())));
            case Optional<?> optional ->
                    compound("optional", optional.stream().map(CacheKeys::text));
            case Date time -> // its text lacks the milliseconds, and depends on the local zone
                    compound(time.getClass().getName(), Stream.of(exactText(time)));
            case Enum<?> constant ->
                    compound(constant.getDeclaringClass().getName(), Stream.of(constant.name()));
            case Record record ->
                    compound(
                            record.getClass().getName(),
                            Arrays.stream(record.getClass().getRecordComponents())
                                    .map(part -> text(field(record, part.getName()))));
            case Object array when array.getClass().isArray() ->
                    compound(
                            "array",
                            Arrays.stream(ObjectUtils.toObjectArray(array)).map(CacheKeys::text));
            default -> compound(key.getClass().getName(), Stream.of(escaped(ownText(key))));
        };
    }

    private static @Nullable Object field(Object owner, String name) {
        return new DirectFieldAccessor(owner).getPropertyValue(name);
    }

    @SuppressWarnings("JavaUtilDate") // programs use it as a key
    private static String exactText(Date time) {
        return time instanceof Timestamp finer
                ? finer.toInstant().toString()
                : Long.toString(time.getTime());
    }

    private static String ownText(Object key) {
        String text;
        try {
            text = String.valueOf(key.toString());
        } catch (RuntimeException failed) {
            throw new TextFailed(key, failed);
        }
        if (text.equals(key.getClass().getName() + "@" + Integer.toHexString(key.hashCode()))) {
            throw new IllegalArgumentException(
                    "%s is the key of a cache, so it needs a toString that tells its values apart; or choose another key"
                            .formatted(key.getClass().getName()));
        }
        return text;
    }

    private static String compound(String kind, Stream<String> parts) {
        return parts.map(part -> part + ",").collect(Collectors.joining("", kind + "(", ")"));
    }

    /// Also escapes surrogates, because UTF-8 has no form for a lone one.
    private static String escaped(String text) {
        var escaped = new StringBuilder(text.length());
        for (var i = 0; i < text.length(); i++) {
            var letter = text.charAt(i);
            if (PUNCTUATION.indexOf(letter) >= 0 || Character.isSurrogate(letter)) {
                escaped.append('\\').append(Integer.toHexString(letter)).append(';');
            } else {
                escaped.append(letter);
            }
        }
        return escaped.toString();
    }
}
