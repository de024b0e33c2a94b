package io.minidote.doors.redis.rdb;

import io.minidote.doors.redis.backup.LoadSize;
import io.minidote.doors.redis.ingest.ItemCodec;
import io.minidote.fuzz.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A snapshot with commands after it, from a source whose length is unknown. Each item that is read
/// can be turned into operations. Most of the corpus was saved by real servers, without checksums.
class RdbFuzzTest extends FuzzTarget {

    private static final RdbValue.Sizes SIZES = new RdbValue.Sizes(1 << 20, 100);

    @Override
    public void hold(byte[] input) {
        var items = bounded(input, 256 << 10, () -> read(input));
        var size = new LoadSize();
        for (var item : items) {
            presentable(ItemCodec.name(item));
            size.add(item, 0);
        }
    }

    private static List<Item> read(byte[] input) {
        var items = new ArrayList<Item>();
        var in =
                new RdbInput(
                        new ByteArrayInputStream(input), Long.MAX_VALUE, FuzzTarget::presentable);
        try {
            new RdbFile(in, SIZES).read(items::add);
            var commands = new CommandReader(in, 0, SIZES.word(), SIZES.word());
            while (in.position() < input.length) {
                Optional.ofNullable(commands.next()).ifPresent(items::add);
            }
        } catch (BadInput | IOException refused) {
            presentable(refused.getMessage());
        }
        return items;
    }

    @Override
    protected Map<String, byte[]> seeds() {
        var commands =
                "REDIS0004\377#TS:1\r\n*2\r\n$6\r\nSELECT\r\n$1\r\n1\r\n*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n";
        return Map.of("commands", commands.getBytes(StandardCharsets.ISO_8859_1));
    }
}
