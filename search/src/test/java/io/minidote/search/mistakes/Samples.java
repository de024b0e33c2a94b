package io.minidote.search.mistakes;

import io.minidote.api.Codec;
import io.minidote.api.Distinct;
import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.BitField;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Decimal;
import io.minidote.crdt.Elements;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Registers;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.link.MemoryNetwork;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.RequestId;
import io.minidote.replica.Watched;
import io.minidote.search.SearchQuery;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import java.lang.reflect.Array;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Valid and mistaken arguments for each type of parameter.
final class Samples {

    /// A mistaken argument.
    ///
    /// @param isNull whether it is or contains null, so that the call must throw
    record Mistake(String label, boolean isNull, @Nullable Object value) {}

    static final Key<?, ?, ?> COUNTER =
            new Key<>(Bytes.of("0"), Bytes.of("counter"), ResettableCounter.TYPE);

    private static final Object INCREMENT = new ResettableCounter.Operation.Increment(1);
    private static final Field<?, ?, ?> FIELD = new Field<>(Bytes.of("1"), ResettableCounter.TYPE);
    private static final ReplicaId STRANGER = new ReplicaId("stranger", 1);

    private final Map<Class<?>, Supplier<Object>> valid = new HashMap<>();
    private final Map<Class<?>, List<Object>> extreme = new HashMap<>();

    Samples(Minidote db, Path folder) {
        var self = db.awaitNewest().replicas().getFirst();
        add(long.class, 1L, 0L, -1L, Long.MIN_VALUE, Long.MAX_VALUE);
        add(Long.class, 1L, 0L, -1L, Long.MIN_VALUE, Long.MAX_VALUE);
        add(int.class, 1, 0, -1, Integer.MIN_VALUE, Integer.MAX_VALUE);
        add(double.class, 1.0, -0.0, Double.NaN, Double.MAX_VALUE, Double.NEGATIVE_INFINITY);
        add(float.class, 1f, Float.NaN);
        add(byte.class, (byte) '1');
        add(boolean.class, false);
        add(Number.class, 1L, -1L, Long.MIN_VALUE, Double.NaN, new BigDecimal("1e400"));
        add(BigDecimal.class, BigDecimal.ONE, new BigDecimal("1e2000000000"));
        add(String.class, "1", "", "\0\ud800%s*", "x".repeat(Fixture.LONGEST_VALUE + 1));
        add(Bytes.class, Bytes.of("1"), Bytes.EMPTY, Bytes.copyOf(new byte[] {-1, 0}));
        add(
                Duration.class,
                Duration.ofSeconds(10),
                Duration.ZERO,
                Duration.ofNanos(-1),
                Duration.ofSeconds(Long.MIN_VALUE),
                Duration.ofSeconds(Long.MAX_VALUE));
        add(
                Instant.class,
                Instant.now().plusSeconds(3600),
                Instant.MIN,
                Instant.EPOCH,
                Instant.MAX);
        add(
                VectorClock.class,
                VectorClock.EMPTY,
                VectorClock.EMPTY.with(self, Long.MAX_VALUE),
                VectorClock.EMPTY.with(STRANGER, Long.MAX_VALUE));
        add(ReplicaId.class, self, STRANGER);
        add(Dot.class, new Dot(self, 1));
        add(
                HybridTime.class,
                HybridTime.ZERO,
                HybridTime.at(Instant.parse("2200-01-01T00:00:00Z")));
        add(OptionalLong.class, OptionalLong.empty(), OptionalLong.of(-1));
        add(BitField.class, new BitField(true, 8, 0), new BitField(true, 64, Long.MAX_VALUE));
        add(DataType.class, ResettableCounter.TYPE);
        add(Key.class, COUNTER, new Key<>(Bytes.EMPTY, Bytes.EMPTY, foreignType()));
        add(Field.class, FIELD, new Field<>(Bytes.EMPTY, foreignType()));
        add(Change.class, change(COUNTER, INCREMENT), change(COUNTER, "of another type"));
        add(Field.Change.class, change(FIELD, INCREMENT), change(FIELD, "of another type"));
        add(Watched.class, new Watched.OfBucket(Bytes.of("0")), new Watched.OfBucket(Bytes.EMPTY));
        add(Decimal.class, Decimal.ZERO);
        add(Elements.class, Elements.of(List.of(Bytes.of("1"))));
        add(Registers.class, Registers.of(List.of(Bytes.of("1"))), Registers.NONE);
        add(JsonPlace.class, JsonPlace.ROOT, JsonPlace.ROOT.element(Integer.MIN_VALUE));
        add(JsonText.class, JsonText.of("[1]"), JsonText.NULL);
        add(JsonOperation.class, JsonOperation.RESET);
        add(RecursiveResetMap.Operation.class, new RecursiveResetMap.Operation.Reset());
        add(Configuration.class, Configuration.defaults().with(Setting.DATA_DIR, folder));
        add(Setting.class, Setting.NODE_NAME);
        add(Path.class, folder);
        add(SearchQuery.class, SearchQuery.of("*"), SearchQuery.of("").limit(-1, -1));
        add(Minidote.class, db);
        add(Node.class, db.node());
        add(Distinct.class, db.hyperLogLog("0", "distinct"));
        add(PointInTime.class, new PointInTime.At(Instant.now()), new PointInTime.At(Instant.MIN));
        add(Scope.class, Scope.ALL);
        Intent nothing = _ -> new Intent.Outcome.Done(true);
        add(
                Intent.class,
                nothing,
                (Intent) _ -> null,
                (Intent)
                        _ -> {
                            throw new Thrown();
                        });
        add(Batch.class, Batch.of(List.of(nothing)), Batch.of(List.of()), failingBatch());
        add(
                Codec.class,
                Codec.TEXT,
                callback(Codec.class, () -> null),
                failing(Codec.class).get(0));
        valid.put(RequestId.class, () -> RequestId.of(UUID.randomUUID().toString()));
        valid.put(MemoryNetwork.class, MemoryNetwork::new);
        valid.put(ByteBuffer.class, () -> ByteBuffer.allocate(64));
        valid.put(CRC32C.class, CRC32C::new);
    }

