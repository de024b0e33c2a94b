package io.minidote.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.api.Codec;
import io.minidote.base.Bytes;
import io.minidote.spring.values.StoredValues;
import java.io.Serializable;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.context.annotation.Bean;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.authentication.LockedException;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.web.csrf.DefaultCsrfToken;

/// A parameter names the Jackson that the program lacks.
class StoredValuesTest {

    enum Size {
        SMALL
    }

    record Item(String name, Size size, List<Object> extras) {}

    static final class Basket {
        private final List<Item> items = new ArrayList<>();

        public List<String> getNames() {
            return items.stream().map(Item::name).toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tools.jackson", "com.fasterxml.jackson.databind"})
    void valuesKeepTheirClassesAndContent(String lacking) {
        var item = new Item("tea", Size.SMALL, List.of(1L, Size.SMALL));
        var basket = new Basket();
        basket.items.add(item);
        var samples =
                List.of(
                        "",
                        1,
                        1L,
                        1.5f,
                        'c',
                        true,
                        new BigDecimal("1.50"),
                        UUID.randomUUID(),
                        Locale.GERMANY,
                        Size.SMALL,
                        item,
                        List.of(),
                        List.of(item),
                        Stream.of(item).toList(),
                        Set.of(1L),
                        Map.of("a", item),
                        new byte[] {1},
                        new String[] {"a"},
                        new Item[] {item});
        withValues(
                lacking,
                values -> {
                    samples.forEach(sample -> assertThat(copy(values, sample)).isEqualTo(sample));
                    assertThat(((Basket) copy(values, basket)).items).containsExactly(item);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"tools.jackson", "com.fasterxml.jackson.databind"})
    void anOptionalStaysAnOptional(String lacking) {
        var samples =
                List.of(
                        Optional.empty(),
                        Optional.of("tea"),
                        Optional.of(1L),
                        Optional.of(List.of(new Item("tea", Size.SMALL, List.of()))),
                        Optional.of(Optional.empty()),
                        Optional.of(Optional.of(Size.SMALL)),
                        Map.of(Optional.of(1L), 1, Optional.empty(), 2));
        withValues(
                lacking,
                values -> {
                    samples.forEach(sample -> assertThat(copy(values, sample)).isEqualTo(sample));
                    var deep = Bytes.of("{\"value\":1,\"optionals\":2000000000}");
                    assertThat(values.decode(deep, "a value")).isEmpty();
                });
    }

    record Stock(Map<Long, Item> byId, List<Map<Size, Long>> counts, Map<Object, Object> others) {}

    @ParameterizedTest
    @ValueSource(strings = {"tools.jackson", "com.fasterxml.jackson.databind"})
    void keysOfMapsKeepTheirClasses(String lacking) {
        var item = new Item("tea", Size.SMALL, List.of());
        var samples =
                List.of(
                        new HashMap<>(Map.of(1L, item)),
                        new TreeMap<>(Map.of(2, "two", 10, "ten")),
                        Map.of(1, "a", 1L, "b", "1", "c"),
                        Map.of(Size.SMALL, 1, UUID.randomUUID(), 2, item, 3),
                        Map.of("{\"value\":1}", 1, "{", 2, "", 3),
                        new EnumMap<>(Map.of(Size.SMALL, Map.of(Size.SMALL, 1))),
                        List.of(Map.of("a", Map.of(1L, item))),
                        new Stock(
                                Map.of(1L, item), List.of(Map.of(Size.SMALL, 2L)), Map.of(3L, 4L)));
        withValues(
                lacking,
                values ->
                        samples.forEach(
                                sample -> assertThat(copy(values, sample)).isEqualTo(sample)));
    }

    record Order(List<Long> ids, Set<Size> sizes, Map<Long, Item> byId) {}

    /// The modules of Spring Security for Jackson 2 would read them without their declared types.
    @ParameterizedTest
    @ValueSource(strings = {"tools.jackson", "com.fasterxml.jackson.databind"})
    void unmodifiableViewsKeepTheClassesOfTheirContent(String lacking) {
        var ids = Collections.unmodifiableList(new ArrayList<>(List.of(1L)));
        var sizes = Collections.unmodifiableSet(new HashSet<>(Set.of(Size.SMALL)));
        var item = new Item("tea", Size.SMALL, List.of());
        var byId = Collections.unmodifiableMap(new HashMap<>(Map.of(1L, item)));
        var samples =
                List.of(
                        byId,
                        new Order(ids, Set.of(), Map.of()),
                        new Order(List.of(), sizes, Map.of()),
                        new Order(List.of(), Set.of(), byId));
        withValues(
                lacking,
                values ->
                        samples.forEach(
                                sample -> assertThat(copy(values, sample)).isEqualTo(sample)));
    }

    enum Payment {
        CREDIT_CARD,
        DEBIT_CARD;

        @Override
        public String toString() {
            return "card";
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tools.jackson", "com.fasterxml.jackson.databind"})
    void enumsAreStoredByTheirNames(String lacking) {
        var all = List.of(Payment.values());
        var counts = new EnumMap<>(Map.of(Payment.CREDIT_CARD, 1, Payment.DEBIT_CARD, 2));
        withValues(
                lacking,
                values -> {
                    assertThat(copy(values, all)).isEqualTo(all);
                    assertThat(copy(values, counts)).isEqualTo(counts);
                });
    }

    /// The modules of Spring Security would write them as numbers. Jackson 2 has no module for
    /// times here.
    @Test
    void timesKeepTheirZones() {
        var times =
                List.of(
                        ZonedDateTime.parse("2026-03-01T12:00+01:00[Europe/Oslo]"),
                        OffsetDateTime.parse("2026-03-01T12:00+05:30"));
        withValues(
                "com.fasterxml.jackson.databind",
                values -> assertThat(copy(values, times)).isEqualTo(times));
    }

    /// Jackson checks the arguments of a generic class only in its later releases, and enums never.
    @ParameterizedTest
    @ValueSource(strings = {"tools.jackson", "com.fasterxml.jackson.databind"})
    void argumentsOfGenericClassesNeedTrustToo(String lacking) {
        var samples =
                List.of(
                        EnumSet.of(Size.SMALL),
                        List.of("a<b>", "java.util.List<java.io.File>"),
                        Map.of("type", "java.util.List<java.io.File>"));
        withValues(
                lacking,
                values -> {
                    samples.forEach(sample -> assertThat(copy(values, sample)).isEqualTo(sample));
                    var escaped =
                            "{\"value\":[\"java.util.EnumSet\\u003c java.util.concurrent.TimeUnit >\",[]]}";
                    assertThat(values.decode(Bytes.of(escaped), "a value")).isEmpty();
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"tools.jackson", "com.fasterxml.jackson.databind"})
    void aLoginOfSpringSecurityIsStored(String lacking) {
        var user = User.withUsername("ada").password("").roles("BUYER").build();
        var login =
                new SecurityContextImpl(
                        UsernamePasswordAuthenticationToken.authenticated(
                                user, null, user.getAuthorities()));
        var token = new DefaultCsrfToken("header", "parameter", "token");
        withValues(
                lacking,
                values -> {
                    assertThat(copy(values, login)).isEqualTo(login);
                    assertThat(copy(values, token)).usingRecursiveComparison().isEqualTo(token);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"tools.jackson", "com.fasterxml.jackson.databind"})
    void theCauseOfAFailedLoginIsStoredWithoutThePassword(String lacking) {
        var failures =
                List.of(
                        new BadCredentialsException("wrong", new IllegalStateException()),
                        new LockedException("locked"));
        withValues(
                lacking,
                values -> {
                    for (var failure : failures) {
                        failure.setAuthenticationRequest(
                                UsernamePasswordAuthenticationToken.unauthenticated(
                                        "ada", "secret"));
                        assertThat(copy(values, failure)).hasToString(failure.toString());
                        assertThat(values.encode(failure).text()).doesNotContain("secret");
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"tools.jackson", "com.fasterxml.jackson.databind"})
    void storedBytesCreateNoOtherClasses(String lacking, @TempDir Path folder) {
        var file = folder.resolve("created");
        withValues(
                lacking,
                values -> {
                    var forms =
                            List.of(
                                    "{\"value\":[\"java.util.Formatter\",\"%s\"]}",
                                    "{\"value\":[\"[Ljava.util.Formatter;\",[\"%s\"]]}",
                                    "{\"value\":[\"java.util.ArrayList<java.util.Formatter>\",[\"%s\"]]}",
                                    "no JSON: %s");
                    forms.forEach(form ->
                            assertThat(values.decode(Bytes.of(form.formatted(file)), "a value"))
                                    .isEmpty());
                    assertThat(file).doesNotExist();
                });
    }

    @Test
    void unsignedJsonMayNameFurtherPackages() {
        var json = Bytes.of("{\"value\":[\"java.util.concurrent.atomic.AtomicLong\",1]}");
        Programs.inMemory()
                .run(context -> {
                    StoredKeys.acceptUnsigned(context);
                    assertThat(StoredValues.of(context).decode(json, "a value")).isEmpty();
                });
        Programs.inMemory("minidote.trusted-packages[0]=java.util.concurrent.atomic")
                .run(context -> {
                    StoredKeys.acceptUnsigned(context);
                    assertThat(StoredValues.of(context).decode(json, "a value").orElseThrow())
                            .hasToString("1");
                });
    }

    record Sorted(Set<String> names) {}

    record Task(Runnable step) {}

    static final class Link implements Serializable {
        @Nullable Link next;
    }

    @ParameterizedTest
    @ValueSource(strings = {"tools.jackson", "com.fasterxml.jackson.databind"})
    void aValueThatWouldChangeIsRefused(String lacking) {
        var chain = new Link();
        for (var i = 0; i < 600; i++) {
            var head = new Link();
            head.next = chain;
            chain = head;
        }
        var cycle = new Item("tea", Size.SMALL, new ArrayList<>());
        cycle.extras().add(cycle);
        var samples =
                List.of(
                        new Sorted(new TreeSet<>(String.CASE_INSENSITIVE_ORDER)),
                        List.of(new Task(() -> {})),
                        new Object[] {Thread.currentThread()},
                        cycle,
                        chain);
        withValues(
                lacking,
                values ->
                        samples.forEach(sample ->
                                assertThatThrownBy(() -> values.encode(sample))
                                        .hasMessageContaining("can't be stored and read again")));
    }

    static class Tagged {
        final List<String> tags = new ArrayList<>();
        final Log log = LogFactory.getLog(Tagged.class);
    }

    static final class Note extends Tagged implements Serializable {}

    static class Entity {
        final UUID id = UUID.randomUUID();
        final List<String> tags = new ArrayList<>();
    }

    static final class Article extends Entity implements Serializable {}

    /// Java's serialisation skips the fields of such a superclass, and runs its constructor.
    @Test
    void finalFieldsOfASuperclassThatIsNotSerializableAreKept() {
        var article = new Article();
        article.tags.add("tea");
        Programs.inMemory()
                .run(context -> {
                    var values = StoredValues.of(context);
                    assertThat(copy(values, List.of(article)))
                            .usingRecursiveComparison()
                            .isEqualTo(List.of(article));
                    assertThat(copy(values, new Note())).isInstanceOf(Note.class);
                });
    }

    static final class Till {
        final List<String> sold = new ArrayList<>();
    }

    static final class Checkout {
        final List<Till> tills;

        Checkout(Till till) {
            tills = List.of(till);
        }
    }

    static final class Cart {
        final List<Object> items = new ArrayList<>();
        final Checkout checkout;

        Cart(Till till) {
            checkout = new Checkout(till);
        }
    }

    @Test
    void anObjectThatIsNotSerializableKeepsItsSingletons() {
        Programs.inMemory()
                .withBean(Till.class)
                .run(context -> {
                    var values = StoredValues.of(context);
                    var till = context.getBean(Till.class);
                    var cart = new Cart(till);
                    cart.items.add(new Item("tea", Size.SMALL, List.of()));
                    var copy = (Cart) copy(values, cart);
                    assertThat(copy.checkout.tills.getFirst()).isSameAs(till);
                    assertThat(copy.items).isEqualTo(cart.items);

                    cart.items.add(cart);
                    assertThatThrownBy(() -> values.encode(cart))
                            .hasMessageContaining("can't be stored and read again");
                });
    }

    static class OwnCodec {
        @Bean
        Codec<Object> minidoteValueCodec() {
            return Codec.of(value -> Codec.TEXT.encode(value.toString()), Codec.TEXT::decode);
        }
    }

    @Test
    void theProgramsCodecReplacesJson() {
        Programs.inMemory()
                .withUserConfiguration(OwnCodec.class)
                .run(context ->
                        assertThat(StoredValues.of(context).encode(7)).isEqualTo(Bytes.of("7")));
    }

    private static Object copy(StoredValues values, Object value) {
        return values.decode(values.encode(value), "a value").orElseThrow();
    }

    private static void withValues(String lacking, Consumer<StoredValues> test) {
        Programs.inMemory()
                .withClassLoader(new FilteredClassLoader(lacking))
                .run(context -> {
                    StoredKeys.acceptUnsigned(context);
                    test.accept(StoredValues.of(context));
                });
    }
}
