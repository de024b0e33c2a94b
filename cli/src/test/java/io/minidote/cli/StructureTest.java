package io.minidote.cli;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.reflect.AccessFlag;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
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

    private static final Pattern IN_SERVER = Pattern.compile("(server|strong)/.*");

    /// The owner of each part, and the other packages that may change it. The rest only reads its
    /// interface. The classes in `server` itself assemble the parts, and route to them.
    private static final Map<String, Set<String>> CHANGED_BY =
            Map.of(
                    "server/life/Life",
                    Set.of("duties", "failover", "intake", "integrity", "members"),
                    "server/peers/Peers",
                    Set.of("failover", "members", "reports"),
                    "server/time/Time",
                    Set.of("data", "duties", "reports", "strong"),
                    "server/knowledge/Knowledge",
                    Set.of("data", "reports", "strong"),
                    "server/data/Data",
                    Set.of("clients"),
                    "server/exchange/Exchange",
                    Set.of("failover", "intake", "integrity", "members", "reports", "strong"),
                    "server/members/Members",
                    Set.of());

    /// A class with more owners than this is a context that could be handed to everyone.
    private static final int MOST_OWNERS = 4;

    private static final Pattern CLASS = Pattern.compile("io/minidote/([a-z/]+/[A-Z]\\w*)");

    /// A circle is a set of classes that all depend on each other. None of them can be read first.
    @Test
    void circlesOfClassesAreSmall() throws IOException {
        var uses = uses(Pattern.compile("(server|node|cli)/.*"));
        assertThat(uses).containsKeys("server/Replica", "node/Node", "cli/Main");
        assertThat(circles(uses))
                .allSatisfy(circle -> assertThat(circle).hasSizeLessThanOrEqualTo(LARGEST_CIRCLE));
    }

    @Test
    void aPartThatKnowsItsReplicaMakesALargeCircle() throws IOException {
        var uses = uses(IN_SERVER);
        uses.get("server/data/Data").add("server/Replica");
        assertThat(circles(uses)).anyMatch(circle -> circle.size() > LARGEST_CIRCLE);
    }

    @Test
    void onlyThePackagesThatChangeAPartNameItsOwner() throws IOException {
        var uses = uses(IN_SERVER);
        assertThat(uses).containsKeys(CHANGED_BY.keySet().toArray(String[]::new));
        assertThat(intruders(uses)).isEmpty();
    }

    @Test
    void aReaderThatTakesTheOwnerIsNoticed() throws IOException {
        var uses = uses(IN_SERVER);
        uses.get("server/failover/Drains").add("server/data/Data");
        assertThat(intruders(uses))
                .containsExactly("server/failover/Drains names server/data/Data");
    }

    /// Background work knows only the `Issuer`, which decides whether its transactions are issued.
    @Test
    void onlyThePathsOfRequestsNameTheWriter() throws IOException {
        var users =
                uses(IN_SERVER).entrySet().stream()
                        .filter(each -> each.getValue().contains("server/data/Writer"))
                        .map(Map.Entry::getKey)
                        .filter(name -> name.matches("server/\\w+/\\w+"));
        assertThat(users)
                .containsExactlyInAnyOrder(
                        "server/clients/ClientRequests",
                        "server/data/PartsWriter",
                        "server/data/SharedTransaction",
                        "server/data/Writer",
                        "server/members/Members",
                        "server/members/ReissueHandler");
    }

    @Test
    void noPartNamesMostOfTheOthers() throws IOException {
        assertThat(contexts(uses(IN_SERVER))).isEmpty();
    }

    @Test
    void aSharedContextIsNoticed() throws IOException {
        var uses = uses(IN_SERVER);
        uses.put("server/data/Context", CHANGED_BY.keySet());
        assertThat(contexts(uses)).containsExactly("server/data/Context");
    }

    @Test
    void thePartsHaveNoPublicFields() throws IOException {
        for (var owner : CHANGED_BY.keySet()) {
            assertThat(publicFields(owner)).as(owner).isEmpty();
        }
        assertThat(publicFields("server/life/Leave")).as("a class that has some").isNotEmpty();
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

    private static List<String> intruders(Map<String, Set<String>> uses) {
        var found = new ArrayList<String>();
        uses.forEach((user, used) ->
                CHANGED_BY.forEach((owner, changers) -> {
                    var from = folderOf(user);
                    if (used.contains(owner)
                            && !from.equals("server")
                            && !from.equals(folderOf(owner))
                            && !changers.contains(from)) {
                        found.add(user + " names " + owner);
                    }
                }));
        return found;
    }

    /// The last name of its package.
    private static String folderOf(String name) {
        return Path.of(name).getParent().getFileName().toString();
    }

    private static List<String> contexts(Map<String, Set<String>> uses) {
        return uses.keySet().stream()
                .filter(user -> !folderOf(user).equals("server"))
                .filter(user ->
                        uses.get(user).stream().filter(CHANGED_BY::containsKey).count()
                                > MOST_OWNERS)
                .toList();
    }

    private static List<String> publicFields(String name) throws IOException {
        var compiled =
                LayersTest.classes().stream()
                        .filter(file -> file.endsWith(name + ".class"))
                        .findFirst()
                        .orElseThrow();
        return ClassFile.of().parse(compiled).fields().stream()
                .filter(field -> field.flags().has(AccessFlag.PUBLIC))
                .map(field -> field.fieldName().stringValue())
                .toList();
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
