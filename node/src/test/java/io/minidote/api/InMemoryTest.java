package io.minidote.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InMemoryTest {

    @TempDir private Path folder;

    private Configuration settings(Map<String, String> settings) throws IOException {
        return Configuration.load(folder, Optional.empty(), Map.of(), settings);
    }

    @Test
    void settingsApplyFromTheFirstCall() throws IOException {
        var settings =
                settings(Map.of("node.name", "kiel", "limit.value", "1KiB", "strong.keys", "0/l*"));
        try (var db = Minidote.inMemory(settings)) {
            assertThat(db.tryLock("0", "lock", Duration.ofMinutes(1))).isPresent();
            assertThat(db.node().configuration().get(Setting.NODE_NAME)).isEqualTo("kiel");
            assertThatThrownBy(() -> db.string("0", "s").assign("x".repeat(1025)))
                    .isInstanceOf(NotDone.Refused.class)
                    .hasMessageContaining("limit.value");
        }
    }

    @Test
    void settingsOfProductionBringNoFilesAndNoPeers() throws IOException {
        var settings =
                settings(
                        Map.of(
                                "node.name", "kiel",
                                "data.dir", folder.resolve("data").toString(),
                                "nodes", "kiel@127.0.0.1:7801,oslo@127.0.0.1:7802",
                                "join", "127.0.0.1:7803",
                                "join-expect", "3"));
        try (var db = Minidote.inMemory(settings)) {
            db.counter("shop", "visits").increment(1);
            assertThat(db.node().configuration().isAlone()).isTrue();
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void eachReplicaOfAClusterHasTheSettings() throws IOException {
        var cluster = Minidote.inMemory(List.of("a", "b"), settings(Map.of("write.copies", "2")));
        try {
            cluster.getLast().counter("shop", "visits").increment(1);
            assertThat(cluster.getFirst().counter("shop", "visits").value()).isEqualTo(1);
        } finally {
            cluster.forEach(Minidote::close);
        }
    }

    @Test
    void equalNamesAreRefused() {
        assertThatThrownBy(() -> Minidote.inMemory(List.of("a", "a")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("names must differ");
    }
}
