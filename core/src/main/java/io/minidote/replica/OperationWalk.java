package io.minidote.replica;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.base.NullCheck;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Elements;
import io.minidote.crdt.Registers;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Walks through an operation of any data type. Operations are records of byte strings, numbers,
/// collections and further records, so a new type needs no code here.
public final class OperationWalk {

    private static final ClassValue<List<Method>> COMPONENTS =
            new ClassValue<>() {
                @Override
                protected List<Method> computeValue(Class<?> type) {
                    return Stream.of(type.getRecordComponents())
                            .map(RecordComponent::getAccessor)
                            .map(OperationWalk::opened)
                            .toList();
                }
            };

    private OperationWalk() {}

    /// Passes `item` to `action`, then everything in it, in a fixed order.
    public static void forEach(Object item, Consumer<Object> action) {
        forEach(item, _ -> true, action);
    }

    /// @param enters false for an item that the walk skips with everything in it
    static void forEach(Object item, Predicate<Object> enters, Consumer<Object> action) {
        if (!enters.test(item)) {
            return;
        }
        action.accept(item);
        switch (item) {
            case Bytes _ -> {}
            case Record _ ->
                    COMPONENTS
                            .get(item.getClass())
                            .forEach(each -> forEach(read(each, item), enters, action));
            case Collection<?> all -> all.forEach(each -> forEach(each, enters, action));
            case Map<?, ?> all ->
                    all.forEach((key, value) -> {
                        forEach(key, enters, action);
                        forEach(value, enters, action);
                    });
            case Map.Entry<?, ?> entry -> {
                forEach(entry.getKey(), enters, action);
                forEach(entry.getValue(), enters, action);
            }
            case Optional<?> one -> one.ifPresent(each -> forEach(each, enters, action));
            default -> {}
        }
    }

    private static Method opened(Method accessor) {
        var _ = accessor.trySetAccessible(); // the operations of copies need not be public
        return accessor;
    }

    private static Object read(Method component, Object record) {
        try {
            return NullCheck.of(component.invoke(record), component.getName());
        } catch (ReflectiveOperationException hidden) {
            throw new IllegalStateException(
                    "a part of an operation is not public: " + component, hidden);
        }
    }

    /// Adds operations, keys, or records and lists of them, to a fingerprint. The result is stored:
    /// it depends on the simple names of the records, and must be the same in every release.
    public static Fingerprint addTo(Fingerprint print, Object whole) {
        forEach(
                whole,
                item -> {
                    switch (item) {
                        case Bytes bytes -> print.add(bytes);
                        case Record _ -> print.add(item.getClass().getSimpleName());
                        case Collection<?> all -> print.add(all.size());
                        case Map<?, ?> all -> print.add(all.size());
                        case Map.Entry<?, ?> _ -> {}
                        case Optional<?> one -> print.add(one.isPresent() ? 1 : 0);
                        case DataType<?, ?, ?> type -> print.add(type.name());
                        case Elements elements -> elements.addTo(print);
                        case Registers registers -> print.add(registers.hashCode());
                        default -> print.add(item.toString());
                    }
                });
        return print;
    }
}
