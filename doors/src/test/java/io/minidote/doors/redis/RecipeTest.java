package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The recipe in `docs/two-sites.md` that counts once, as it stands there.
class RecipeTest {

    private static final Path PAGE = Path.of("../docs/two-sites.md");
    private static final String BEGINS = "<!-- recipe: a test says this at two replicas -->\n";
    private static final String ENDS = "<!-- /recipe -->";

    @Test
    void whatHappensAtTwoReplicasCountsOnce() throws IOException {
        var replicas = Replicas.running("a", "b");
        try (var doorA = open(replicas.node("a"));
                var doorB = open(replicas.node("b"));
                var a = new RespClient(doorA.address());
                var b = new RespClient(doorB.address())) {
            var said = 0;
            for (var line : recipe()) {
                if (line.startsWith("#")) {
                    if (line.contains("cut off")) {
                        replicas.cut();
                    } else if (line.contains("reach each other")) {
                        replicas.heal();
                    }
                } else {
                    var words = line.split(" {2,}");
                    var client = words[0].startsWith("a> ") ? a : b;
                    assertThat(client.ask(words[0].substring(3).split(" ")))
                            .as(line)
                            .isEqualTo(words[1]);
                    said++;
                }
            }
            assertThat(said).isEqualTo(9);
        }
    }

    private static RedisDoor open(DoorNode node) throws IOException {
        return RedisDoor.open(RedisDoorOptions.at(0), node, Admin.none(), NodeInfo.none());
    }

    private static List<String> recipe() throws IOException {
        var page = Files.readString(PAGE);
        return page.substring(page.indexOf(BEGINS) + BEGINS.length(), page.indexOf(ENDS))
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }
}
