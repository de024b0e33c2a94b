package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.users.KnownCommands;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CommandCategoriesTest {

    @Test
    void categoriesAreThoseOfRedis(@TempDir Path folder) throws IOException {
        var ours = new TreeMap<String, TreeSet<String>>();
        var theirs = new TreeMap<String, TreeSet<String>>();
        try (var redis = new RedisServer(folder);
                var client = new RespClient(redis.address())) {
            assertThat(words(client.ask("ACL", "CAT")))
                    .containsExactlyElementsOf(KnownCommands.CATEGORIES);
            for (var category : KnownCommands.CATEGORIES) {
                for (var name : words(client.ask("ACL", "CAT", category))) {
                    theirs.computeIfAbsent(name, _ -> new TreeSet<>()).add(category);
                }
            }
        }
        Commands.ALL.stream()
                .filter(command -> command.isThere() && theirs.containsKey(command.name()))
                .forEach(command -> ours.put(command.name(), new TreeSet<>(command.categories())));
        theirs.keySet().retainAll(ours.keySet());
        assertThat(ours).hasSizeGreaterThan(200).isEqualTo(theirs);
    }

    private static Iterable<String> words(String answer) {
        return Arrays.asList(answer.replaceAll("[\\[\\]\"]", "").split(", "));
    }
}
