package io.minidote.spring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.spring.values.StoredValues;
import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.context.support.GenericApplicationContext;

/// A later version of the program has the class `…V2` under the name `…V1`.
class ClassChangesTest {

    @AutoClose private final Minidote db = Minidote.inMemory();

    @ParameterizedTest
    @ValueSource(
            classes = {
                PlainV1.class,
                SerialV1.class,
                RecordV1.class,
                SerialRecordV1.class,
                GenericV1.class
            })
    void changedFieldsGiveAMiss(Class<?> type) throws IOException {
        var earlier = values(getClass().getClassLoader());
        var later = values(new Reloading(type, "V2").loader());
        var value = instance(type);
        for (var whole : List.of(value, List.of(value), new Wrapper(value))) {
            var stored = earlier.encode(whole);
            assertThat(earlier.decode(stored, "a value")).isPresent();
            assertThat(later.decode(stored, "a value")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {VersionedV1.class, VersionedRecordV1.class, VersionedPlainV1.class})
    void aDeclaredVersionKeepsTheValue(Class<?> type) throws IOException {
        var stored = values(getClass().getClassLoader()).encode(instance(type));
        var later = values(new Reloading(type, "V2").loader());
        assertThat(later.decode(stored, "a value").orElseThrow())
                .hasFieldOrPropertyWithValue("name", "tea");
    }

    @Test
    void aRecordWithAnotherVersionGivesAMiss() throws IOException {
        var stored = values(getClass().getClassLoader()).encode(new VersionedRecordV1("tea"));
        assertThat(
                        values(new Reloading(VersionedRecordV1.class, "V3").loader())
                                .decode(stored, "a value"))
                .isEmpty();
    }

    @Test
    void cachedJsonOfRelease07GivesAMissAfterARenaming() throws IOException {
        var stored =
                Bytes.of(
                        "{\"value\":{\"@class\":\"io.minidote.spring.PlainV1\",\"name\":\"tea\"}}");
        Programs.inMemory()
                .run(context -> {
                    StoredKeys.acceptUnsigned(context);
                    assertThat(StoredValues.of(context).decodeCached(stored, "a value"))
                            .isPresent();
                });
        Programs.inMemory()
                .withClassLoader(new Reloading(PlainV1.class, "V2").loader())
                .run(context -> {
                    StoredKeys.acceptUnsigned(context);
                    assertThat(StoredValues.of(context).decodeCached(stored, "a value")).isEmpty();
                });
    }

    /// DevTools loads the program's classes again, but the threads of the common pool have the
    /// first loader.
    @ParameterizedTest
    @ValueSource(classes = {PlainV1.class, SerialV1.class})
    void allThreadsGetTheClassesOfTheContext(Class<?> type) throws Exception {
        var loader = new Reloading(type, "V1").loader();
        var values = values(loader);
        var value = instance(loader.loadClass(type.getName()));
        var copy =
                CompletableFuture.supplyAsync(() -> values.decode(values.encode(value), "a value"));
        assertThat(copy.join().orElseThrow()).hasSameClassAs(value);
    }

    record Wrapper(Object content) {}

    private StoredValues values(ClassLoader classes) {
        var context = new GenericApplicationContext();
        context.setClassLoader(classes);
        context.getBeanFactory().registerSingleton("minidote", db);
        context.refresh();
        return StoredValues.of(context);
    }

    private static Object instance(Class<?> type) {
        var constructor = type.getDeclaredConstructors()[0];
        return type.isRecord()
                ? BeanUtils.instantiateClass(constructor, "tea")
                : BeanUtils.instantiateClass(constructor);
    }

    private record Reloading(Class<?> type, String version) {
        ClassLoader loader() throws IOException {
            var other = type.getSimpleName().replace("V1", version);
            try (var file = requireNonNull(type.getResourceAsStream(other + ".class"))) {
                var text = new String(file.readAllBytes(), ISO_8859_1);
                var bytes = text.replace(other, type.getSimpleName()).getBytes(ISO_8859_1);
                return new ClassLoader(type.getClassLoader()) {
                    {
                        defineClass(type.getName(), bytes, 0, bytes.length);
                    }
                };
            }
        }
    }
}

class PlainV1 {
    String name = "tea";
}

class PlainV2 {
    String title = "";
}

class SerialV1 implements Serializable {
    String name = "tea";
}

class SerialV2 implements Serializable {
    String title = "";
}

record RecordV1(String name) {}

record RecordV2(String title) {}

record SerialRecordV1(String name) implements Serializable {}

record SerialRecordV2(String title) implements Serializable {}

class GenericV1 implements Serializable {
    List<String> ids = List.of("1");
}

class GenericV2 implements Serializable {
    List<Long> ids = List.of(1L);
}

class VersionedV1 implements Serializable {
    private static final long serialVersionUID = 1;
    String name = "tea";
}

class VersionedV2 implements Serializable {
    private static final long serialVersionUID = 1;
    String name = "";
    int price;
}

class VersionedPlainV1 {
    static final long serialVersionUID = 1;
    String name = "tea";
}

class VersionedPlainV2 {
    static final long serialVersionUID = 1;
    String name = "";
    int price;
}

record VersionedRecordV1(String name) implements Serializable {
    private static final long serialVersionUID = 1;
}

record VersionedRecordV2(String name, int price) implements Serializable {
    private static final long serialVersionUID = 1;
}

record VersionedRecordV3(String name) implements Serializable {
    private static final long serialVersionUID = 2;
}
