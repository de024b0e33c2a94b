package io.minidote.search.mistakes;

import io.minidote.search.mistakes.Samples.Mistake;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds and makes calls by reflection.
final class Calls {

    /// A call in which one argument is a mistake.
    record Mistaken(Executable callee, int index, Mistake mistake) {

        String parameter() {
            return callee.getParameters()[index].getName();
        }

        Object[] arguments(Samples samples) {
            var arguments = valid(callee, samples);
            arguments[index] = mistake.value();
            return arguments;
        }

        @Override
        public String toString() {
            return "%s with %s = %s".formatted(name(callee), parameter(), mistake.label());
        }
    }

    private Calls() {}

    /// The public constructors and methods of a type, also the inherited ones of Minidote.
    static List<Executable> of(Class<?> type) {
        return Stream.<Executable>concat(
                        Stream.of(type.getConstructors()), Stream.of(type.getMethods()))
                .filter(each -> each.getDeclaringClass().getName().startsWith("io.minidote."))
                .filter(each -> !each.isSynthetic() && !each.getName().equals("equals"))
                .sorted(Comparator.comparing(Executable::toString))
                .toList();
    }

    static boolean needsReceiver(Executable callee) {
        return callee instanceof Method && !Modifier.isStatic(callee.getModifiers());
    }

    static String name(Executable callee) {
        var type = callee.getDeclaringClass();
        var owner = type.getName().substring(type.getPackageName().length() + 1);
        return callee instanceof Method ? owner + "." + callee.getName() : "new " + owner;
    }

    static Object[] valid(Executable callee, Samples samples) {
        return Stream.of(callee.getParameters())
                .map(each -> samples.valid(each.getParameterizedType(), each.getName()))
                .toArray();
    }

    static List<Mistaken> mistaken(Executable callee, Samples samples) {
        var calls = new ArrayList<Mistaken>();
        var parameters = callee.getParameters();
        for (var i = 0; i < parameters.length; i++) {
            for (var mistake : samples.mistakes(parameters[i].getParameterizedType())) {
                calls.add(new Mistaken(callee, i, mistake));
            }
        }
        return calls;
    }

    static @Nullable Object invoke(Executable callee, @Nullable Object receiver, Object[] arguments)
            throws Throwable {
        try {
            return callee instanceof Method method
                    ? method.invoke(receiver, arguments)
                    : ((Constructor<?>) callee).newInstance(arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        } catch (IllegalArgumentException | ReflectiveOperationException failed) {
            throw new AssertionError("the test can't call " + callee, failed);
        }
    }

    static Constructor<?> constructor(Class<?> record) {
        try {
            return record.getDeclaredConstructor(
                    Stream.of(record.getRecordComponents())
                            .map(RecordComponent::getType)
                            .toArray(Class<?>[]::new));
        } catch (NoSuchMethodException impossible) {
            throw new AssertionError(impossible);
        }
    }

    static Object construct(Class<?> record, Samples samples) {
        var constructor = constructor(record);
        try {
            return constructor.newInstance(valid(constructor, samples));
        } catch (ReflectiveOperationException failed) {
            throw new LinkageError("add a sample of " + record, failed);
        }
    }

    /// The records with one extreme component that their constructor accepts.
    static List<Object> variants(Class<?> record, Samples samples) {
        var constructor = constructor(record);
        var variants = new ArrayList<Object>();
        for (var call : mistaken(constructor, samples)) {
            try {
                if (!call.mistake().isNull()) {
                    variants.add(constructor.newInstance(call.arguments(samples)));
                }
            } catch (ReflectiveOperationException _) {
                // refused, so no caller can pass it on
            }
        }
        return variants;
    }
}
