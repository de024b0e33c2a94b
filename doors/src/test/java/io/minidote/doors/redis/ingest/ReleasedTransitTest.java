package io.minidote.doors.redis.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.crdt.Pieces;
import io.minidote.doors.redis.backup.Portion;
import io.minidote.doors.redis.data.Payload;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.rdb.RdbFile;
import io.minidote.doors.redis.rdb.RdbInput;
import io.minidote.doors.redis.rdb.RdbValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Values in transit have the bytes of the last release, so its programs and nodes work with ours.
class ReleasedTransitTest {

    private static List<String[]> samples(String kind) throws IOException {
        try (var in = ReleasedTransitTest.class.getResourceAsStream("released.txt")) {
            var lines = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines();
            var samples =
                    lines.filter(line -> line.startsWith(kind))
                            .map(line -> line.split(" "))
                            .toList();
            assertThat(samples).isNotEmpty();
            return samples;
        }
    }

    private static Bytes bytes(String hex) {
        return Bytes.owning(HexFormat.of().parseHex(hex));
    }

    @Test
    void backupsHaveTheReleasedPieces() throws IOException {
        for (var sample : samples("backup")) {
            var pieces = bytes(sample[3]);
            assertThat(Portion.read(bytes(sample[2])).map(Portion::write))
                    .as(sample[1])
                    .contains(pieces);
            assertThat(Portion.read(pieces).map(Portion::write)).as(sample[1]).contains(pieces);
        }
    }

    @Test
    void piecesCreateTheReleasedObjects() throws IOException {
        for (var sample : samples("backup")) {
            var payload = bytes(sample[2]);
            var made = new ArrayList<Payload.Item<?, ?, ?>>();
            if (Payload.read(payload)
                    instanceof Decoded.Value<List<Payload.Item<?, ?, ?>>>(var items)) {
                items.forEach(item -> made.add(item.anew().isPresent() ? item.anew().get() : item));
            }
            assertThat(Payload.write(made)).as(sample[1]).isEqualTo(payload);
        }
    }

    @Test
    void importsSendAndTakeTheReleasedItems() throws IOException {
        var kinds = EnumSet.noneOf(RdbValue.Kind.class);
        for (var sample : samples("items")) {
            var items = new ArrayList<Item>();
            try (var file = Files.newInputStream(Path.of("src/test/fuzz/Rdb", sample[1]))) {
                var in = new RdbInput(file, Long.MAX_VALUE, _ -> {});
                new RdbFile(in, new RdbValue.Sizes(1 << 20, 100)).read(items::add);
            }
            var out = new ByteWriter();
            var released = new ByteReader(bytes(sample[2]));
            for (var item : items) {
                ItemCodec.write(item, out);
                assertThat(ItemCodec.read(released)).as(sample[1]).isEqualTo(item);
                if (item instanceof Item.Data data && data.piece().verb() != Pieces.Verb.SKIPPED) {
                    assertThat(data.piece().isValid()).as("%s", data).isTrue();
                    kinds.add(RdbValue.Kind.of(data.piece()));
                }
            }
            assertThat(out.toBytes()).as(sample[1]).isEqualTo(bytes(sample[2]));
        }
        assertThat(kinds).containsAll(EnumSet.range(RdbValue.Kind.STRING, RdbValue.Kind.PENDING));
    }
}
