package io.minidote.spring.values;

import io.minidote.api.Codec;
import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.base.Bytes;
import io.minidote.node.Setting;
import io.minidote.spring.store.SessionTimeout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/// Converts objects of any class to bytes: by the program's bean `minidoteValueCodec`, or else as
/// [SignedValues].
public final class StoredValues {

    private static final Logger LOG = LoggerFactory.getLogger(StoredValues.class);

    private static final String BEAN = "minidoteValueCodec";

    /// Unsigned JSON may name these classes, and those of trusted packages.
    private static final String HARMLESS =
            "java\\.lang\\.(Object|String|Boolean|Character|Byte|Short|Integer|Long|Float|Double)"
                    + "|java\\.(time\\.\\w+|math\\.Big\\w+|net\\.URI|sql\\.(Date|Time|Timestamp))"
                    + "|java\\.util\\.(UUID|Date|Locale|Currency|(concurrent\\.)?\\w*(List|Set|Map|Deque)"
                    + "|(Arrays|Collections|ImmutableCollections)\\$\\w+)"
                    + "|org\\.springframework\\.(util\\.LinkedMultiValueMap|web\\.servlet\\.FlashMap)"
                    + "|org\\.springframework\\.security\\.[\\w.]+Exception";

    private final ValueFormat format;

    /// A signed value is valid only at the place for which it was written.
    private final Bytes place;

    private StoredValues(ValueFormat format, Bytes place) {
        this.format = format;
        this.place = place;
    }

    public static StoredValues of(ApplicationContext context) {
        var node = context.getBean(Minidote.class).node();
        return of(context, () -> node.view().level());
    }

    /// @param level the format level that every member accepts
    @SuppressWarnings("unchecked") // a wrong codec fails at its first value
    public static StoredValues of(ApplicationContext context, IntSupplier level) {
        return new StoredValues(
                context.containsBean(BEAN)
                        ? new ValueFormat.OfProgram(context.getBean(BEAN, Codec.class))
                        : signed(context, level),
                Bytes.EMPTY);
    }

    static SigningKeys keys(ApplicationContext context) {
        var node = context.getBean(Minidote.class).node();
        return keys(context, () -> node.view().level());
    }

    private static SigningKeys keys(ApplicationContext context, IntSupplier level) {
        var idle = SessionTimeout.of(context.getEnvironment());
        return new SigningKeys(context.getBean(Minidote.class), level, idle);
    }

    /// Names a place by a bucket, a key, and a part of that key.
    public static Bytes place(Bytes bucket, Bytes key, Bytes part) {
        var place =
                ByteBuffer.allocate(
                        2 * Integer.BYTES + bucket.length() + key.length() + part.length());
        place.putInt(bucket.length()).putInt(key.length());
        return Bytes.owning(
                place.put(bucket.asBuffer()).put(key.asBuffer()).put(part.asBuffer()).array());
    }

    /// The values at a [#place].
    public StoredValues at(Bytes place) {
        return new StoredValues(format, place);
    }

    /// @throws NotDone if the node can't store the key for signatures
    public Sealer sealer() {
        return format.sealer();
    }

    /// All classes come from the context's loader. That of a thread may be another, as with
    /// DevTools.
    private static ValueFormat signed(ApplicationContext context, IntSupplier level) {
        var db = context.getBean(Minidote.class);
        var classes =
                Objects.requireNonNullElse(
                        context.getClassLoader(), StoredValues.class.getClassLoader());
        var styles = jsonStyles(trusted(context), classes);
        var json = new CheckedJson(styles, classes);
        var beans = (ConfigurableListableBeanFactory) context.getAutowireCapableBeanFactory();
        var standIns = new StandIns(beans, json);
        var limit = db.node().configuration().get(Setting.LIMIT_VALUE);
        return new SignedValues(
                keys(context, level),
                standIns,
                new Serialisation(standIns, classes, limit),
                json,
                styles.isEmpty() ? Optional.empty() : Optional.of(styles.getLast()));
    }

    /// JSON of the fields, and JSON of the properties; none without Jackson.
    private static List<Codec<Object>> jsonStyles(Pattern trusted, ClassLoader classes) {
        // Under Boot 3, minidote-http brings a Jackson 3 whose annotations are too old for beans.
        var isBoot3 = String.valueOf(SpringBootVersion.getVersion()).startsWith("3.");
        if (!isBoot3 && ClassUtils.isPresent("tools.jackson.databind.ObjectMapper", classes)) {
            return Jackson3Codec.styles(trusted, classes);
        }
        return ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", classes)
                ? Jackson2Codec.styles(trusted, classes)
                : List.of();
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

    /// @throws IllegalArgumentException if the value would not come back as it is
    /// @throws NotDone if the node can't store the key for signatures
    public Bytes encode(Object value) {
        try {
            return Bytes.copyOf(format.write(value, place));
        } catch (NotDone refused) {
            throw refused;
        } catch (IOException | RuntimeException | LinkageError | StackOverflowError failed) {
            throw new IllegalArgumentException(
                    ("a %s can't be stored and read again: %s. Make its classes Serializable, or"
                                    + " define a Codec<Object> as the bean minidoteValueCodec")
                            .formatted(value.getClass().getName(), failed),
                    failed);
        }
    }

    /// Bytes that change when the object does; empty if it can't be stored.
    public Bytes content(Object value) {
        try {
            return Bytes.copyOf(format.content(value));
        } catch (IOException | RuntimeException | LinkageError | StackOverflowError unwritable) {
            return Bytes.EMPTY;
        }
    }

    /// Empty if the bytes can't be read, as after a change of their class.
    ///
    /// @param owner names the value in the log
    public Optional<Object> decode(Bytes bytes, String owner) {
        return decode(bytes, Bytes.EMPTY, owner);
    }

    /// The same for a value that may have a seal.
    public Optional<Object> decode(Bytes bytes, Bytes seal, String owner) {
        return decode(bytes, seal, owner, false);
    }

    /// The same for a value that can be computed again. It also counts as missing if it is
    /// doubtful.
    public Optional<Object> decodeCached(Bytes bytes, String owner) {
        return decode(bytes, Bytes.EMPTY, owner, true);
    }

    private Optional<Object> decode(Bytes bytes, Bytes seal, String owner, boolean isDisposable) {
        try {
            return Optional.of(format.read(bytes.toArray(), place, seal, isDisposable));
        } catch (NotDone notServing) {
            throw notServing;
        } catch (IOException | RuntimeException | LinkageError | StackOverflowError failed) {
            LOG.warn("{} can't be read, and counts as missing: {}", owner, failed.getMessage());
            return Optional.empty();
        }
    }
}
