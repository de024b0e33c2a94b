package io.minidote.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Ports;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Compiles and runs the Java examples of `docs/java.md` and the README. An example of the page
/// gets only the imports that it shows, and the variables that the page names.
@Tag("slow")
class JavaPageTest {

    private static final Path PAGE = Path.of("../docs/java.md");
    private static final Path README = Path.of("../README.md");
    private static final Path CART_TEST =
            Path.of("../addons/testing/src/test/java/io/minidote/testing/CartTest.java");

    private static final Pattern EXAMPLE = Pattern.compile("(?s)```java\\n(.*?)```");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import .*\\n");
    private static final Pattern PORT = Pattern.compile("(?<=127\\.0\\.0\\.1:)\\d+");

    @TempDir private Path folder;

    @TestFactory
    Stream<DynamicTest> examplesRunAsTheyStand() throws IOException {
        var examples =
                Stream.concat(
                                find(EXAMPLE, PAGE),
                                find(EXAMPLE, README)
                                        .map(example -> "import io.minidote.api.*;\n" + example))
                        .filter(example -> !isTestClass(example))
                        .toList();
        assertThat(examples).hasSizeGreaterThan(15);
        compile(examples);
        return IntStream.range(0, examples.size())
                .mapToObj(i -> DynamicTest.dynamicTest(examples.get(i), () -> run("Example" + i)));
    }

    /// This example needs a module that is built later.
    @Test
    void theExampleOfATestIsATest() throws IOException {
        assertThat(find(EXAMPLE, PAGE).filter(JavaPageTest::isTestClass))
                .singleElement()
                .satisfies(example ->
                        assertThat(CART_TEST).content().endsWith(withoutImports(example)));
    }

    private static boolean isTestClass(String example) {
        return example.contains("@MinidoteTest");
    }

    private static Stream<String> find(Pattern pattern, Path page) throws IOException {
        return pattern.matcher(Files.readString(page)).results().map(found -> found.group(1));
    }

    private static String withoutImports(String example) {
        return IMPORT.matcher(example).replaceAll("").stripLeading();
    }

    private static String source(String name, String example) {
        var source = new StringBuilder("import static org.assertj.core.api.Assertions.*;\n");
        IMPORT.matcher(example).results().forEach(line -> source.append(line.group()));
        var body =
                PORT.matcher(withoutImports(example)).replaceAll(_ -> String.valueOf(Ports.free()));
        return source
                + """
                public record %s(io.minidote.api.Minidote db, java.nio.file.Path folder) {
                public void run() throws Exception {
                %s}}
                """
                        .formatted(name, body);
    }

    private void compile(List<String> examples) throws IOException {
        var files = new String[examples.size()];
        for (var i = 0; i < files.length; i++) {
            var name = "Example" + i;
            files[i] =
                    Files.writeString(folder.resolve(name + ".java"), source(name, examples.get(i)))
                            .toString();
        }
        var errors = new StringWriter();
        var out = new PrintWriter(errors);
        var exit = ToolProvider.findFirst("javac").orElseThrow().run(out, out, files);
        assertThat(exit).as(errors::toString).isZero();
    }

    private void run(String example) throws Exception {
        var classes = new URL[] {folder.toUri().toURL()};
        try (var loader = new URLClassLoader(classes, getClass().getClassLoader());
                var db = Minidote.inMemory()) {
            var type = loader.loadClass(example);
            var instance =
                    type.getConstructor(Minidote.class, Path.class)
                            .newInstance(db, Files.createDirectory(folder.resolve(example)));
            type.getMethod("run").invoke(instance);
        }
    }

    /// It has no parent that would give it the version.
    @Test
    void theVersionsForProgramsAreThoseOfThisBuild() throws IOException {
        var version = Pattern.compile("<artifactId>[\\w-]+</artifactId>\\s*<version>([^<]+)");
        var build = version.matcher(Files.readString(Path.of("../pom.xml")));
        var program = version.matcher(Files.readString(Path.of("../addons/bom/pom.xml")));
        var page = version.matcher(Files.readString(PAGE));
        assertThat(build.find() && program.find() && page.find()).isTrue();
        assertThat(program.group(1)).isEqualTo(build.group(1));
        assertThat(page.group(1)).isEqualTo(build.group(1));
    }
}
