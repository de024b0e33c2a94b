package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.local.FreePorts;
import io.minidote.programs.Child;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Java programs that were written against a release still compile and run.
@Timeout(300)
@Tag("slow")
class ReleasedProgramsTest {

    private static final Pattern TYPE =
            Pattern.compile("(?m)^public .*?(?:class|interface) ([\\w.$]+).*\\{([^}]*)}");

    @TempDir private Path folder;

    @ParameterizedTest
    @EnumSource
    void classesCompiledAgainstTheReleaseRun(Released release) throws Exception {
        assertOutput(release, release.sample("shop.jar"));
    }

    @ParameterizedTest
    @EnumSource
    void sourceCompilesAndRuns(Released release) throws Exception {
        var classes = folder.resolve("classes");
        var source = release.sample("Shop.java").toString();
        tool("javac", List.of("-proc:none", "-d", classes.toString(), source));
        assertOutput(release, classes);
    }

    @ParameterizedTest
    @EnumSource
    void publicTypesAndMembersRemain(Released release) throws IOException {
        var released = release.lines("api.txt");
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

    private void assertOutput(Released release, Path classes) throws Exception {
        var expected = release.lines("Shop.expected");
        if (release.shopExits()) {
            var path = classes + File.pathSeparator + System.getProperty("java.class.path");
            // The output of a process includes its log.
            assertThat(Child.java("-cp", path, "Shop").expect(0).lines())
                    .containsSubsequence(expected);
        } else {
            assertThat(run(classes)).isEqualTo(expected);
        }
    }

    private List<String> run(Path classes) throws Exception {
        var out = new StringWriter();
        var path = new URL[] {classes.toUri().toURL()};
        try (var loader = new URLClassLoader(path, getClass().getClassLoader())) {
            loader.loadClass("Shop")
                    .getMethod("run", PrintWriter.class, Path.class, int.class)
                    .invoke(null, new PrintWriter(out), folder, FreePorts.find(1).getFirst());
        }
        return out.toString().lines().toList();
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
