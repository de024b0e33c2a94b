package io.minidote.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The compiler does not notice a default method that a wrapper fails to forward.
class CuttableLinkTest {

    /// A value for the types of parameters and results that must not be null.
    private static final Map<Class<?>, Object> SAMPLES =
            Map.of(
                    String.class,
                    "b",
                    Bytes.class,
                    Bytes.EMPTY,
                    boolean.class,
                    true,
                    List.class,
                    List.of(),
                    LinkStatus.class,
                    new LinkStatus(new TreeMap<>(), 0, 0, new TreeMap<>(), List.of()));

    private final List<String> calls = new ArrayList<>();
    private final CuttableLink link = new CuttableLink(recording(Link.class));
    private Link.Receiver receiver;

    private <T> T recording(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) -> {
                            calls.add(method.getName());
                            if (method.getName().equals("start")) {
                                receiver = (Link.Receiver) arguments[0];
                            }
                            return SAMPLES.get(method.getReturnType());
                        }));
    }

    @BeforeEach
    void start() throws IOException {
        link.start(recording(Link.Receiver.class));
        calls.clear();
    }

    static Stream<Method> methods() {
        return Stream.of(Link.class, Link.Receiver.class)
                .flatMap(type -> Stream.of(type.getMethods()));
    }

    @ParameterizedTest
    @MethodSource("methods")
    void withoutACutEachMethodIsForwarded(Method method) throws ReflectiveOperationException {
        var target = method.getDeclaringClass() == Link.class ? link : receiver;
        method.invoke(
                target, Arrays.stream(method.getParameterTypes()).map(SAMPLES::get).toArray());
        assertThat(calls).containsExactly(method.getName());
    }
}
