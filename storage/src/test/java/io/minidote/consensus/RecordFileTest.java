package io.minidote.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.storage.ArrayDisk;
import io.minidote.storage.CorruptFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecordFileTest {
    private static final List<Bytes> RECORDS =
            List.of(Bytes.of("first"), Bytes.of("second"), Bytes.of("the third record"));
    private static final int END = 3 * 12 + 5 + 6 + 16;

    private final ArrayDisk disk = new ArrayDisk();

    @Test
    void eachChangedBitOfASyncedRecordIsRefused() throws IOException {
        var whole = written(3);
        assertThat(read(whole)).isEqualTo(RECORDS);
        for (var bit = 0; bit < 8 * END; bit++) {
            var damaged = whole.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThatThrownBy(() -> read(damaged))
                    .isInstanceOf(CorruptFile.class)
                    .hasMessageContaining("strong.raft is damaged at byte");
        }
    }

    @Test
    void shortenedFileIsRefused() throws IOException {
        for (var length = 0; length <= END; length++) {
            var shortened = Arrays.copyOf(written(3), length);
            assertThatThrownBy(() -> read(shortened)).isInstanceOf(CorruptFile.class);
        }
    }

    @Test
    void tornLastRecordIsDropped() throws IOException {
        var after = written(3);
        for (var tear = END - 24; tear < END; tear++) {
            var head = written(2);
            var tail = written(2);
            System.arraycopy(after, 0, head, 0, tear);
            System.arraycopy(after, tear, tail, tear, END - tear);
            assertThat(read(head)).isEqualTo(RECORDS.subList(0, 2));
            assertThat(read(tail)).isEqualTo(RECORDS.subList(0, 2));
        }
    }

    @Test
    void largeRecordsAreReadAndCheckedInSteps() throws IOException {
        var random = new Random(1);
        var records =
                IntStream.of((256 << 10) - 12, 3 << 20, 256 << 10, 1)
                        .mapToObj(length -> {
                            var content = new byte[length];
                            random.nextBytes(content);
                            return Bytes.owning(content);
                        })
                        .toList();
        RecordFile.replace(disk, records.stream().map(RecordFileTest::writer).toList(), 0).close();
        var whole = disk.content(RecordFile.NAME);
        assertThat(read(whole)).isEqualTo(records);
        whole[256 << 10] ^= 1; // the length of the second record
        assertThatThrownBy(() -> read(whole)).isInstanceOf(CorruptFile.class);
    }

    private static ByteWriter writer(Bytes content) {
        var out = new ByteWriter();
        out.writeRaw(content);
        return out;
    }

    private byte[] written(int count) throws IOException {
        try (var file = RecordFile.replace(disk, List.of(writer(RECORDS.getFirst())), 100)) {
            for (var record : RECORDS.subList(1, count)) {
                file.append(writer(record));
            }
        }
        return disk.content(RecordFile.NAME);
    }

    private List<Bytes> read(byte[] content) throws IOException {
        disk.put(RecordFile.NAME, content);
        var records = new ArrayList<Bytes>();
        RecordFile.read(disk, records::add);
        return records;
    }
}
