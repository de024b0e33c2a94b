package io.minidote.cli;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The limits that keep the source easy to find one's way in.
class StructureTest {

    private static final int LARGEST_CIRCLE = 10;
    private static final int MOST_FILES = 62;
    private static final int MOST_ROWS = 27;

    /// The names of the data types, their operations and their states are released in this package.
    private static final int MOST_FILES_OF_CRDT = 78;

    private static final List<String> SERVER =
            List.of("crdt", "core", "lua", "storage", "node", "doors", "http");

    /// The Java API has released these names, or names them in its signatures.
    private static final Set<String> REPEATED = Set.of("Fields", "Transaction");

    private static final Pattern CLASS = Pattern.compile("io/minidote/([a-z/]+/[A-Z]\\w*)");

    /// A circle is a set of classes that all depend on each other. None of them can be read first.
    @Test
    void circlesOfClassesAreSmall() throws IOException {
        var uses = uses(Pattern.compile("(engine|node|cli)/.*"));
        assertThat(uses).containsKeys("engine/Replica", "node/Node", "cli/Main");
        assertThat(circles(uses))
                .allSatisfy(circle -> assertThat(circle).hasSizeLessThanOrEqualTo(LARGEST_CIRCLE));
    }

    @Test
    void aContextThatKnowsItsReplicaMakesALargeCircle() throws IOException {
        var uses = uses(Pattern.compile("engine/.*"));
        uses.get("engine/context/ReplicaContext").add("engine/Replica");
        assertThat(circles(uses)).anyMatch(circle -> circle.size() > LARGEST_CIRCLE);
    }

    @Test
    void packagesAreSmall() throws IOException {
        LayersTest.sources().stream()
                .collect(groupingBy(Path::getParent, counting()))
                .forEach((folder, files) ->
                        assertThat(files)
                                .as("files in %s", folder)
                                .isLessThanOrEqualTo(
                                        folder.endsWith("crdt") ? MOST_FILES_OF_CRDT : MOST_FILES));
    }

    @Test
    void classesOfTheServerHaveDifferentNames() throws IOException {
        var byName =
                LayersTest.sources().stream()
                        .filter(source -> SERVER.contains(source.getName(1).toString()))
                        .map(LayersTest::name)
                        .collect(groupingBy(name -> name.substring(name.lastIndexOf('/') + 1)));
        byName.values().removeIf(classes -> classes.size() == 1);
        assertThat(byName).containsOnlyKeys(REPEATED);
    }

    /// A topic that needs a row of its own lacks a package or a name that leads to it.
    @Test
    void theTableOfTopicsIsShort() throws IOException {
        var rows =
                Files.readAllLines(Path.of("../ARCHITECTURE.md")).stream()
                        .dropWhile(line -> !line.startsWith("| to change |"))
                        .skip(2)
                        .takeWhile(line -> line.startsWith("|"));
        assertThat(rows).hasSizeBetween(1, MOST_ROWS);
    }

    /// The classes that each class names. A nested class counts as its outer one.
    private static Map<String, Set<String>> uses(Pattern wanted) throws IOException {
        var uses = new TreeMap<String, Set<String>>();
        for (var compiled : LayersTest.classes()) {
            for (var user : names(compiled.toString().replace('\\', '/'))) {
                if (wanted.matcher(user).matches()) {
                    uses.computeIfAbsent(user, _ -> new TreeSet<>())
                            .addAll(names(Files.readString(compiled, StandardCharsets.ISO_8859_1)));
                }
            }
        }
        return uses;
    }

    private static List<String> names(String text) {
        return CLASS.matcher(text).results().map(found -> found.group(1)).toList();
    }

    private static Set<Set<String>> circles(Map<String, Set<String>> uses) {
        var reached = new TreeMap<String, Set<String>>();
        for (var start : uses.keySet()) {
            var found = new TreeSet<String>();
            var open = new ArrayDeque<>(List.of(start));
            while (!open.isEmpty()) {
                var next = open.pop();
                if (uses.containsKey(next) && found.add(next)) {
                    open.addAll(uses.get(next));
                }
            }
            reached.put(start, found);
        }
        var circles = new HashSet<Set<String>>();
        reached.forEach((start, found) ->
                circles.add(
                        found.stream()
                                .filter(other -> reached.get(other).contains(start))
                                .collect(Collectors.toSet())));
        return circles;
    }
}
