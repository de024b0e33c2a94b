package io.minidote.spring.values;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/// Compares a value with the copy that JSON has made of it, field by field. Most classes have no
/// `equals`, or one that compares only an id.
final class CopyCheck {

    private final Set<Class<?>> classes = new LinkedHashSet<>();
    private String difference = "";

    private CopyCheck() {}

    /// @return the classes outside the JDK that hold the content
    /// @throws IOException if the copy differs in a class or in content
    static Set<Class<?>> demandEqual(Object value, Object copy) throws IOException {
        var check = new CopyCheck();
        if (!check.isEqual(value, copy)) {
            throw new IOException("JSON changes " + check.difference);
        }
        return check.classes;
    }

    static boolean areEqual(@Nullable Object value, @Nullable Object copy) {
        return new CopyCheck().isEqual(value, copy);
    }

    private boolean isEqual(@Nullable Object value, @Nullable Object copy) {
        if (value == null || copy == null || value == copy) {
            return value == copy;
        }
        var type = value.getClass();
        difference = "a " + type.getName();
        if (!type.equals(copy.getClass()) && !areViews(value, copy)) {
            return false;
        }
        if (type.isArray()) {
            return type.componentType().isPrimitive()
                    ? Objects.deepEquals(value, copy)
                    : inOrder(elements(value), elements(copy));
        }
        if (value instanceof Enum<?>) {
            return value.equals(copy);
        }
        for (; !Shapes.isOfJdk(type); type = type.getSuperclass()) {
            if (!haveEqualFields(type, value, copy)) {
                return false;
            }
        }
        return type == Object.class || type == Record.class || haveEqualContent(value, copy);
    }

    /// Jackson replaces one hidden class of collections by another, such as that of `List.of`.
    private static boolean areViews(Object value, Object copy) {
        return Shapes.isOfJdk(value.getClass())
                && !Modifier.isPublic(value.getClass().getModifiers())
                && (value instanceof List && copy instanceof List
                        || value instanceof Set && copy instanceof Set
                        || value instanceof Map && copy instanceof Map);
    }

    private boolean haveEqualFields(Class<?> type, Object value, Object copy) {
        classes.add(type);
        for (var field : Shapes.fields(type)) {
            if (!field.trySetAccessible()
                    || !isEqual(
                            ReflectionUtils.getField(field, value),
                            ReflectionUtils.getField(field, copy))) {
                difference = "the field %s of %s".formatted(field.getName(), type.getName());
                return false;
            }
        }
        return true;
    }

    /// The JDK hides the fields of its classes.
    private boolean haveEqualContent(Object value, Object copy) {
        if (!Objects.equals(comparator(value), comparator(copy))) {
            return false;
        }
        return switch (value) {
            case Optional<?> one -> isEqual(one.orElse(null), ((Optional<?>) copy).orElse(null));
            case SequencedCollection<?> all -> inOrder(all, (Collection<?>) copy);
            case SequencedMap<?, ?> all -> inOrder(all.entrySet(), ((Map<?, ?>) copy).entrySet());
            case Set<?> all -> inAnyOrder(all, (Set<?>) copy);
            case Collection<?> all -> inOrder(all, (Collection<?>) copy);
            case Map<?, ?> all -> inAnyOrder(all.entrySet(), ((Map<?, ?>) copy).entrySet());
            case Map.Entry<?, ?> entry -> areEqualElements(entry, copy);
            case AtomicReference<?> one -> isEqual(one.get(), ((AtomicReference<?>) copy).get());
            case Number _, CharSequence _, AtomicBoolean _, Throwable _ ->
                    value.toString().equals(copy.toString());
            default -> value.equals(copy);
        };
    }

    private static @Nullable Object comparator(Object value) {
        return switch (value) {
            case SortedSet<?> set -> set.comparator();
            case SortedMap<?, ?> map -> map.comparator();
            default -> null;
        };
    }

    private boolean areEqualElements(@Nullable Object value, @Nullable Object copy) {
        return value instanceof Map.Entry<?, ?> entry
                        && Shapes.isOfJdk(entry.getClass())
                        && copy instanceof Map.Entry<?, ?> other
                ? isEqual(entry.getKey(), other.getKey())
                        && isEqual(entry.getValue(), other.getValue())
                : isEqual(value, copy);
    }

    private boolean inOrder(Collection<?> values, Collection<?> copies) {
        if (values.size() != copies.size()) {
            return false;
        }
        var next = copies.iterator();
        for (var value : values) {
            if (!areEqualElements(value, next.next())) {
                return false;
            }
        }
        return true;
    }

    /// Elements with an `equals` are found by it. The others are compared with all that remain.
    private boolean inAnyOrder(Set<?> values, Set<?> copies) {
        var byKey = new HashMap<@Nullable Object, @Nullable Object>();
        copies.forEach(copy -> byKey.put(key(copy), copy));
        var unmatched = new ArrayList<@Nullable Object>();
        for (var value : values) {
            if (!byKey.containsKey(key(value))) {
                unmatched.add(value);
            } else if (!areEqualElements(value, byKey.remove(key(value)))) {
                return false;
            }
        }
        var remaining = new ArrayList<>(byKey.values());
        for (var value : unmatched) {
            var i = 0;
            while (i < remaining.size() && !areEqualElements(value, remaining.get(i))) {
                i++;
            }
            if (i == remaining.size()) {
                return false;
            }
            remaining.remove(i);
        }
        return remaining.isEmpty();
    }

    private static @Nullable Object key(@Nullable Object element) {
        return element instanceof Map.Entry<?, ?> entry ? entry.getKey() : element;
    }

    private static List<@Nullable Object> elements(Object array) {
        return Arrays.asList((Object[]) array);
    }
}
