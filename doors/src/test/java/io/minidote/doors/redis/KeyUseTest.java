package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.statistics.KeyUse;
import io.minidote.eviction.Eviction;
import io.minidote.near.NearGroup;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyUseTest {

    private static final Bytes BUCKET = Bytes.of("0");

    private static Bytes[] words(String line) {
        return Stream.of(line.split(" ")).map(Bytes::of).toArray(Bytes[]::new);
    }

    private static long at(long seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    @Test
    void aKeyIsIdleSinceItWasLastUsed() {
        var uses = new KeyUse(at(100), new Eviction());
        for (var line : new String[] {"MGET a b", "TTL c", "MINIDOTE.READ 2 counter c"}) {
            note(uses, line, at(130));
        }
        assertThat(uses.idle(BUCKET, Bytes.of("a"), at(137))).isEqualTo(7);
        assertThat(uses.idle(BUCKET, Bytes.of("b"), at(137))).isEqualTo(7);
        assertThat(uses.idle(BUCKET, Bytes.of("c"), at(137))).as("looked at only").isEqualTo(37);
        assertThat(uses.idle(Bytes.of("2"), Bytes.of("c"), at(137))).isEqualTo(7);
        assertThat(uses.idle(Bytes.of("1"), Bytes.of("a"), at(137))).isEqualTo(37);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "EVALSHA 123 2 a b c",
                "FCALL_RO c 2 a b",
                "XREAD COUNT 1 STREAMS a b c c",
                "ZUNION 2 a b",
                "ZUNIONSTORE a 1 b",
                "SINTERCARD 2 a b",
                "SORT a BY c STORE b"
            })
    void keysWithoutAFixedPositionAreUsedToo(String line) {
        var uses = new KeyUse(at(100), new Eviction());

        note(uses, line, at(130));

        assertThat(Stream.of(words("a b c")).map(key -> uses.idle(BUCKET, key, at(137))))
                .containsExactly(7L, 7L, 37L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"EVALSHA 123 0 a", "EVALSHA 123 2 a", "EVAL x -1 a", "ZUNION a a"})
    void aRequestWithoutAValidNumberOfKeysUsesNone(String line) {
        var uses = new KeyUse(at(100), new Eviction());

        note(uses, line, at(130));

        assertThat(uses.idle(BUCKET, Bytes.of("a"), at(137))).isEqualTo(37);
    }

    private static void note(KeyUse uses, String line, long now) {
        var words = words(line);
        var command = Commands.TABLE.asked(words).orElseThrow();
        if (KeyUse.isUse(command)) {
            uses.note(command.keys(), new Request(BUCKET, words, 0, door(), Optional.empty()), now);
        }
    }

    /// The writer loads it together with those of other requests.
    @Test
    void theFirstKeyOfAScriptStandsBehindTheNumberOfItsKeys() {
        assertThat(firstKeyAt("EVALSHA 123 2 a b c")).isEqualTo(3);
        assertThat(firstKeyAt("EVALSHA 123 0 a")).isZero();
        assertThat(firstKeyAt("EVALSHA 123 1")).isZero();
        assertThat(firstKeyAt("SET k v")).isEqualTo(1);
        assertThat(firstKeyAt("PING")).isZero();
    }

    private static int firstKeyAt(String line) {
        var words = words(line);
        var request = new Request(BUCKET, words, 0, door(), Optional.empty());
        return Commands.TABLE.asked(words).orElseThrow().firstKeyAt(request);
    }

    private static DoorContext door() {
        return new DoorContext(
                RedisDoorOptions.at(0),
                Replicas.running("a").node("a"),
                Admin.none(),
                NodeInfo.none(),
                Commands.TABLE,
                NearGroup.NONE);
    }
}
