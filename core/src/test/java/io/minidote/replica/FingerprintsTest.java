package io.minidote.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Decimal;
import io.minidote.crdt.Elements;
import io.minidote.crdt.Key;
import io.minidote.crdt.Registers;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.json.path.PathOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The fingerprint of a request with an id is stored with its reply. It depends on the names and
/// components of the records in its operations. If a release computes another one, it refuses the
/// repetition of a request as a different request.
class FingerprintsTest {

    private static final Path PINNED = Path.of("src/test/bytes/fingerprints.txt");
    private static final Bytes WORD = Bytes.of("ab");

    private static final Map<Class<?>, List<?>> SAMPLES =
            Map.ofEntries(
                    Map.entry(Bytes.class, List.of(WORD)),
                    Map.entry(String.class, List.of("b")),
                    Map.entry(boolean.class, List.of(true)),
                    Map.entry(int.class, List.of(5)),
                    Map.entry(long.class, List.of(7L)),
                    Map.entry(double.class, List.of(1.5)),
                    Map.entry(Number.class, List.of(9L)),
                    Map.entry(
                            OptionalLong.class, List.of(OptionalLong.of(3), OptionalLong.empty())),
                    Map.entry(
                            Decimal.class,
                            List.of(Decimal.of(new BigDecimal("2.50")).orElseThrow())),
                    Map.entry(Elements.class, List.of(Elements.of(List.of(WORD, Bytes.of("c"))))),
                    Map.entry(Registers.class, List.of(Registers.of(List.of(WORD)))),
                    Map.entry(JsonPlace.class, List.of(JsonPlace.ROOT.member(WORD).element(1))),
                    Map.entry(JsonText.class, List.of(JsonText.of("[1]"))),
                    Map.entry(DataType.class, List.of(ResettableCounter.TYPE)),
                    Map.entry(Object.class, List.of(new ResettableCounter.Operation.Increment(1))));

    /// `-Dminidote.rewrite=true` adds the lines of new operations. It changes no line.
    @Test
    void everyOperationKeepsItsFingerprint() throws IOException {
        var computed = fingerprints();
        var pinned = new TreeSet<>(Files.readAllLines(PINNED));
        assertThat(computed).containsAll(pinned);
        if (Boolean.getBoolean("minidote.rewrite")) {
            Files.write(PINNED, computed);
        } else {
            assertThat(pinned)
                    .as("pin new operations with -Dminidote.rewrite=true")
                    .containsAll(computed);
        }
    }

    private static Set<String> fingerprints() {
        var lines = new TreeSet<String>();
        DataTypes.ALL.forEach(entry -> lines.addAll(fingerprints(entry.type())));
        return lines;
    }

    @SuppressWarnings("unchecked") // the samples are of the class that the state names
    private static <S extends Crdt<S, O, E>, O, E> List<String> fingerprints(
            DataType<S, O, E> type) {
        var contract =
                Stream.of(type.empty().getClass().getGenericInterfaces())
                        .filter(each -> raw(each) == Crdt.class)
                        .findFirst()
                        .orElseThrow();
        var lines = new ArrayList<String>();
        for (var operation : samples(argument(contract, 1), List.of())) {
            var change = new Change<>(new Key<>(Bytes.of("0"), WORD, type), (O) operation);
            var print = OperationWalk.addTo(new Fingerprint(), List.of(change)).finish();
            lines.add(
                    "%s %s %s"
                            .formatted(
                                    type.name(),
                                    operation.getClass().getSimpleName(),
                                    print.text()));
        }
        return lines;
    }

    /// Values of a type, among which each record and constant that it can contain occurs.
    ///
    /// @param outer the records around it; a record does not contain itself
    private static List<?> samples(Type type, List<Class<?>> outer) {
        var raw = raw(type);
        if (SAMPLES.containsKey(raw)) {
            return SAMPLES.get(raw);
        } else if (raw == JsonOperation.Derived.class) {
            return samples(PathOperation.class, outer);
        } else if (raw.isEnum()) {
            return List.of(raw.getEnumConstants());
        } else if (raw.isRecord()) {
            return outer.contains(raw) ? List.of() : records(raw, outer);
        } else if (raw.isSealed()) {
            return Stream.of(raw.getPermittedSubclasses())
                    .flatMap(each -> samples(each, outer).stream())
                    .toList();
        }
        assertThat(type).as("a type without samples").isInstanceOf(ParameterizedType.class);
        var arguments = ((ParameterizedType) type).getActualTypeArguments();
        return samples(arguments[arguments.length - 1], outer).stream()
                .map(each -> around(raw, each))
                .toList();
    }

    private static Object around(Class<?> container, Object value) {
        return Map.<Class<?>, Object>of(
                        List.class, List.of(value),
                        Optional.class, Optional.of(value),
                        Map.class, Map.of(WORD, value),
                        Map.Entry.class, Map.entry(WORD, value))
                .getOrDefault(container, "no sample of " + container);
    }

    /// The first samples of all components, and then each other sample of one component.
    private static List<Object> records(Class<?> record, List<Class<?>> outer) {
        var path = Stream.concat(outer.stream(), Stream.of(record)).toList();
        var choices =
                Stream.of(record.getRecordComponents())
                        .map(each -> samples(each.getGenericType(), path))
                        .toList();
        var first = choices.stream().map(List::getFirst).toArray();
        var made = new ArrayList<>(List.of(construct(record, first)));
        for (var i = 0; i < first.length; i++) {
            for (var choice : choices.get(i).subList(1, choices.get(i).size())) {
                var components = first.clone();
                components[i] = choice;
                made.add(construct(record, components));
            }
        }
        return made;
    }

    private static Object construct(Class<?> record, Object[] components) {
        var types = Stream.of(record.getRecordComponents()).map(RecordComponent::getType);
        try {
            return record.getConstructor(types.toArray(Class<?>[]::new)).newInstance(components);
        } catch (ReflectiveOperationException failed) {
            throw new LinkageError("no sample of " + record, failed);
        }
    }

    private static Class<?> raw(Type type) {
        return switch (type) {
            case Class<?> plain -> plain;
            case ParameterizedType generic -> raw(generic.getRawType());
            default -> Object.class;
        };
    }

    private static Type argument(Type generic, int index) {
        return ((ParameterizedType) generic).getActualTypeArguments()[index];
    }
}