    private void add(Class<?> type, Object sample, Object... extremes) {
        valid.put(type, () -> sample);
        extreme.put(type, List.of(extremes));
    }

    /// A new valid argument. Collections and arrays are mutable.
    Object valid(Type type, String name) {
        var raw = raw(type);
        if (raw == String.class && name.equals("path")) {
            return "$";
        } else if (raw == ReplicaId.class && name.equals("to")) {
            return STRANGER;
        } else if (valid.containsKey(raw)) {
            return valid.get(raw).get();
        } else if (raw == Object.class) {
            return name.equals("operation") ? INCREMENT : "1";
        } else if (raw.isEnum()) {
            return raw.getEnumConstants()[0];
        } else if (raw == Optional.class) {
            return Optional.empty();
        } else if (raw == Map.Entry.class) {
            return new AbstractMap.SimpleEntry<>(Bytes.of("1"), Bytes.of("1"));
        } else if (isContainer(raw)) {
            return container(type, List.of(valid(element(type), "")));
        } else if (raw.isRecord()) {
            return Calls.construct(raw, this);
        } else if (raw.isInterface() && !raw.isSealed()) {
            return callback(raw, () -> null);
        }
        throw new AssertionError("add a sample of " + type);
    }

    /// Null, and the empty, negative and extreme arguments. For a callback, those that fail.
    List<Mistake> mistakes(Type type) {
        var raw = raw(type);
        var all = new ArrayList<Mistake>();
        if (!raw.isPrimitive()) {
            all.add(new Mistake("null", true, null));
        }
        if (valid.containsKey(raw)) {
            extreme.getOrDefault(raw, List.of()).forEach(value -> all.add(odd(value)));
        } else if (raw == Object.class) {
            all.add(odd(""));
        } else if (raw == Optional.class) {
            mistakes(element(type)).stream()
                    .filter(each -> !each.isNull())
                    .forEach(each -> all.add(odd(Optional.ofNullable(each.value()))));
        } else if (isContainer(raw)) {
            all.add(new Mistake("empty", false, container(type, List.of())));
            for (var each : mistakes(element(type))) {
                var value = container(type, Collections.singletonList(each.value()));
                all.add(new Mistake("[" + each.label() + "]", each.isNull(), value));
            }
        } else if (raw.isRecord()) {
            Calls.variants(raw, this).forEach(value -> all.add(odd(value)));
        } else if (raw.isInterface() && !raw.isSealed() && raw != Map.Entry.class) {
            failing(raw).forEach(value -> all.add(odd(value)));
        }
        return all;
    }

