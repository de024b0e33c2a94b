package io.minidote.doors.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The files of this package and of `client` can be read in an order in which each uses only
/// earlier ones.
class NoCircleTest {

    private static final Path SOURCES = Path.of("src/main/java/io/minidote/doors/redis");
    private static final Pattern NAME = Pattern.compile("\"[^\"\n]*\"|//.*|\\w+");

    @Test
    void noFilesUseEachOther() throws IOException {
        assertThat(unordered(uses("client"))).isEmpty();
        assertThat(unordered(uses("connection"))).isEmpty();
    }

    @Test
    void aClassThatKnowsItsConnectionIsFound() throws IOException {
        var uses = uses("connection");
        uses.get("Updates").add("Connection");
        assertThat(unordered(uses))
                .contains("Updates", "Reads", "Connection")
                .doesNotContain("UpdateBatch");
    }

    /// The names in each file. A comment or a string counts as one name.
    private static Map<String, Set<String>> uses(String folder) throws IOException {
        var uses = new TreeMap<String, Set<String>>();
        try (var files = Files.list(SOURCES.resolve(folder))) {
            for (var file : files.toList()) {
                var own = file.getFileName().toString().replace(".java", "");
                var names = new HashSet<String>();
                NAME.matcher(Files.readString(file))
                        .results()
                        .forEach(each -> names.add(each.group()));
                names.remove(own);
                uses.put(own, names);
            }
        }
        return uses;
    }

    /// The files in a circle, and those that use them.
    private static Set<String> unordered(Map<String, Set<String>> uses) {
        var left = new TreeSet<>(uses.keySet());
        for (var round = 0; round < uses.size(); round++) {
            left.removeIf(file -> Collections.disjoint(uses.get(file), left));
        }
        return left;
    }
}
