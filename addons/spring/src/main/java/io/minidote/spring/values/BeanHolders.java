package io.minidote.spring.values;

import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/// Takes apart the objects that are not `Serializable` and refer to a singleton bean. JSON would
/// give each of them a copy of that bean.
final class BeanHolders {

    /// The number of objects after which a search ends.
    private static final int MAX_VISITED = 10_000;

    private BeanHolders() {}

    /// An object that refers to itself is none, because its fields have to exist before it does.
    static boolean isHolder(Object object, Predicate<Object> isBean) {
        if (!isPlain(object.getClass())) {
            return false;
        }
        var holdsBean = false;
        var visited = Collections.newSetFromMap(new IdentityHashMap<>());
        var waiting = new ArrayDeque<>(parts(object));
        while (!waiting.isEmpty() && visited.size() < MAX_VISITED) {
            var next = waiting.remove();
            if (isBean.test(next)) {
                holdsBean = true;
            } else if (visited.add(next)) {
                waiting.addAll(parts(next));
            }
        }
        return holdsBean && !visited.contains(object);
    }

    /// The values by class and by the name of the field. The object's own class comes first.
    static Map<Class<?>, Map<String, @Nullable Object>> fields(Object holder) {
        var classes = new LinkedHashMap<Class<?>, Map<String, @Nullable Object>>();
        for (var type = holder.getClass(); type != Object.class; type = type.getSuperclass()) {
            var values = new LinkedHashMap<String, @Nullable Object>();
            Shapes.fields(type).forEach(field -> values.put(field.getName(), read(field, holder)));
            classes.put(type, values);
        }
        return classes;
    }

    static Object assemble(Map<Class<?>, Map<String, @Nullable Object>> classes) {
        var holder = TypedJson.allocate(classes.keySet().iterator().next());
        for (var part : classes.entrySet()) {
            for (var field : Shapes.fields(part.getKey())) {
                if (part.getValue().containsKey(field.getName())) {
                    field.setAccessible(true);
                    ReflectionUtils.setField(field, holder, part.getValue().get(field.getName()));
                }
            }
        }
        return holder;
    }

    /// Whether reflection can fill all fields of a class.
    private static boolean isPlain(Class<?> type) {
        var above = type;
        while (!Shapes.isOfJdk(above)) {
            above = above.getSuperclass();
        }
        return above == Object.class && type != Object.class && !type.isHidden();
    }

    private static List<Object> parts(Object object) {
        var parts = new ArrayList<@Nullable Object>();
        if (object instanceof Object[] array) {
            parts.addAll(Arrays.asList(array));
        } else if (Shapes.isOfJdk(object.getClass())) {
            switch (object) {
                case Collection<?> all -> parts.addAll(all);
                case Map<?, ?> all -> parts.addAll(all.values());
                case Optional<?> one -> parts.add(one.orElse(null));
                default -> {}
            }
        } else if (!(object instanceof Enum<?>)) {
            for (var type = object.getClass(); !Shapes.isOfJdk(type); type = type.getSuperclass()) {
                Shapes.fields(type).stream()
                        .filter(field -> !field.getType().isPrimitive() && field.trySetAccessible())
                        .forEach(field -> parts.add(read(field, object)));
            }
        }
        return parts.stream().filter(Objects::nonNull).toList();
    }

    private static @Nullable Object read(Field field, Object owner) {
        field.setAccessible(true);
        return ReflectionUtils.getField(field, owner);
    }
}
