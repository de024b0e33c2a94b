package io.minidote.testing;

import io.minidote.api.Minidote;
import io.minidote.node.Configuration;
import java.lang.reflect.ParameterizedType;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/// Opens the cluster of a test when its first parameter is asked for.
final class ClusterInMemory implements ParameterResolver {

    private static final ExtensionContext.Namespace OURS =
            ExtensionContext.Namespace.create(ClusterInMemory.class);

    /// JUnit closes it with the test that it belongs to.
    private record Cluster(List<Minidote> replicas) implements AutoCloseable {
        @Override
        public void close() {
            replicas.forEach(Minidote::close);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext test) {
        var type = parameter.getParameter().getParameterizedType();
        return type == Minidote.class
                || type instanceof ParameterizedType list
                        && list.getRawType() == List.class
                        && list.getActualTypeArguments()[0] == Minidote.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext test) {
        var replicas =
                test.getStore(OURS)
                        .computeIfAbsent(Cluster.class, _ -> new Cluster(open(test)), Cluster.class)
                        .replicas();
        if (parameter.getParameter().getType() == List.class) {
            return replicas;
        }
        var earlier =
                Arrays.stream(parameter.getDeclaringExecutable().getParameterTypes())
                        .limit(parameter.getIndex())
                        .filter(type -> type == Minidote.class)
                        .count();
        if (earlier >= replicas.size()) {
            throw new ParameterResolutionException(
                    "%s is replica %d of a cluster of %d: name it in @MinidoteTest(replicas = …)"
                            .formatted(parameter.getParameter(), earlier + 1, replicas.size()));
        }
        return replicas.get((int) earlier);
    }

    private static List<Minidote> open(ExtensionContext test) {
        return test.getElement()
                .flatMap(each -> AnnotationSupport.findAnnotation(each, MinidoteTest.class))
                .or(() ->
                        test.getTestClass()
                                .flatMap(each ->
                                        AnnotationSupport.findAnnotation(each, MinidoteTest.class)))
                .map(it ->
                        Minidote.inMemory(
                                List.of(it.replicas()),
                                List.of(it.edges()),
                                Configuration.defaults()))
                .orElseGet(() -> Minidote.inMemory(List.of("minidote")));
    }
}
