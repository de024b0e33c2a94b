package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// ARCHITECTURE.md lists the packages in an order in which each uses only packages above it.
///
/// Sources and class files are both read: the compiler copies constants, which leaves no trace in
/// class files, and a source uses types that it never names.
class LayersTest {

    private static final Path ROOT = Path.of("..");
    private static final String SOURCES = "src/main/java/io/minidote";
    private static final String CLASSES =
            System.getProperty("minidote.build", "target") + "/classes/io/minidote";

    private static final Pattern LISTED = Pattern.compile("^ {2}([a-z][a-z.]*) +\\S.*");
    private static final Pattern IMPORT =
            Pattern.compile("^import (?:static )?io\\.minidote\\.([a-z.]+)\\.[A-Z].*");
    private static final Pattern TYPE = Pattern.compile("(?:^|L)io/minidote/([a-z/]+)/[A-Z]");
    private static final Pattern NAMED = Pattern.compile("`([a-z][a-z/]*/[A-Z]\\w*)`");

    @Test
    void packagesUseOnlyPackagesAboveThem() throws IOException {
        assertThat(offences(order())).isEmpty();
    }

    @Test
    void theToolsAreListedLast() throws IOException {
        var list = page().split("```")[1];
        assertThat(list.substring(list.indexOf("\ntools/")).strip().lines())
                .allMatch(line -> line.startsWith("tools/") || line.startsWith(" "));
    }

    @Test
    void offencesAreFoundInTheWrongOrder() throws IOException {
        assertThat(offences(order().reversed()))
                .contains(
                        "Replica.java in server uses state", "Replica.class in server uses state");
    }

    @Test
    void allPackagesAreListedOnce() throws IOException {
        var packages =
                sources().stream()
                        .map(source -> packageOf(source, SOURCES))
                        .collect(Collectors.toCollection(TreeSet::new));
        assertThat(order()).containsExactlyInAnyOrderElementsOf(packages);
    }

    @Test
    void classesThatThePageNamesExist() throws IOException {
        var known = sources().stream().map(LayersTest::name).collect(Collectors.toSet());
        var named = new TreeSet<String>();
        var matcher = NAMED.matcher(page());
        while (matcher.find()) {
            named.add(matcher.group(1));
        }
        assertThat(named).hasSizeGreaterThan(20).isSubsetOf(known);
    }

    private static Set<String> offences(List<String> order) throws IOException {
        var offences = new TreeSet<String>();
        for (var source : sources()) {
            for (var line : Files.readAllLines(source)) {
                var imported = IMPORT.matcher(line);
                if (imported.matches()) {
                    check(order, source, SOURCES, imported.group(1), offences);
                }
            }
        }
        for (var compiled : classes()) {
            for (var used : used(compiled)) {
                check(order, compiled, CLASSES, used, offences);
            }
        }
        return offences;
    }

    /// `server/Replica`
    static String name(Path source) {
        var file = source.getFileName().toString();
        return packageOf(source, SOURCES).replace('.', '/')
                + "/"
                + file.substring(0, file.length() - ".java".length());
    }

    private static void check(
            List<String> order, Path file, String root, String used, Set<String> offences) {
        var from = packageOf(file, root);
        if (order.indexOf(used) > order.indexOf(from)) {
            offences.add("%s in %s uses %s".formatted(file.getFileName(), from, used));
        }
    }

    private static String page() throws IOException {
        return Files.readString(ROOT.resolve("ARCHITECTURE.md"));
    }

    private static List<String> order() throws IOException {
        var order = new ArrayList<String>();
        for (var line : page().split("```")[1].split("\n")) {
            var listed = LISTED.matcher(line);
            if (listed.matches()) {
                order.add(listed.group(1));
            }
        }
        return order;
    }

    private static String packageOf(Path file, String root) {
        var folder = file.getParent().toString().replace('\\', '/');
        return folder.substring(folder.indexOf(root) + root.length() + 1).replace('/', '.');
    }

    static List<Path> sources() throws IOException {
        return files(SOURCES, ".java");
    }

    /// Those that have a source: an earlier build may have left others.
    static List<Path> classes() throws IOException {
        return files(CLASSES, ".class").stream()
                .filter(file -> {
                    var outer = file.toString().replaceAll("(\\$.*)?\\.class$", ".java");
                    return Files.exists(Path.of(outer.replace(CLASSES, SOURCES)));
                })
                .toList();
    }

    private static List<Path> files(String folder, String end) throws IOException {
        var found = new ArrayList<Path>();
        try (var modules = Files.walk(ROOT, 2)) {
            for (var module : modules.sorted().toList()) {
                var root = module.resolve(folder);
                if (Files.isDirectory(root)) {
                    try (var files = Files.walk(root)) {
                        files.filter(file -> file.toString().endsWith(end))
                                .filter(file -> !file.endsWith("package-info.java"))
                                .forEach(found::add);
                    }
                }
            }
        }
        return found;
    }

    private static Set<String> used(Path compiled) throws IOException {
        var used = new TreeSet<String>();
        for (var entry : ClassFile.of().parse(compiled).constantPool()) {
            var text =
                    switch (entry) {
                        case ClassEntry type -> type.asInternalName();
                        case Utf8Entry descriptor when descriptor.stringValue().contains(";") ->
                                descriptor.stringValue();
                        default -> "";
                    };
            var types = TYPE.matcher(text);
            while (types.find()) {
                used.add(types.group(1).replace('/', '.'));
            }
        }
        return used;
    }
}
