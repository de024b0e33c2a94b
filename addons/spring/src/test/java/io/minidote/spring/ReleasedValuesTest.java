package io.minidote.spring;

import static io.minidote.spring.Sessions.LOGIN;
import static io.minidote.spring.Sessions.change;
import static io.minidote.spring.Sessions.find;
import static io.minidote.spring.Sessions.sessions;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.spring.values.StoredValues;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.security.web.csrf.DefaultCsrfToken;

/// The starter of release 0.7.0 has written the files in `src/test/values/0.7.0`: a line for each
/// of [#SAMPLES].
class ReleasedValuesTest {

    record Price(BigDecimal euros, List<Long> shops) {}

    @EnableCaching
    static class Caching {}

    static final List<Object> SAMPLES =
            List.of(
                    Sessions.login("ada"),
                    new DefaultCsrfToken("header", "parameter", "token"),
                    "blåbær",
                    1L,
                    new Price(new BigDecimal("1.50"), List.of(7L)),
                    Optional.of(List.of("tea")),
                    Map.of(1L, "one"));

    private final WebApplicationContextRunner program =
            Programs.withStarter(new WebApplicationContextRunner(), Map.of())
                    .withUserConfiguration(Caching.class);

    @ParameterizedTest
    @CsvSource({"jackson2, tools.jackson", "jackson3, com.fasterxml.jackson.databind"})
    void cachesAndSessionsStillOpen(String file, String lacking) throws IOException {
        var lines = lines(file);
        program.withPropertyValues("minidote.in-memory=true")
                .withClassLoader(new FilteredClassLoader(lacking))
                .run(context -> {
                    StoredKeys.acceptUnsigned(context);
                    var db = context.getBean(Minidote.class);
                    var session = db.map("spring-sessions", "old");
                    var now = Long.toString(Instant.now().toEpochMilli());
                    Map.of(
                                    "created",
                                    now,
                                    "accessed",
                                    now,
                                    "timeout",
                                    "1800000",
                                    "attribute:" + LOGIN,
                                    lines.getFirst())
                            .forEach((field, text) -> session.string(field).assign(text));
                    var cache =
                            requireNonNull(context.getBean(CacheManager.class).getCache("things"));
                    for (var i = 0; i < SAMPLES.size(); i++) {
                        session.string("attribute:a").assign(lines.get(i));
                        db.string("spring-cache:things", "a")
                                .assign("\0".repeat(8) + "\1" + lines.get(i));
                        assertThat(
                                        List.of(
                                                find(context, "old")
                                                        .<Object>getRequiredAttribute("a"),
                                                requireNonNull(cache.get("a", Object.class))))
                                .usingRecursiveComparison()
                                .isEqualTo(List.of(SAMPLES.get(i), SAMPLES.get(i)));
                    }
                    change(context, "old", used -> used.getAttribute(LOGIN));
                    assertThat(session.string("attribute:" + LOGIN).value())
                            .isEqualTo(Bytes.of(lines.getFirst()));
                    assertThat(sessions(context).findByPrincipalName("ada"))
                            .containsOnlyKeys("old");
                });
    }

    /// Release 0.7.0 has the format level 6, and ignores the further property.
    @Test
    void valuesAlsoHaveTheEarlierFormUntilTheUpgradeEnds() throws IOException {
        var lines = lines("jackson3");
        program.withPropertyValues("minidote.in-memory=true")
                .run(context -> {
                    var values = StoredValues.of(context, () -> 6);
                    for (var i = 0; i < SAMPLES.size(); i++) {
                        var stored = values.encode(SAMPLES.get(i));
                        assertThat(stored.text().replaceFirst("\"signed\":\"[^\"]+\",", ""))
                                .isNotEqualTo(stored.text())
                                .isEqualTo(lines.get(i));
                    }
                    var exact = List.of(Optional.of(1L));
                    assertThat(values.decode(values.encode(exact), "a value")).contains(exact);
                    var withoutKey = values.encode(SAMPLES.getFirst());
                    Programs.inMemory()
                            .run(restored ->
                                    assertThat(
                                                    StoredValues.of(restored, () -> 6)
                                                            .decode(withoutKey, "a value"))
                                            .contains(SAMPLES.getFirst()));
                    assertThat(StoredValues.of(context).encode("tea").text()).doesNotStartWith("{");
                });
    }

    private static List<String> lines(String file) throws IOException {
        return Files.readAllLines(Path.of("src/test/values/0.7.0", file + ".jsonl"));
    }
}
