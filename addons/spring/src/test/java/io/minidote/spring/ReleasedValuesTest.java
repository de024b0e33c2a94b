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
import java.util.Base64;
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

    /// Release 0.8 stored such values during its upgrade. The signed form counts if its key is
    /// here.
    @Test
    void valuesInBothFormsStillOpen() throws IOException {
        var unsigned = lines("jackson3").getFirst();
        program.withPropertyValues("minidote.in-memory=true")
                .run(context -> {
                    var values = StoredValues.of(context, () -> 7);
                    var signed = Base64.getEncoder().encodeToString(values.encode("tea").toArray());
                    var both = Bytes.of("{\"signed\":\"" + signed + "\"," + unsigned.substring(1));
                    assertThat(values.decode(both, "a value")).contains("tea");
                    Programs.inMemory()
                            .run(restored -> {
                                StoredKeys.acceptUnsigned(restored);
                                assertThat(StoredValues.of(restored).decode(both, "a value"))
                                        .contains(SAMPLES.getFirst());
                            });
                });
    }

    private static List<String> lines(String file) throws IOException {
        return Files.readAllLines(Path.of("src/test/values/0.7.0", file + ".jsonl"));
    }
}
