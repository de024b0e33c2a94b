package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Child;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Java programs that were written against the last release still compile and run.
@Timeout(300)
@Tag("slow")
class ReleasedProgramsTest {

    private static final Pattern TYPE =
            Pattern.compile("(?m)^public .*?(?:class|interface) ([\\w.$]+).*\\{([^}]*)}");

    @TempDir private Path folder;

    @Test
    void classesCompiledAgainstTheReleaseRun() throws Exception {
        assertOutput(Released.LAST.sample("shop.jar"));
    }

    @Test
    void sourceCompilesAndRuns() throws Exception {
        var classes = folder.resolve("classes");
        var source = Released.LAST.sample("Shop.java").toString();
        tool("javac", List.of("-proc:none", "-d", classes.toString(), source));
        assertOutput(classes);
    }

    @Test
    void publicTypesAndMembersRemain() throws IOException {
        var released = Released.LAST.lines("api.txt");
        var types = released.stream().filter(line -> !line.contains(":")).toList();
        var present = new TreeSet<String>();
        for (var type : TYPE.matcher(tool("javap", types)).results().toList()) {
            present.add(type.group(1));
            type.group(2)
                    .lines()
                    .forEach(member -> present.add(type.group(1) + ": " + member.strip()));
        }
        assertThat(released).filteredOn(line -> !present.contains(line)).isEmpty();
    }

    private void assertOutput(Path classes) throws Exception {
        var expected = Released.LAST.lines("Shop.expected");
        var path = classes + File.pathSeparator + System.getProperty("java.class.path");
        // The output of a process includes its log.
        assertThat(Child.java("-cp", path, "Shop").expect(0).lines()).containsSubsequence(expected);
    }

    /// Runs a tool of the JDK on today's classes, and returns its output.
    private static String tool(String name, List<String> arguments) {
        var all = new ArrayList<>(List.of("-cp", System.getProperty("java.class.path")));
        all.addAll(arguments);
        var output = new StringWriter();
        var out = new PrintWriter(output);
        var status =
                ToolProvider.findFirst(name)
                        .orElseThrow()
                        .run(out, out, all.toArray(String[]::new));
        assertThat(status).as("%s", output).isZero();
        return output.toString();
    }
}
