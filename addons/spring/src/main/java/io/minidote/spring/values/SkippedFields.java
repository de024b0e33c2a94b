package io.minidote.spring.values;

import java.io.Externalizable;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.springframework.aop.SpringProxy;
import org.springframework.objenesis.ObjenesisException;
import org.springframework.objenesis.ObjenesisSerializer;
import org.springframework.util.ReflectionUtils;

/// Finds the objects whose content Java's serialisation keeps.
///
/// It skips the fields of a superclass that is not `Serializable`, unless the class writes them
/// itself. That superclass's constructor fills them in the copy, which suits a logger but no id.
final class SkippedFields {

    private static final ClassValue<Predicate<Object>> IS_KEPT =
            new ClassValue<>() {
                @Override
                protected Predicate<Object> computeValue(Class<?> type) {
                    return Serializable.class.isAssignableFrom(type) ? test(type) : _ -> false;
                }
            };

    private SkippedFields() {}

    static boolean isKeptByJava(Object object) {
        return IS_KEPT.get(object.getClass()).test(object);
    }

    private static Predicate<Object> test(Class<?> type) {
        var skipped = of(type);
        if (skipped.isEmpty()) {
            return _ -> true;
        }
        if (!skipped.stream()
                .allMatch(field ->
                        Modifier.isFinal(field.getModifiers()) && field.trySetAccessible())) {
            return _ -> false;
        }
        try {
            var blank = new ObjenesisSerializer(false).newInstance(type);
            return object ->
                    skipped.stream()
                            .allMatch(field ->
                                    CopyCheck.areEqual(
                                            ReflectionUtils.getField(field, object),
                                            ReflectionUtils.getField(field, blank)));
        } catch (ObjenesisException noConstructor) {
            return _ -> false;
        }
    }

    private static List<Field> of(Class<?> type) {
        if (type.isArray()
                || Externalizable.class.isAssignableFrom(type)
                || SpringProxy.class.isAssignableFrom(type)
                || ReflectionUtils.findMethod(type, "writeReplace") != null
                || ReflectionUtils.findMethod(type, "writeObject", ObjectOutputStream.class)
                        != null) {
            return List.of();
        }
        var skipped = new ArrayList<Field>();
        for (var above = type; !Shapes.isOfJdk(above); above = above.getSuperclass()) {
            if (!Serializable.class.isAssignableFrom(above)) {
                skipped.addAll(Shapes.fields(above));
            }
        }
        return skipped;
    }
}
