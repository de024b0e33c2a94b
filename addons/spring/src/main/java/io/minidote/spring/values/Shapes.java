package io.minidote.spring.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minidote.base.Fingerprint;
import java.io.InvalidClassException;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The shape of a class: a number that changes with its fields, unless the class declares its
/// `serialVersionUID`.
///
/// Java's own check misses records, and the arguments of generic types.
final class Shapes {

    private record Shape(long number, boolean isCheckedByJava) {}

    private static final ClassValue<Shape> SHAPES =
            new ClassValue<>() {
                @Override
                protected Shape computeValue(Class<?> type) {
                    if (isOfJdk(type) || type.isArray() || Enum.class.isAssignableFrom(type)) {
                        return new Shape(0, true);
                    }
                    var javaChecks = Serializable.class.isAssignableFrom(type) && !type.isRecord();
                    return declaredVersion(type)
                            .map(version -> new Shape(version, javaChecks))
                            .orElseGet(() -> new Shape(ofFields(type), false));
                }
            };

    private Shapes() {}

    static long of(Class<?> type) {
        return SHAPES.get(type).number();
    }

    static void demand(Class<?> type, long stored) throws InvalidClassException {
        if (stored != of(type)) {
            throw new InvalidClassException(type.getName(), "its fields have changed");
        }
    }

    /// The same within Java's serialisation. There a class may begin to declare the version that
    /// Java had computed for it.
    static void demandUnlessDeclared(Class<?> type, long stored) throws InvalidClassException {
        if (!SHAPES.get(type).isCheckedByJava()) {
            demand(type, stored);
        }
    }

    static boolean isOfJdk(Class<?> type) {
        var loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }

    /// The fields that hold the content of an object, without those of superclasses.
    static List<Field> fields(Class<?> type) {
        return Arrays.stream(type.getDeclaredFields())
                .filter(field ->
                        (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                .sorted(Comparator.comparing(Field::getName))
                .toList();
    }

    private static long ofFields(Class<?> type) {
        var text =
                fields(type).stream()
                        .map(field -> field.getName() + " " + field.getGenericType().getTypeName())
                        .collect(Collectors.joining(";", type.getSuperclass() + ":", ""));
        return ByteBuffer.wrap(Fingerprint.sha256().digest(text.getBytes(UTF_8))).getLong();
    }

    private static Optional<Long> declaredVersion(Class<?> type) {
        try {
            var field = type.getDeclaredField("serialVersionUID");
            return Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()
                    ? Optional.of(field.getLong(null))
                    : Optional.empty();
        } catch (ReflectiveOperationException | IllegalArgumentException undeclared) {
            return Optional.empty();
        }
    }
}
