package io.minidote.doors.redis.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// A type states its own facts. A class that names many types is a list that a new type would miss.
class TypeListsTest {

    private static final int MANY = 4;

    private static final List<String> TYPES =
            DataTypes.ALL.stream()
                    .filter(entry -> entry.type() != Expiry.TYPE && entry.type() != Deletions.TYPE)
                    .map(entry -> entry.type().empty().getClass().getSimpleName())
                    .toList();

    private static final Pattern IMPORT =
            Pattern.compile("import io\\.minidote\\.crdt\\.(" + String.join("|", TYPES) + ")[;.]");

    @Test
    void theDoorsDoNotListTheTypes() throws IOException {
        var lists = new TreeSet<String>();
        for (var module : List.of("doors", "http", "migration")) {
            try (var files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (var file : files.filter(Files::isRegularFile).toList()) {
                    var named =
                            IMPORT.matcher(Files.readString(file))
                                    .results()
                                    .map(each -> each.group(1));
                    if (named.distinct().count() >= MANY) {
                        lists.add(file.getFileName().toString());
                    }
                }
            }
        }
        assertThat(lists)
                .containsExactly(
                        "Clearing.java", // the types that DEL can't empty
                        "RdbValue.java", // the encodings that Redis writes
                        "Scans.java", // HSCAN, SSCAN and ZSCAN
                        "ValueDigest.java"); // the content of each kind in RdbValue
    }

    @Test
    void eachTypeOfRedisHasItsOwnNameAndDataType() {
        assertThat(RedisTypes.ALL.stream().map(kind -> kind.name)).doesNotHaveDuplicates();
        for (var kind : RedisTypes.ALL) {
            assertThat(RedisTypes.of(kind.type()).orElseThrow()).isSameAs(kind);
        }
    }
}
