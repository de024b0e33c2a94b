package io.minidote.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Intent;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each kind of reader keeps its data while all records move. Freed memory is poisoned.
@Tag("slow")
class MovedRecordsTest {

    private static final String STRICT = "POISON_FREED_MEMORY";
    private static final int KEYS = 600;
    private static final String TEXT = "x".repeat(1_000);

    private Site site;

    @BeforeEach
    void start() throws IOException {
        System.setProperty(STRICT, "true");
        try {
            site = new Site(Minidote.inMemory());
        } finally {
            System.clearProperty(STRICT);
        }
    }

    @AfterEach
    void stop() throws IOException {
        site.close();
    }

    private void fill(String value) throws IOException {
        assertThat(
                        site.call(
                                "EVAL `for i = 1, %d do redis.call('HSET', 'h' .. i, 'n', i, 'v', ARGV[1]) end` 0 %s"
                                        .formatted(KEYS, value)))
                .isEqualTo("nil");
        assertThat(site.call("SET s " + value)).isEqualTo("OK");
    }

    /// Only the writer may use the tables, and the reply to an update runs on its thread.
    private void moveRecords() {
        var node = site.database.node();
        for (var round = 0; round < 3; round++) {
            var moved = new CompletableFuture<Long>();
            node.update(
                    VectorClock.EMPTY,
                    Instant.now().plusSeconds(60),
                    _ -> new Intent.Outcome.Done(Answer.OK),
                    _ -> {
                        var tables = node.view().objects().tables();
                        tables.moveAll();
                        while (tables.step()) {}
                        moved.complete(tables.oldBytes());
                    });
            node.flush();
            assertThat(moved.orTimeout(1, TimeUnit.MINUTES).join()).isGreaterThan(KEYS * 1_000L);
            System.gc();
        }
    }

    private void replaceAll() throws IOException {
        moveRecords();
        fill("new" + TEXT);
        moveRecords();
    }

    @Test
    void valuesAndTransactionsOfTheJavaApi() throws IOException {
        fill("old" + TEXT);
        var key = new Key<>(Bytes.of("0"), Bytes.of("s"), StringValue.TYPE);
        var value = site.database.read(key);
        replaceAll();
        assertThat(value.value().text()).isEqualTo("old" + TEXT);

        fill("old" + TEXT);
        try (var transaction = site.database.transaction()) {
            replaceAll();
            assertThat(transaction.read(key).value().text()).isEqualTo("old" + TEXT);
        }
    }

    @Test
    void unreadReply() throws IOException {
        fill("old" + TEXT);
        try (var slow = site.connect()) {
            slow.send("MGET" + " s".repeat(8_000));
            await().atMost(Duration.ofMinutes(1)).until(slow::hasInput);
            replaceAll();
            assertThat(slow.receive().replace("old" + TEXT, ""))
                    .isEqualTo("[" + " ".repeat(7_999) + "]");
        }
    }

    @Test
    void cursorsAndSearches() throws IOException {
        site.call("FT.CREATE i SCHEMA n NUMERIC");
        fill("old" + TEXT);
        var first = site.call("FT.AGGREGATE i * LOAD 1 @v WITHCURSOR COUNT 1 TIMEOUT 60000");
        var cursor = first.substring(first.lastIndexOf(' ') + 1, first.length() - 1);
        replaceAll();
        assertThat(site.call("FT.CURSOR READ i " + cursor + " COUNT 1000").split("old" + TEXT))
                .hasSize(KEYS);
        assertThat(site.call("FT.SEARCH i * LIMIT 0 1000 TIMEOUT 60000").split("new" + TEXT))
                .hasSize(KEYS + 1);
    }
}
