package io.minidote.spring.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.minidote.api.Codec;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.objenesis.Objenesis;
import org.springframework.objenesis.SpringObjenesis;

/// JSON with the names of the classes: the rules that both generations of Jackson share.
///
/// It has two styles. That of the fields ignores getters, setters and annotations. That of the
/// properties uses them, and is that of stored values without a signature.
abstract class TypedJson implements Codec<Object> {

    /// Gives a value the declared type `Object`, so that Jackson writes the name of its class.
    ///
    /// @param optionals the number of `Optional`s around the value, which Jackson would drop; null
    ///   for none
    record Holder(
            @Nullable Object value,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer optionals) {

        private static final int MOST_OPTIONALS = 16;

        static Holder of(Object whole) {
            Object value = whole;
            var optionals = 0;
            while (value instanceof Optional<?> optional) {
                value = optional.orElse(null);
                optionals++;
            }
            return new Holder(value, optionals == 0 ? null : optionals);
        }

        Object whole() throws IOException {
            var count = optionals == null ? 0 : optionals;
            if (count > MOST_OPTIONALS) {
                throw new IOException("it has more than " + MOST_OPTIONALS + " nested Optionals");
            }
            var whole = value;
            for (var i = 0; i < count; i++) {
                whole = Optional.ofNullable(whole);
            }
            if (whole == null) {
                throw new IOException("it has no value");
            }
            return whole;
        }
    }

    /// Signed JSON needs no list of trusted classes.
    static final Pattern ANY_CLASS = Pattern.compile(".*");

    private static final Objenesis WITHOUT_CONSTRUCTOR = new SpringObjenesis();

    private static final Pattern BETWEEN_CLASSES = Pattern.compile("[<>,]");

    private final Pattern trusted;

    TypedJson(Pattern trusted) {
        this.trusted = trusted;
    }

    /// Whether Jackson fills the fields of a class, but has no constructor to begin with.
    static boolean lacksConstructor(Class<?> type) {
        return !Shapes.isOfJdk(type)
                && !type.isRecord()
                && !type.isEnum()
                && !Modifier.isAbstract(type.getModifiers())
                && Arrays.stream(type.getDeclaredConstructors())
                        .noneMatch(constructor -> constructor.getParameterCount() == 0);
    }

    static Object allocate(Class<?> type) {
        return WITHOUT_CONSTRUCTOR.newInstance(type);
    }

    abstract Holder read(byte[] json) throws IOException;

    /// Visits each string that begins an array, or whose property begins with `@`.
    abstract void forEachTypeId(byte[] json, Consumer<String> action) throws IOException;

    @Override
    public final Object decode(byte[] bytes) throws IOException {
        for (var each : bytes) {
            if (each == '<' || each == '\\') {
                forEachTypeId(bytes, this::demandTrustedArguments);
                break;
            }
        }
        return read(bytes).whole();
    }

    /// Earlier releases of Jackson check only `HashMap` in the name `HashMap<Key, Value>`, and then
    /// create keys of any class.
    private void demandTrustedArguments(String typeId) {
        var arguments = typeId.indexOf('<');
        if (arguments < 0 || !isTrusted(typeId.substring(0, arguments))) {
            return;
        }
        BETWEEN_CLASSES
                .splitAsStream(typeId)
                .filter(name -> !name.isBlank() && !isTrusted(name))
                .forEach(name -> {
                    throw new IllegalArgumentException(name + " is not trusted");
                });
    }

    private boolean isTrusted(String name) {
        return trusted.matcher(name.trim()).matches();
    }

    /// The name for a key of a map without a declared class. Jackson would read each one as a text.
    final String nameOf(Object key) throws IOException {
        return key instanceof String text && !text.startsWith("{")
                ? text
                : new String(encode(key), UTF_8);
    }

    final Object keyOf(String name) throws IOException {
        return name.startsWith("{") ? decode(name.getBytes(UTF_8)) : name;
    }
}
