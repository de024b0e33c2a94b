package io.minidote.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import io.minidote.api.Session;
import io.minidote.base.Bytes;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;

class MinidoteAutoConfigurationTest {

    private final ApplicationContextRunner program = Programs.plain();

    @TempDir private Path folder;

    @Test
    void aProgramGetsANodeAndSessions() {
        program.withPropertyValues("minidote.in-memory=true")
                .run(context -> {
                    var session = context.getBean(Session.class);
                    session.counter("shop", "visits").increment(2);
                    assertThat(context.getBean(Session.class)).isNotSameAs(session);
                    assertThat(context.getBean(Minidote.class).counter("shop", "visits").value())
                            .isEqualTo(2);
                });
    }

    @Test
    void propertiesAreSettings() {
        var configured =
                program.withPropertyValues(
                        "minidote.data.dir=" + folder.resolve("data"), "minidote.node.name=shop");
        configured.run(context -> {
            var node = context.getBean(Minidote.class);
            node.string("shop", "greeting").assign("hello");
            assertThat(node.node().configuration().get(Setting.NODE_NAME)).isEqualTo("shop");
        });
        configured.run(context ->
                assertThat(context.getBean(Minidote.class).string("shop", "greeting").value())
                        .isEqualTo(Bytes.of("hello")));
    }

    @Test
    void aWrongSettingStopsTheProgramWithItsName() {
        program.withPropertyValues("minidote.log.snc=always")
                .run(context ->
                        assertThat(context.getStartupFailure())
                                .rootCause()
                                .hasMessageContaining("log.snc"));
    }

    @Test
    void variablesOfTheLauncherAndOfKubernetesAreNoSettings() {
        Programs.withVariables(
                        Map.of(
                                "MINIDOTE_DATA_DIR", folder.toString(),
                                "MINIDOTE_JAVA_HOME", "/opt/java",
                                "MINIDOTE_PORT", "tcp://127.0.0.1:6379",
                                "MINIDOTE_PORT_6379_TCP_PROTO", "tcp",
                                "MINIDOTE_SERVICE_HOST", "127.0.0.1",
                                "MINIDOTE_REDIS_SERVICE_HOST", "127.0.0.1",
                                "MINIDOTE_REDIS_PORT", "tcp://127.0.0.1:6379",
                                "MINIDOTE_IN_MEMORY", "false",
                                "MINIDOTE_LIMIT_QUEUE_BYTES", "96 MiB"))
                .withPropertyValues("minidote.transport=nio")
                .run(context -> {
                    var configuration = context.getBean(Minidote.class).node().configuration();
                    assertThat(configuration.get(Setting.LIMIT_QUEUE_BYTES)).isEqualTo(96L << 20);
                    assertThat(configuration.isSet(Setting.REDIS_PORT)).isFalse();
                });
    }

    @Test
    void variablesOverrideFilesAndArgumentsOverrideVariables() throws IOException {
        var environment = new StandardEnvironment();
        Programs.isolate(
                environment, Map.of("MINIDOTE_CLOCK_MAX_DRIFT", "7 s", "MINIDOTE_NODE_NAME", "a"));
        var sources = environment.getPropertySources();
        sources.addFirst(new SimpleCommandLinePropertySource("--minidote.node.name=b"));
        sources.addLast(
                new MapPropertySource(
                        "file",
                        Map.of(
                                "minidote.clock.max-drift",
                                "9 s",
                                "minidote.data.dir",
                                "of-${minidote.node.name}")));
        ConfigurationPropertySources.attach(environment);
        var configuration = new SpringSettings(environment).configuration();
        assertThat(configuration.get(Setting.CLOCK_MAX_DRIFT)).hasSeconds(7);
        assertThat(configuration.get(Setting.NODE_NAME)).isEqualTo("b");
        assertThat(configuration.get(Setting.DATA_DIR)).hasFileName("of-b");
    }

    @Test
    void aWrongVariableStopsTheProgramWithASuggestion() {
        Programs.withVariables(Map.of("MINIDOTE_LOG_SNC", "always"))
                .run(context ->
                        assertThat(context.getStartupFailure())
                                .rootCause()
                                .hasMessageContaining("did you mean MINIDOTE_LOG_SYNC?"));
    }
}
