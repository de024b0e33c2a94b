package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import io.minidote.client.Reply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A Java program and a Redis client with the recipe of docs/strong.md use one lock.
@Tag("slow")
class SharedLockTest {

    private static final Duration LEASE = Duration.ofMinutes(5);

    @Test
    void eachKeepsTheOtherOutAndBothCountOneFence(@TempDir Path folder) throws Exception {
        try (var node = NodeInTest.serving(folder.resolve("a"), Map.of());
                var redis = Peer.at(node.port())) {
            var db = Minidote.over(node.server().node());
            db.makeStrong("0", "lock:*");
            try (var lock = db.lock("0", "lock:report", LEASE, Peer.PATIENCE)) {
                assertThat(lock.fence()).isEqualTo(1);
                assertThat(redis.run("SET lock:report ann NX PX 300000"))
                        .isInstanceOf(Reply.Nil.class);
                assertThat(redis.run("TTL lock:report").number()).isBetween(200L, 301L);
            }
            assertThat(
                            redis.run(
                                            "MULTI;SET lock:report ann NX PX 300000;INCR lock:report:fence;EXEC")
                                    .many())
                    .containsExactly(new Reply.Text("OK"), new Reply.Number(2));
            assertThat(db.tryLock("0", "lock:report", LEASE)).isEmpty();
            redis.run("DELIFEQ lock:report ann");
            assertThat(db.tryLock("0", "lock:report", LEASE).orElseThrow().fence()).isEqualTo(3);
        }
    }
}