    private static Mistake odd(Object value) {
        var text = value.toString();
        return new Mistake(text.substring(0, Math.min(text.length(), 60)), false, value);
    }

    static boolean isContainer(Class<?> type) {
        return type.isArray()
                || Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type);
    }

    private Object container(Type type, List<?> elements) {
        var raw = raw(type);
        if (raw.isArray()) {
            var array = Array.newInstance(raw.componentType(), elements.size());
            for (var i = 0; i < elements.size(); i++) {
                Array.set(array, i, elements.get(i));
            }
            return array;
        }
        if (!Map.class.isAssignableFrom(raw)) {
            return new ArrayList<>(elements);
        }
        Map<Object, Object> map = raw == SortedMap.class ? new TreeMap<>() : new LinkedHashMap<>();
        var key = ((ParameterizedType) type).getActualTypeArguments()[0];
        elements.forEach(value -> map.put(valid(key, ""), value));
        return map;
    }

    /// The type of the elements, or of the values of a map.
    private static Type element(Type type) {
        return switch (type) {
            case Class<?> array -> array.componentType();
            case GenericArrayType array -> array.getGenericComponentType();
            default -> Arrays.asList(((ParameterizedType) type).getActualTypeArguments()).getLast();
        };
    }

    private static Class<?> raw(Type type) {
        return switch (type) {
            case Class<?> plain -> plain;
            case ParameterizedType generic -> raw(generic.getRawType());
            case GenericArrayType array -> raw(array.getGenericComponentType()).arrayType();
            case WildcardType wildcard -> raw(wildcard.getUpperBounds()[0]);
            default -> Object.class;
        };
    }

    // --- code of the caller

    /// The exception of a callback.
    static final class Thrown extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static List<Object> failing(Class<?> type) {
        return Stream.<Supplier<Throwable>>of(Thrown::new, () -> new AssertionError(new Thrown()))
                .map(thrown -> callback(type, () -> fail(thrown.get())))
                .toList();
    }

    private static Object fail(Throwable thrown) {
        if (thrown instanceof Error error) {
            throw error;
        }
        throw (RuntimeException) thrown;
    }

    private static Object callback(Class<?> type, Supplier<@Nullable Object> body) {
        return Proxy.newProxyInstance(
                Samples.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) ->
                        switch (method.getName()) {
                            case "toString" -> "a " + type.getSimpleName();
                            case "hashCode" -> System.identityHashCode(proxy);
                            case "equals" -> proxy == arguments[0];
                            case "andThen" ->
                                    InvocationHandler.invokeDefault(proxy, method, arguments);
                            default -> {
                                var result = body.get();
                                var returned = method.getReturnType();
                                yield returned.isPrimitive() && returned != void.class
                                        ? Array.get(Array.newInstance(returned, 1), 0)
                                        : result;
                            }
                        });
    }

    private static Batch failingBatch() {
        return new Batch() {
            @Override
            public int size() {
                return 1;
            }

            @Override
            public Intent intent(int index) {
                throw new Thrown();
            }
        };
    }

    /// A program's own implementation of the interface, which no other node could know.
    @SuppressWarnings("unchecked")
    private static DataType<
                    ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            foreignType() {
        return (DataType<ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>)
                Proxy.newProxyInstance(
                        Samples.class.getClassLoader(),
                        new Class<?>[] {DataType.class},
                        (_, method, arguments) -> method.invoke(ResettableCounter.TYPE, arguments));
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    static Change<?, ?, ?> change(Key<?, ?, ?> key, Object operation) {
        return new Change(key, operation);
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    static Field.Change<?, ?, ?> change(Field<?, ?, ?> field, Object operation) {
        return new Field.Change(field, operation);
    }
}
