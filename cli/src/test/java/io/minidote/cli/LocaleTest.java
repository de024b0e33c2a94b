package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Paths with accents, in processes without a locale.
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class LocaleTest {

    /// The name is spelt in bytes, because this process may have no locale either.
    private static final String NO_LOCALE = "unset LANG ${!LC_@}; name=$'donn\\xc3\\xa9es'; ";

    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "LANG=C",
                "LC_ALL=POSIX",
                "LANG=xx_XX.UTF-8",
                "LANG=C.UTF-8 LC_TIME=xx_XX"
            })
    void javaGetsALocaleWithUtf8(String variables) throws Exception {
        Files.createDirectories(folder.resolve("java/bin"));
        Files.writeString(folder.resolve("java/release"), "JAVA_VERSION=25\n");
        Files.writeString(folder.resolve("java/bin/java"), "#!/bin/sh\nlocale charmap\n");
        var launch = "env MINIDOTE_JAVA_HOME=java " + variables + " minidote serve";
        assertThat(new Shell(folder).run(NO_LOCALE + "chmod +x java/bin/java; " + launch))
                .isEqualTo("UTF-8");
    }

    @Test
    void argumentsSettingsAndVariablesTakeAccents() throws Exception {
        var commands =
                """
                mkdir $name; echo "data.dir = '$name/1'" >$name/own.toml
                MINIDOTE_REDIS_PASSWORD_FILE=$name/2 minidote serve --config $name/own.toml --print-config
                rm -r $name
                """;
        assertThat(InstallingPageTest.run(folder, NO_LOCALE + commands))
                .contains("\"données/1\"", "\"données/2\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"serve --data-dir", "serve --config", "status --password-file"})
    void withoutTheLauncherTheMessageNamesTheLocale(String arguments) throws Exception {
        var java =
                "'%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' io.minidote.cli.Main %s $name"
                        .formatted(
                                System.getProperty("java.home"),
                                System.getProperty("java.class.path"),
                                arguments);
        assertThat(new Shell(folder).run(2, NO_LOCALE + java))
                .contains("the locale of this process", "LC_ALL=C.UTF-8");
    }
}
