package io.minidote.spring.values;

import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;
import org.springframework.util.ClassUtils;

/// Replaces the objects that Java's serialisation can't copy, or should not.
final class StandIns {

    sealed interface StandIn extends Serializable {}

    /// A singleton of the program, such as a service in a `@SessionScope` bean.
    private record OfBean(String name) implements StandIn {}

    private record OfOptional(@Nullable Object content) implements StandIn {}

    private record OfResponse(@Nullable Object body, Map<String, List<String>> headers, int status)
            implements StandIn {}

    /// One of the [BeanHolders].
    private record OfFields(Map<Class<?>, Map<String, @Nullable Object>> classes)
            implements StandIn {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record OfJson(byte[] bytes) implements StandIn {}

    /// The names of the singletons, by identity.
    private record Singletons(int count, Map<Object, String> names) {}

    private static final boolean HAS_WEB =
            ClassUtils.isPresent(
                    "org.springframework.http.ResponseEntity", StandIns.class.getClassLoader());

    private final ConfigurableListableBeanFactory beans;
    private final CheckedJson json;
    private volatile Singletons singletons = new Singletons(0, Map.of());

    StandIns(ConfigurableListableBeanFactory beans, CheckedJson json) {
        this.beans = beans;
        this.json = json;
    }

    /// Whether an object becomes JSON.
    boolean needsJson(Object object) {
        return !SkippedFields.isKeptByJava(object)
                && !(object instanceof Optional)
                && !(HAS_WEB && Responses.isPlain(object))
                && beanName(object) == null
                && !holdsBean(object);
    }

    private boolean holdsBean(Object object) {
        return BeanHolders.isHolder(object, part -> beanName(part) != null);
    }

    Object replace(Object object) throws IOException {
        var name = beanName(object);
        if (name != null) {
            return new OfBean(name);
        } else if (object instanceof Optional<?> optional) {
            return new OfOptional(optional.orElse(null));
        } else if (HAS_WEB && Responses.isPlain(object)) {
            return Responses.replace(object);
        } else if (SkippedFields.isKeptByJava(object)) {
            return object;
        }
        return holdsBean(object)
                ? new OfFields(BeanHolders.fields(object))
                : new OfJson(json.write(object));
    }

    Object resolve(StandIn standIn) throws IOException {
        return switch (standIn) {
            case OfBean(var name) -> beans.getBean(name);
            case OfOptional(var content) -> Optional.ofNullable(content);
            case OfResponse response -> Responses.resolve(response);
            case OfFields(var classes) -> BeanHolders.assemble(classes);
            case OfJson(var bytes) -> json.read(bytes);
        };
    }

    /// A text, a list or an enum constant is a value, even if it is also a bean.
    private @Nullable String beanName(Object object) {
        var type = object.getClass();
        if (object instanceof Enum<?> || Shapes.isOfJdk(type) && object instanceof Serializable) {
            return null;
        }
        var known = singletons;
        var count = beans.getSingletonCount();
        if (known.count() != count) {
            known = new Singletons(count, singletonNames());
            singletons = known;
        }
        return known.names().get(object);
    }

    @SuppressWarnings("IdentityHashMapUsage") // the record needs only a map
    private Map<Object, String> singletonNames() {
        var names = new IdentityHashMap<Object, String>();
        for (var name : beans.getSingletonNames()) {
            if (!beans.isCurrentlyInCreation(name)) {
                var bean = beans.getSingleton(name);
                if (!(bean instanceof FactoryBean<?> factory)) {
                    names.put(bean, name);
                } else if (factory.isSingleton()) {
                    addProduct(names, name);
                }
            }
        }
        return names;
    }

    /// Repositories of Spring Data and scoped proxies are the products of factories.
    private void addProduct(Map<Object, String> names, String factory) {
        try {
            names.put(beans.getBean(factory), factory);
        } catch (BeansException unavailable) {
            // No value can refer to it.
        }
    }

    /// A class of its own, because spring-web is optional.
    private static final class Responses {
        static boolean isPlain(Object object) {
            return object.getClass() == ResponseEntity.class;
        }

        static OfResponse replace(Object object) {
            var response = (ResponseEntity<?>) object;
            var headers = new LinkedHashMap<String, List<String>>();
            response.getHeaders()
                    .forEach((name, values) -> headers.put(name, new ArrayList<>(values)));
            return new OfResponse(response.getBody(), headers, response.getStatusCode().value());
        }

        static Object resolve(OfResponse response) {
            var headers = new HttpHeaders();
            response.headers().forEach(headers::put);
            return ResponseEntity.status(response.status()).headers(headers).body(response.body());
        }
    }
}
