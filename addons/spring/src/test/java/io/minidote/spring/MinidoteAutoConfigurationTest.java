package io.minidote.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import io.minidote.api.Session;
import io.minidote.base.Bytes;
import io.minidote.node.Setting;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class MinidoteAutoConfigurationTest {

    private final ApplicationContextRunner program =
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(MinidoteAutoConfiguration.class));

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
}
