package io.minidote.doors.redis.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.crdt.Field;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.redis.data.RedisHyperLogLog;
import io.minidote.doors.redis.rdb.Item;
import java.lang.management.ManagementFactory;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The processor time of a check follows the size of the data.
@Tag("slow")
class LoadSizeTest {

    private static final int KEYS = 80_000;
    private static final Bytes TEXT = Bytes.of("text");

    private final List<Bytes> anyKeys = LongStream.range(0, KEYS).mapToObj(Bytes::of).toList();

    /// They are a section from the backup of 40 million keys.
    @Test
    void keysWithAdjacentPlacesCostLikeOthers() {
        var adjacent =
                LongStream.range(0, 512L * KEYS)
                        .mapToObj(Bytes::of)
                        .filter(key -> PersistentMap.place(key) < 1 << 23)
                        .toList();
        var usual = nanos(anyKeys, TEXT);

        assertThat(nanos(adjacent, TEXT)).isLessThan(5 * usual);
    }

    @Test
    void sparseHyperLogLogsCostLikeStrings() {
        var oneRegister =
                Bytes.owning(HexFormat.of().parseHex("48594c4c01" + "00".repeat(11) + "847ffe"));
        assertThat(RedisHyperLogLog.read(oneRegister)).isPresent();
        var usual = nanos(anyKeys, TEXT);

        assertThat(nanos(anyKeys, oneRegister)).isLessThan(8 * usual);
    }

    private static long nanos(List<Bytes> keys, Bytes value) {
        var threads = ManagementFactory.getThreadMXBean();
        var before = threads.getCurrentThreadCpuTime();
        var piece =
                new Piece(
                        List.of(new Field<>(Bytes.EMPTY, StringValue.TYPE)),
                        Pieces.Verb.ASSIGN,
                        List.of(value));
        var size = new LoadSize();
        keys.forEach(key -> size.add(new Item.Data(0, key, Item.NEVER, false, piece), 0));
        assertThat(size.bytes()).isGreaterThan(10L * keys.size());
        return threads.getCurrentThreadCpuTime() - before;
    }
}
