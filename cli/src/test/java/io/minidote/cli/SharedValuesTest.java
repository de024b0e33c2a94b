package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.minidote.api.Codec;
import io.minidote.api.Minidote;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A Java program with codecs and a Redis client use the same keys.
@Tag("slow")
class SharedValuesTest {

    @Test
    void eachReadsTheValuesOfTheOther(@TempDir Path folder) throws Exception {
        try (var node = NodeInTest.serving(folder.resolve("a"), Map.of());
                var redis = Peer.at(node.port())) {
            var db = Minidote.over(node.server().node());
            var count = db.string("0", "count").as(Codec.LONG);
            var price = db.string("0", "price").as(Codec.DOUBLE);
            var set = db.set("0", "set").as(Codec.TEXT);
            var list = db.sequence("0", "list").as(Codec.INTEGER);
            var scores = db.sortedSet("0", "scores").as(Codec.TEXT);
            var hash = db.map("0", "hash").as(Codec.TEXT, Codec.LONG);
            count.set(41L);
            price.set(1e10);
            set.add("milk");
            list.add(1);
            scores.add("milk", 2);
            hash.put("milk", 1L);

            assertThat(redis.run("INCR count").number()).isEqualTo(42);
            redis.run("INCRBYFLOAT price 0.5");
            assertThat(redis.run("SADD set milk tea").number()).isEqualTo(1);
            assertThat(redis.run("RPUSH list 2").number()).isEqualTo(2);
            assertThat(redis.run("ZADD scores 3 milk 1 tea").number()).isEqualTo(1);
            assertThat(redis.run("HINCRBY hash milk 1").number()).isEqualTo(2);

            assertThat(count.get()).contains(42L);
            assertThat(price.get()).contains(1e10 + 0.5);
            assertThat(set.elements()).containsExactly("milk", "tea");
            assertThat(list.elements()).containsExactly(1, 2);
            assertThat(scores.scores()).containsExactly(entry("tea", 1.0), entry("milk", 3.0));
            assertThat(hash.entries()).containsExactly(entry("milk", 2L));
            assertThat(db.keys("0", "").count()).isEqualTo(redis.run("DBSIZE").number());
        }
    }
}
