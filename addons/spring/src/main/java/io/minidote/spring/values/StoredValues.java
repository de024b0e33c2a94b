package io.minidote.spring.values;

import io.minidote.api.Codec;
import io.minidote.base.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/// Converts objects of any class to bytes: by the program's bean `minidoteValueCodec`, or else as
/// JSON with the names of the classes.
///
/// Every client that may write to the database can choose those names. So only harmless classes and
/// those of trusted packages are created.
public final class StoredValues {

    private static final Logger LOG = LoggerFactory.getLogger(StoredValues.class);

    private static final String BEAN = "minidoteValueCodec";

    private static final String HARMLESS =
            "java\\.lang\\.(Object|String|Boolean|Character|Byte|Short|Integer|Long|Float|Double)"
                    + "|java\\.(time\\.\\w+|math\\.Big\\w+|net\\.URI|sql\\.(Date|Time|Timestamp))"
                    + "|java\\.util\\.(UUID|Date|Locale|Currency|(concurrent\\.)?\\w*(List|Set|Map|Deque)"
                    + "|(Arrays|Collections|ImmutableCollections)\\$\\w+)"
                    + "|org\\.springframework\\.(util\\.LinkedMultiValueMap|web\\.servlet\\.FlashMap)"
                    + "|org\\.springframework\\.security\\.[\\w.]+Exception";

    private final Codec<Object> codec;

    private StoredValues(Codec<Object> codec) {
        this.codec = codec;
    }

    /// @throws IllegalStateException if the program has neither a codec nor Jackson
    @SuppressWarnings("unchecked") // a wrong codec fails at its first value
    public static StoredValues of(ApplicationContext context) {
        return new StoredValues(
                context.containsBean(BEAN) ? context.getBean(BEAN, Codec.class) : json(context));
    }

    private static Codec<Object> json(ApplicationContext context) {
        var classes = context.getClassLoader();
        // Under Boot 3, minidote-http brings a Jackson 3 whose annotations are too old for beans.
        var isBoot3 = String.valueOf(SpringBootVersion.getVersion()).startsWith("3.");
        if (!isBoot3 && ClassUtils.isPresent("tools.jackson.databind.ObjectMapper", classes)) {
            return Jackson3Codec.of(trusted(context));
        }
        if (ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", classes)) {
            return Jackson2Codec.of(trusted(context));
        }
        throw new IllegalStateException(
                "Minidote stores cached values and web sessions as JSON: add the dependency"
                        + " spring-boot-starter-json, or a Codec<Object> as the bean minidoteValueCodec. With"
                        + " spring.cache.type=simple, caches stay in a local map");
    }

    /// The names of the classes that may be created, and of arrays of them.
    private static Pattern trusted(ApplicationContext context) {
        var packages =
                new ArrayList<>(
                        Binder.get(context.getEnvironment())
                                .bind("minidote.trusted-packages", Bindable.listOf(String.class))
                                .orElseGet(List::of));
        var beans = context.getAutowireCapableBeanFactory();
        if (AutoConfigurationPackages.has(beans)) {
            packages.addAll(AutoConfigurationPackages.get(beans));
        }
        var own =
                packages.stream()
                        .map(name ->
                                name.isEmpty()
                                        ? "|[\\w$]+"
                                        : "|" + Pattern.quote(name + ".") + "[^<;]+")
                        .collect(Collectors.joining());
        return Pattern.compile("\\[+[ZBCSIJFD]|(\\[+L)?(" + HARMLESS + own + ");?");
    }

    /// Also reads the bytes back: a class that can only be written would silently lose its values.
    ///
    /// @throws IllegalArgumentException if the value can't be written or read
    public Bytes encode(Object value) {
        try {
            var bytes = codec.encode(value);
            var stored = Bytes.copyOf(bytes);
            codec.decode(bytes);
            return stored;
        } catch (IOException | RuntimeException failed) {
            throw new IllegalArgumentException(
                    ("a %s can't be stored and read again. If it has classes of other packages, name"
                                    + " them in minidote.trusted-packages; for another format than JSON, define a"
                                    + " Codec<Object> as the bean minidoteValueCodec. The cause: %s")
                            .formatted(value.getClass().getName(), failed.getMessage()),
                    failed);
        }
    }

    /// Empty if the bytes can't be read, as after a change of their class.
    ///
    /// @param owner names the value in the log
    public Optional<Object> decode(Bytes bytes, String owner) {
        try {
            return Optional.of(codec.decode(bytes.toArray()));
        } catch (IOException | RuntimeException failed) {
            LOG.warn("{} can't be read, and counts as missing: {}", owner, failed.getMessage());
            return Optional.empty();
        }
    }
}
