package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.node.Administration.Answer;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class HoldFileTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir private Path folder;

    private Minidote open() throws Exception {
        var db = Minidote.open(Configuration.defaults().with(Setting.DATA_DIR, folder));
        db.awaitServing(PATIENCE);
        return db;
    }

    private static String ask(Minidote db, String... words) {
        var answer = new CompletableFuture<Answer>();
        db.node().administration().run(List.of(words), answer::complete);
        return answer.join().toString();
    }

    @Test
    void theFileHoldsTheLevelUntilItIsReleased() throws Exception {
        var file = Files.writeString(folder.resolve("hold-level"), "no");
        try (var db = open()) {
            await().atMost(PATIENCE).until(() -> Files.notExists(file));
            assertThat(ask(db, "status", "--json")).contains("\"held\":true");
            assertThat(ask(db, "release-level")).contains("not held");
        }
        try (var db = open()) {
            assertThat(ask(db, "status", "--json")).contains("\"held\":false");
        }
    }

    @Test
    void theFlagEndsAStoredHoldAndOneByFile() throws Exception {
        try (var db = open()) {
            ask(db, "hold-level");
        }
        var file = Files.createFile(folder.resolve("hold-level"));
        var releasing =
                Configuration.defaults()
                        .with(Setting.DATA_DIR, folder)
                        .with(Setting.RELEASE_LEVEL, true);
        try (var db = Minidote.open(releasing)) {
            await().atMost(PATIENCE)
                    .until(() -> ask(db, "status", "--json").contains("\"held\":false"));
        }
        assertThat(file).doesNotExist();
    }
}
