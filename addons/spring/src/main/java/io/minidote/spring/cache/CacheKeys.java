package io.minidote.spring.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/// The text of a cache's key, which is the same in every process.
///
/// `toString` alone would give the arguments ("a, b", "c") and ("a", "b, c") one entry. So keys
/// with parts are taken apart, and the punctuation within a part is escaped.
///
/// Different keys of a program's own class may still have the same text, and so the same entry. A
/// hash of their fields tells which of them that entry belongs to.
final class CacheKeys {

    private static final String PUNCTUATION = "\\(),";

    /// A key with more objects is no value, but a part of the program.
    private static final int MOST_OBJECTS = 10_000;

    /// Whether objects of the program's classes stand for their fields instead of their text.
    private final boolean readsFields;

    /// The objects whose fields are being read, the outermost first.
    private final List<Object> path = new ArrayList<>();

    private int objects;

    /// Whether some `toString` may have omitted a difference.
    private boolean isVague;

    private CacheKeys(boolean readsFields) {
        this.readsFields = readsFields;
    }

    /// @param place the key's text
    /// @param isVague whether another key may have the same text
    record Text(Bytes place, boolean isVague) {}

    /// @throws IllegalArgumentException if the key's fields can't be read
    static Bytes hashOfFields(Object key) {
        try {
            var _ = key.hashCode(); // a class may keep it in a field from its first use on
            var text = Bytes.of(new CacheKeys(true).text(key));
            return Bytes.owning(Fingerprint.sha256().digest(text.toArray()));
        } catch (RuntimeException | StackOverflowError failed) {
            throw new IllegalArgumentException(
                    "the fields of %s can't be compared (%s); choose a text or a record as the key"
                            .formatted(key.getClass().getName(), failed));
        }
    }

    /// A `toString` has failed. It may have worked earlier, as that of an entity with lazy fields.
    static final class TextFailed extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        private TextFailed(Object key, RuntimeException cause) {
            super("the toString of %s has failed: %s".formatted(key.getClass().getName(), cause));
        }
    }

    /// @throws IllegalArgumentException if the key has no text of its own within the limit
    static Text of(Object key, long maxBytes) {
        var reader = new CacheKeys(false);
        Bytes text;
        try {
            text = Bytes.of(reader.text(key));
        } catch (StackOverflowError endless) {
            throw new IllegalArgumentException(
                    "the text of %s has no end".formatted(key.getClass().getName()));
        }
        if (text.length() > maxBytes) {
            throw new IllegalArgumentException(
                    "its text exceeds limit.value (%d bytes)".formatted(maxBytes));
        }
        return new Text(text, reader.isVague);
    }

    private String text(@Nullable Object key) {
        if (key == null || !mayAddFields(key)) {
            return content(key);
        }
        isVague = true;
        if (!readsFields) {
            return content(key);
        }
        return !path.isEmpty() && isOwnCollection(key) ? fields(key) : fields(key) + content(key);
    }

    /// Whether a class of the program inherits a kind of key whose [#content] omits its fields.
    private static boolean mayAddFields(Object key) {
        return key.getClass() != SimpleKey.class
                && !isOfJdk(key.getClass())
                && (key instanceof Collection
                        || key instanceof Map
                        || key instanceof Map.Entry
                        || key instanceof Date
                        || key instanceof SimpleKey);
    }

    @SuppressWarnings("JavaUtilDate") // programs use it as a key
    private String content(@Nullable Object key) {
        return switch (key) {
            case null -> "null()";
            case String text -> escaped(text);
            case SimpleKey arguments ->
                    compound("arguments", Stream.of(text(field(arguments, "params"))));
            case Set<?> set -> compound("set", set.stream().map(this::text).sorted());
            case Collection<?> list -> compound("list", list.stream().map(this::text));
            case Map<?, ?> map -> compound("map", map.entrySet().stream().map(this::text).sorted());
            case Map.Entry<?, ?> entry ->
                    compound("entry", Stream.of(text(entry.getKey()), text(entry.getValue())));
            case Optional<?> optional -> compound("optional", optional.stream().map(this::text));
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
                            Arrays.stream(ObjectUtils.toObjectArray(array)).map(this::text));
            default -> readsFields ? fields(key) : printed(key);
        };
    }

    private String printed(Object key) {
        isVague |= !isOfJdk(key.getClass()) || key instanceof ByteBuffer || key instanceof Pattern;
        return compound(key.getClass().getName(), Stream.of(escaped(ownText(key))));
    }

    /// The elements of such a collection may be loaded lazily, as those of an entity.
    private static boolean isOwnCollection(Object part) {
        Class<?> type = part.getClass();
        while (!isOfJdk(type)) {
            type = type.getSuperclass();
        }
        return type == Object.class && (part instanceof Collection || part instanceof Map);
    }

    private String fields(Object key) {
        for (var i = 0; i < path.size(); i++) {
            if (path.get(i) == key) {
                return compound("outer", Stream.of(Integer.toString(i)));
            }
        }
        var parts = new ArrayList<String>();
        Class<?> type = key.getClass();
        if (!isOfJdk(type) && ++objects > MOST_OBJECTS) {
            throw new IllegalStateException(
                    "they reach more than %d objects".formatted(MOST_OBJECTS));
        }
        path.add(key);
        for (; !isOfJdk(type); type = type.getSuperclass()) {
            var declared = type.getDeclaredFields();
            Arrays.sort(declared, Comparator.comparing(Field::getName));
            for (var field : declared) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    ReflectionUtils.makeAccessible(field);
                    parts.add(text(ReflectionUtils.getField(field, key)));
                }
            }
        }
        path.removeLast();
        if (type != Object.class || type == key.getClass()) {
            parts.add(escaped(contentInJdk(key)));
        }
        return compound(key.getClass().getName(), parts.stream());
    }

    /// The JDK hides its fields, but nearly all of its values print their whole content.
    private static String contentInJdk(Object value) {
        return switch (value) {
            case ByteBuffer buffer -> ISO_8859_1.decode(buffer.duplicate()).toString();
            case Pattern pattern -> pattern.flags() + " " + pattern.pattern();
            default -> value.getClass() == Object.class ? "" : value.toString();
        };
    }

    private static boolean isOfJdk(Class<?> type) {
        var loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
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
