package io.minidote.doors.redis.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.doors.redis.ingest.ValueDigest;
import io.minidote.json.JsonText;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Payloads of the module type ReJSON-RL. No server here has the module, so they are made by hand.
class RdbDocumentTest {

    private static final String DAMAGED = "damaged";

    private static Bytes payload(int version, byte[] string) {
        var letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
        var id = "ReJSON-RL".chars().mapToLong(letters::indexOf).reduce(0, (a, b) -> a << 6 | b);
        var bytes = ByteBuffer.allocate(string.length + 27).put((byte) 7).put((byte) 0x81);
        bytes.putLong(id << 10 | version).put((byte) 5).put((byte) 0x80).putInt(string.length);
        bytes.put(string).put((byte) 0).put((byte) 12).put((byte) 0);
        var sum = new Crc64();
        sum.update(bytes.array(), 0, bytes.position());
        return Bytes.owning(bytes.putLong(Long.reverseBytes(sum.getValue())).array());
    }

    /// The text, or the reason why the value is skipped.
    private static String read(int version, byte[] string) {
        return RedisPayload.readValue(payload(version, string))
                .map(pieces -> pieces.getLast().words().getFirst().text())
                .orElse(DAMAGED);
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    private static byte[] utf8(String text) {
        return Bytes.of(text).toArray();
    }

    @Test
    void version3IsText() {
        assertThat(read(3, utf8("{\"é\": [1.50, 1e2]}"))).isEqualTo("{\"é\":[1.5,100.0]}");
        assertThat(read(3, utf8("[".repeat(128) + "]".repeat(128)))).contains("recursion limit");
        assertThat(read(3, utf8("{"))).startsWith("the JSON is not valid here");
        assertThat(read(5, utf8("{}")))
                .endsWith("versions 3 and 4 of the module type ReJSON-RL, not 5");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a2 6161 83 f4f5f6 63c3a922 a0            | {"a":[false,true,null],"é\\"":{}}
                    84 17 1818 1903e8 1a000f4240             | [23,24,1000,1000000]
                    82 1bffffffffffffffff 3b7fffffffffffffff | [18446744073709551615,-9223372036854775808]
                    84 f93e00 fa47c35000 fb3ff199999999999a f97c00 | [1.5,100000.0,1.1,null]
                    82 d840 42 01ff d848 42 01ff             | [[1,255],[1,-1]]
                    82 d845 42 feff d84d 42 feff             | [[65534],[-2]]
                    82 d846 44 feffffff d84e 44 feffffff     | [[4294967294],[-2]]
                    82 d847 48 feffffffffffffff d84f 48 feffffffffffffff | [[18446744073709551614],[-2]]
                    82 d854 44 003e00c0 da00010000 42 c03f   | [[1.5,-2.0],[1.5]]
                    83 d855 44 0000803e d856 48 9a9999999999b93f d855 40 | [[0.25],[0.1],[]]
                    """)
    void version4IsCbor(String cbor, String text) {
        assertThat(read(4, hex(cbor))).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0000",
                "8201",
                "9bffffffffffffffff",
                "7b7fffffffffffffff",
                "9fff",
                "a10101",
                "4100",
                "d855 43 000000",
                "d863 41 00",
                "d840 01",
                "3bffffffffffffffff",
                "f7"
            })
    void damagedCborIsRefused(String cbor) {
        assertThat(read(4, hex(cbor))).isEqualTo(DAMAGED);
    }

    @Test
    void deepAndRandomCborEndsWithAResult() {
        assertThat(read(4, hex("81".repeat(100_000) + "00"))).contains("more than 127 levels");
        var random = new Random(1);
        for (var i = 0; i < 2_000; i++) {
            var cbor = hex("a2 6161 83 f93e00 1903e8 6161 6162 82 d845 42 feff d855 44 0000803e");
            cbor[random.nextInt(cbor.length)] = (byte) random.nextInt();
            assertThat(read(4, cbor)).isNotEmpty();
        }
    }

    @Test
    void theComparisonIgnoresOnlyTheOrderOfMembers() {
        assertThat(digest("{\"a\":[1,{\"x\":1,\"y\":2}],\"b\":2}"))
                .isEqualTo(digest("{\"b\":2,\"a\":[1,{\"y\":2,\"x\":1}]}"))
                .isNotEqualTo(digest("{\"b\":2,\"a\":[{\"x\":1,\"y\":2},1]}"))
                .isNotEqualTo(digest("{\"a\":[1,{\"x\":1,\"y\":2}],\"b\":2.0}"));
    }

    @Test
    void aPayloadHasTheChecksumOfItsDocument() {
        var dot = new Dot(new ReplicaId("a", 1), 1);
        var text = JsonText.of("{\"b\":[1.5],\"a\":null}");
        var effect = new JsonEffect(List.of(new JsonEffect.Assign(List.of(), text, false, 0)));
        var stamp = new Stamp(dot, dot, VectorClock.EMPTY, HybridTime.ZERO);
        var digest = new ValueDigest(0);
        digest.add(JsonDocument.TYPE, JsonDocument.EMPTY.apply(effect, stamp));
        assertThat(digest.end()).isEqualTo(digest("{\"a\": null, \"b\": [1.50]}"));
    }

    private static long digest(String text) {
        var digest = new ValueDigest(0);
        RedisPayload.readValue(payload(3, utf8(text))).orElseThrow().forEach(digest::add);
        return digest.end();
    }
}
