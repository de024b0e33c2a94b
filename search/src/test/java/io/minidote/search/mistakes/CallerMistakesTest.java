package io.minidote.search.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.api.Codec;
import io.minidote.api.Database;
import io.minidote.api.Earlier;
import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.api.RateLimit;
import io.minidote.api.Transaction;
import io.minidote.api.TypedMap;
import io.minidote.api.TypedValue;
import io.minidote.base.Bytes;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.node.WrongConfiguration;
import io.minidote.search.Search;
import io.minidote.search.SearchQuery;
import io.minidote.search.mistakes.Calls.Mistaken;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A caller's mistake harms only that call. The test finds the public methods of the supported
/// types by reflection, so it covers new ones, too.
@Tag("slow")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CallerMistakesTest {

    private static final Pattern SUPPORTED_ROW =
            Pattern.compile("(?m)^\\| `(io\\.minidote\\.[a-z.]+)` \\|(.*)\\|$");
    private static final Pattern NAME = Pattern.compile("`(\\w+)`");

    private static final Set<Class<?>> STATELESS =
            Set.of(Configuration.class, Setting.class, Codec.class);

    @TempDir private Path folder;
    private Fixture fixture;
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private int calls;

    @BeforeEach
    void open() {
        fixture = new Fixture(folder);
    }

    @AfterEach
    void close() {
        fixture.close();
        assertThat(String.join("\n", faults)).isEmpty();
    }

    @Test
    void wrongArgumentsHarmOnlyTheirCall() throws Throwable {
        for (var type : supportedTypes()) {
            for (var callee : Calls.of(type)) {
                for (var call : Calls.mistaken(callee, fixture.samples)) {
                    // With any deadline, a node would leave its cluster.
                    if (call.mistake().isNull() || !callee.getName().equals("leave")) {
                        make(type, call, fixture.db);
                    }
                    if (Fixture.factory(type).isPresent() && !call.mistake().isNull()) {
                        try (var transaction = fixture.db.transaction()) {
                            make(type, call, transaction);
                            transaction.commit();
                        }
                    }
                }
            }
            fixture.demandReplicated();
        }
        assertThat(calls).isGreaterThan(2000);
    }

    private void make(Class<?> type, Mistaken call, Database source) throws Throwable {
        var callee = call.callee();
        var receiver = Calls.needsReceiver(callee) ? fixture.receiver(type, source) : null;
        var arguments = call.arguments(fixture.samples);
        var isValue = isValue(type);
        attempt(
                call,
                isValue,
                () -> {
                    var result = Calls.invoke(callee, receiver, arguments);
                    if (call.mistake().isNull() && !isValue) {
                        faults.add(call + " is accepted");
                    }
                    use(result);
                });
        if (receiver instanceof AutoCloseable opened && !isShared(opened)) {
            opened.close();
        }
    }

    /// Values can't reach a node by their own methods, and their indexes are checked by the JVM.
    private static boolean isValue(Class<?> type) {
        return type.getPackageName().matches("io\\.minidote\\.(base|clock|limit)")
                || type.getName().matches(".*\\.(BitField|WatchEvent|Field.Effect).*");
    }

    private interface Attempt {
        void run() throws Throwable;
    }

    private void attempt(Mistaken call, boolean isValue, Attempt attempt) throws IOException {
        calls++;
        try {
            attempt.run();
        } catch (Throwable thrown) {
            if (!isValue && !explains(thrown, call)) {
                faults.add(call + " throws " + thrown + " at " + thrown.getStackTrace()[0]);
            }
        }
        try {
            if (!isValue) {
                fixture.demandServing();
            }
        } catch (NotDone stopped) {
            faults.add(call + " stops a replica: " + stopped + fixture.db.node().failure());
            fixture.close();
            fixture = new Fixture(folder);
        }
    }

    /// Whether an exception tells the caller which argument is wrong.
    private static boolean explains(Throwable thrown, Mistaken call) {
        var message = String.valueOf(thrown.getMessage());
        var name = call.parameter();
        if (call.mistake().isNull()) {
            return thrown instanceof NullPointerException
                    && message.matches("(.* because \")?" + name + "\"? (is|contains) null");
        }
        for (var cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof Samples.Thrown) {
                return true;
            }
        }
        // Only raw types let a program pass an operation of another type.
        var isRaw = name.equals("operation") || call.mistake().label().contains("another type");
        return switch (thrown) {
            case NotDone.Stopped _ -> false;
            case NotDone.Late _ -> message.contains("stranger");
            case NotDone _ -> isRaw || !message.contains("the update threw");
            case ClassCastException _ -> isRaw;
            case WrongConfiguration _ -> true; // it names a setting
            case IllegalArgumentException _ ->
                    message.contains(name)
                            || message.contains(call.mistake().label())
                            || message.matches("a (key or field has the type|request id has) .*");
            case IllegalStateException _ -> message.contains("the codec");
            default -> false;
        };
    }

    /// Makes the calls that would follow, because a mistake may show only then.
    private void use(@Nullable Object result) throws Throwable {
        try {
            switch (result) {
                case CompletableFuture<?> future -> future.join();
                case Stream<?> stream -> stream.forEach(_ -> {});
                case Database database -> database.counter("0", "used").increment(1);
                case RateLimit limit -> limit.take();
                case TypedValue<?> value -> value.get();
                case TypedMap<?, ?> map -> map.entries();
                case SearchQuery query -> Search.open(fixture.db).find("1", "1", query);
                case Optional<?> one -> use(one.orElse(null));
                case Collection<?> all -> {
                    for (var each : all) {
                        use(each);
                    }
                }
                case null, default -> {}
            }
        } catch (CompletionException failed) {
            throw failed.getCause();
        } finally {
            if (result instanceof AutoCloseable opened && !isShared(opened)) {
                opened.close();
            }
        }
    }

    private boolean isShared(Object object) {
        return (object instanceof Minidote db ? db.node() : object) == fixture.db.node();
    }

    @Test
    void wrongOperationsHarmOnlyTheirCall() throws Throwable {
        for (var entry : DataTypes.ALL) {
            for (var operation : operations(entry.type())) {
                for (var call : Calls.mistaken(Calls.constructor(operation), fixture.samples)) {
                    var name = Bytes.of("operation " + calls);
                    Fixture.fill(fixture.db, name.text(), entry.type().empty().getClass());
                    var key = new Key<>(Bytes.of("0"), name, entry.type());
                    attempt(
                            call,
                            false,
                            () -> {
                                var made =
                                        Calls.invoke(
                                                call.callee(),
                                                null,
                                                call.arguments(fixture.samples));
                                fixture.db.update(List.of(Samples.change(key, made)));
                                var _ = fixture.db.read(key).value();
                                fixture.demandReplicated();
                                if (call.mistake().isNull()) {
                                    faults.add(call + " is accepted");
                                }
                            });
                }
            }
            fixture.demandReplicated();
        }
        assertThat(calls).isGreaterThan(300);
    }

    /// A collection may be read only during the call, on the caller's thread. An array may change
    /// afterwards without changing the result.
    @Test
    void argumentsAreCopiedAtTheCall() throws Throwable {
        var types = new ArrayList<>(supportedTypes());
        DataTypes.ALL.forEach(entry -> types.addAll(operations(entry.type())));
        for (var type : types) {
            for (var callee : Calls.of(type)) {
                // Bytes.owning takes its array over, by its contract.
                if (Stream.of(callee.getParameterTypes()).anyMatch(Samples::isContainer)
                        && !callee.getName().matches("owning|load")) {
                    changeAfterCall(type, callee);
                }
            }
        }
        fixture.demandReplicated();
        assertThat(calls).isGreaterThan(60);
    }

    private void changeAfterCall(Class<?> type, Executable callee) throws Throwable {
        calls++;
        var receiver = Calls.needsReceiver(callee) ? fixture.receiver(type, fixture.db) : null;
        var arguments = Calls.valid(callee, fixture.samples);
        var originals = arguments.clone();
        var hasReturned = new AtomicBoolean();
        for (var i = 0; i < arguments.length; i++) {
            var declared = callee.getParameterTypes()[i];
            if (Samples.isContainer(declared) && !declared.isArray()) {
                arguments[i] = watched(declared, arguments[i], callee, hasReturned);
            }
        }
        try {
            var result = Calls.invoke(callee, receiver, arguments);
            hasReturned.set(true);
            var before = content(result);
            Stream.of(originals).forEach(CallerMistakesTest::change);
            if (!content(result).equals(before)) {
                faults.add(Calls.name(callee) + " shares an argument");
            }
            use(result);
            if (receiver instanceof Transaction transaction) {
                transaction.commit();
            }
        } catch (NotDone.Refused | IllegalArgumentException | IndexOutOfBoundsException _) {
            // The samples don't fit each method.
        }
        fixture.demandServing();
    }

    private Object watched(
            Class<?> type, Object collection, Executable callee, AtomicBoolean hasReturned) {
        var caller = Thread.currentThread();
        return Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {type},
                (_, method, arguments) -> {
                    if (hasReturned.get() || Thread.currentThread() != caller) {
                        faults.add(Calls.name(callee) + " reads an argument after the call");
                    }
                    return method.invoke(collection, arguments);
                });
    }

    private static String content(@Nullable Object result) {
        return switch (result) {
            case SearchQuery query -> query.words().toString();
            case Record _, Bytes _ -> result.toString();
            case null, default -> "";
        };
    }

    @SuppressWarnings("unchecked")
    private static void change(Object argument) {
        if (argument instanceof List<?> list && list.getFirst() instanceof Map.Entry<?, ?> entry) {
            ((Map.Entry<Object, Object>) entry).setValue(Bytes.EMPTY);
        } else if (argument.getClass().isArray()) {
            System.arraycopy(
                    Array.newInstance(argument.getClass().componentType(), 1), 0, argument, 0, 1);
        }
    }

    @Test
    void callsAfterCloseReturnOrSayThatTheNodeHasStopped() throws Throwable {
        record Prepared(Executable callee, Object receiver, List<Object> arguments) {}
        var prepared = new ArrayList<Prepared>();
        for (var type : supportedTypes()) {
            for (var callee : isValue(type) ? List.<Executable>of() : Calls.of(type)) {
                if (Calls.needsReceiver(callee) && !type.isRecord() && !STATELESS.contains(type)) {
                    var receiver = fixture.receiver(type, fixture.db);
                    prepared.add(
                            new Prepared(
                                    callee,
                                    receiver,
                                    List.of(Calls.valid(callee, fixture.samples))));
                }
            }
        }
        fixture.close();
        for (var call : prepared) {
            try {
                use(Calls.invoke(call.callee(), call.receiver(), call.arguments().toArray()));
            } catch (NotDone.Stopped _) {
                calls++;
            } catch (IllegalStateException thrown) {
                assertThat(thrown).hasMessage("the node has been started before");
            } catch (RuntimeException thrown) {
                if (!(call.receiver() instanceof Earlier && thrown instanceof NotDone.Refused)) {
                    faults.add(Calls.name(call.callee()) + " throws " + thrown);
                }
            }
        }
        assertThat(calls).isGreaterThan(150);
        assertThatThrownBy(() -> fixture.db.awaitServing(Duration.ZERO))
                .isInstanceOf(NotDone.Stopped.class);
    }

    /// The public types of both packages, and those of the table in docs/java.md.
    private static List<Class<?>> supportedTypes() throws Exception {
        var names = new ArrayList<String>();
        for (var sources :
                List.of(
                        "../node/src/main/java/io/minidote/api",
                        "src/main/java/io/minidote/search")) {
            try (var files = Files.list(Path.of(sources))) {
                files.map(file -> file.toString().replace('/', '.'))
                        .filter(file -> file.matches(".*\\.[A-Z]\\w*\\.java"))
                        .map(file -> file.replaceAll(".*\\.(io\\.minidote.*)\\.java", "$1"))
                        .sorted()
                        .forEach(names::add);
            }
        }
        SUPPORTED_ROW
                .matcher(Files.readString(Path.of("../docs/java.md")))
                .results()
                .forEach(row ->
                        NAME.matcher(row.group(2))
                                .results()
                                .forEach(name -> names.add(row.group(1) + "." + name.group(1))));
        var types = new ArrayList<Class<?>>();
        for (var name : names) {
            addCallable(Class.forName(name), types);
        }
        assertThat(types).contains(Minidote.class, Search.class, Node.class, Key.class);
        return types;
    }

    /// The methods of abstract types are called on their subtypes.
    private static void addCallable(Class<?> type, List<Class<?>> types) {
        if (Modifier.isPublic(type.getModifiers()) && !Throwable.class.isAssignableFrom(type)) {
            if (!type.isEnum()
                    && (!Modifier.isAbstract(type.getModifiers()) || type == Codec.class)) {
                types.add(type);
            }
            Stream.of(type.getDeclaredClasses()).forEach(nested -> addCallable(nested, types));
        }
    }

    /// The records that are operations of a data type.
    private static List<Class<?>> operations(DataType<?, ?, ?> type) {
        var crdt = (ParameterizedType) type.empty().getClass().getGenericInterfaces()[0];
        return crdt.getActualTypeArguments()[1] instanceof Class<?> operation
                ? records(operation).toList()
                : List.of(Field.Change.class);
    }

    private static Stream<Class<?>> records(Class<?> type) {
        return type.isSealed() && !type.isEnum()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(CallerMistakesTest::records)
                : Stream.<Class<?>>of(type).filter(Class::isRecord);
    }
}
