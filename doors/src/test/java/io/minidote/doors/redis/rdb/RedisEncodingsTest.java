package io.minidote.doors.redis.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.pieces.Piece;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A value of Redis whose bytes contradict each other is refused, not shortened.
class RedisEncodingsTest {

    private static Optional<List<Piece>> read(String hex) {
        var bytes = HexFormat.of().parseHex(hex.replace(" ", "") + "0e00");
        var sum = new Crc64();
        sum.update(bytes);
        var payload =
                ByteBuffer.allocate(bytes.length + 8)
                        .put(bytes)
                        .putLong(Long.reverseBytes(sum.getValue()));
        return RedisPayload.readValue(Bytes.owning(payload.array()));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "after the value, 00 0161, 00 0161 00",
        "after a listpack, 14 09 09000000 0100 0501 ff, 14 0a 0a000000 0100 0501 ff 00",
        "size of a listpack, 14 09 09000000 0100 0501 ff, 14 09 08000000 0100 0501 ff",
        "count of a listpack, 14 09 09000000 ffff 0501 ff, 14 09 09000000 0200 0501 ff",
        "length after an entry, 14 09 09000000 0100 0501 ff, 14 09 09000000 0100 0502 ff",
        "no header, 14 09 09000000 0100 0501 ff, 14 02 0200",
        "after a ziplist, 0a0d 0d000000 0a000000 0100 00f2ff, 0a0e 0e000000 0a000000 0100 00f2ff00",
        "kind in a ziplist, 0a0d 0d000000 0a000000 0100 00f2ff, 0a0d 0d000000 0a000000 0100 00c1ff",
        "count of a zipmap, 09 09 01 0161 010262 0000 ff, 09 09 02 0161 010262 0000 ff",
        "gap in a zipmap, 09 0b fe fe01000000 61 010062 ff, 09 0b fe fe01000000 61 010162 ff",
        "after an intset, 0b 0a 02000000 01000000 0500, 0b 0c 02000000 01000000 0500 0600",
        "field without a value, 10 0b 0b000000 0200 0501 0601 ff, 10 09 09000000 0100 0501 ff",
        "repeated field, 04 02 0161 0131 0162 0132, 04 02 0161 0131 0161 0132",
        "empty list, 01 01 0161, 01 00",
        "kind of a node, 12 01 02 09 09000000 0100 0501 ff, 12 01 03 09 09000000 0100 0501 ff",
        "score NaN, 05 01 0161 000000000000f07f, 05 01 0161 000000000000f87f",
        "length of a stream, 0f 00 00 0101 00, 0f 00 01 0101 00",
    })
    void onlyTheConsistentValueIsRead(String fault, String right, String wrong) {
        assertThat(read(right)).as(fault).isPresent();
        assertThat(read(wrong)).as(fault).isEmpty();
    }
}
