package io.minidote.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/// The file from which an IDE completes properties has all settings. `-Dminidote.rewrite` writes it
/// anew.
class MetadataTest {

    private static final Path FILE =
            Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");
    private static final String TEXTS = "java.util.List<java.lang.String>";
    private static final JsonMapper JSON = new JsonMapper();

    @Test
    void theMetadataHasAllSettings() throws IOException {
        var own =
                Stream.of(
                        property(
                                "minidote.in-memory",
                                "java.lang.Boolean",
                                "whether the node keeps nothing on disk and has no peers, for tests",
                                false),
                        property(
                                "minidote.trusted-packages",
                                TEXTS,
                                "further packages whose classes may be in stored JSON without a signature",
                                null),
                        property(
                                "minidote.cache.time-to-live",
                                "java.time.Duration",
                                "time after which the entries of caches expire; 0: never",
                                "0"),
                        property(
                                "minidote.cache.times-to-live",
                                "java.util.Map<java.lang.String,java.time.Duration>",
                                "times to live of single caches, by their names",
                                null),
                        property(
                                "management.health.minidote.enabled",
                                "java.lang.Boolean",
                                "whether health, readiness and liveness follow the node",
                                true));
        var expected =
                Stream.concat(own, Setting.ALL.stream().map(MetadataTest::property))
                        .collect(Collectors.joining(",\n", "{\"properties\": [\n", "\n]}\n"));
        if (Boolean.getBoolean("minidote.rewrite")) {
            Files.writeString(FILE, expected);
        }
        assertThat(FILE).as("run this test with -Dminidote.rewrite=true").hasContent(expected);
    }

    /// Sizes and durations are texts: their units are Minidote's, not Spring's.
    private static <T> String property(Setting<T> setting) {
        var name = "minidote." + setting.key();
        var usual = setting.print(setting.byDefault());
        var isPort = setting == Setting.REDIS_PORT || setting == Setting.HTTP_PORT;
        var meaning =
                isPort
                        ? "port for %s clients; closed unless it is set, and needs minidote-http"
                                .formatted(setting == Setting.REDIS_PORT ? "Redis" : "HTTP")
                        : setting.meaning();
        if (setting.isSwitch()) {
            return property(name, "java.lang.Boolean", meaning, setting.byDefault());
        }
        var type = setting.byDefault() instanceof List ? TEXTS : "java.lang.String";
        return property(name, type, meaning, usual.isEmpty() || isPort ? null : usual);
    }

    private static String property(
            String name, String type, String description, @Nullable Object usual) {
        var property = new LinkedHashMap<String, Object>();
        property.put("name", name);
        property.put("type", type);
        property.put("description", description);
        if (usual != null) {
            property.put("defaultValue", usual);
        }
        return JSON.writeValueAsString(property);
    }
}
