package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// The JVM ignores a command for a method that has been renamed.
class CompilerCommandsTest {
    @Test
    void eachMethodExists() throws Exception {
        var commands =
                Files.readAllLines(Path.of("..", "deploy", "lib", "compiler-commands")).stream()
                        .filter(line -> line.contains("::"))
                        .toList();
        assertThat(commands).isNotEmpty().doesNotHaveDuplicates();
        for (var command : commands) {
            var parts = command.split(" |::", -1);
            var type = Class.forName(parts[1], false, getClass().getClassLoader());
            assertThat(type.getDeclaredMethods())
                    .extracting(Method::getName)
                    .as(command)
                    .contains(parts[2]);
        }
    }
}
