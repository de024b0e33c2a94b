package io.minidote.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The log and the snapshots of a node in memory follow its data.
@Timeout(120)
@Tag("slow")
class InMemoryFilesTest {

    private static final String VALUE = "x".repeat(1 << 20);
    private static final int WRITES = 40;

    private static long files(Minidote db) {
        var loop = db.node().loop();
        return loop.log().bytes() + loop.archive().snapshotBytes();
    }

    private static void awaitSmallFiles(Minidote db) {
        await().atMost(Nodes.LONG).until(() -> files(db) < 12 << 20);
    }

    @Test
    void overwrittenValuesAreFreed() {
        try (var db = Minidote.inMemory()) {
            for (var i = 0; i < WRITES; i++) {
                db.string("0", "key").assign(VALUE);
                assertThat(files(db)).isLessThan(32 << 20);
            }
            awaitSmallFiles(db);
        }
    }

    @Test
    void removedValuesAreFreed() {
        try (var db = Minidote.inMemory()) {
            for (var i = 0; i < WRITES / 2; i++) {
                db.string("0", "key" + i).assign(VALUE);
            }
            assertThat(db.node().loop().archive().savedAt()).as("a useless snapshot").isEmpty();
            for (var i = 0; i < WRITES / 2; i++) {
                db.string("0", "key" + i).reset();
            }
            awaitSmallFiles(db);
        }
    }

    @Test
    void wantedHistoryStays() {
        var history = Configuration.defaults().with(Setting.LOG_HISTORY_TIME, Duration.ofHours(1));
        try (var db = Minidote.inMemory(history)) {
            var session = db.session();
            session.string("0", "key").assign("first");
            for (var i = 0; i < WRITES / 2; i++) {
                db.string("0", "key").assign(VALUE);
            }
            db.node().loop().save().join();
            assertThat(db.at(session.clock()).string("0", "key").value())
                    .isEqualTo(Bytes.of("first"));
        }
    }
}
