package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.clock.HybridTime;
import io.minidote.state.TimeMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimeMarksTest {

    private static final int RECORD = 32;

    @TempDir private Path folder;

    private TimeMarks start(long appended, long millis) throws IOException {
        var marks = TimeMarks.open(FileDisk.in(folder), appended);
        marks.add(new TimeMark(appended, appended, millis, true));
        return marks;
    }

    /// The time of a frame with the timestamp 0, by the marks in the file.
    private long shownAt(long index) throws IOException {
        return shownAt(index, 0);
    }

    private long shownAt(long index, long stamp) throws IOException {
        return TimeMarks.open(FileDisk.in(folder), Long.MAX_VALUE)
                .times()
                .shownAt(index, HybridTime.at(Instant.ofEpochMilli(stamp)))
                .toEpochMilli();
    }

    @Test
    void recordHasItsDocumentedForm() throws IOException {
        start(1, 3);
        assertThat(HexFormat.of().formatHex(Files.readAllBytes(folder.resolve("times"))))
                .hasSize(2 * RECORD)
                .startsWith("00000000000000010000000000000001000000000000000300000001");
    }

    @Test
    void marksOfLostFramesDoNotCountForLaterFrames() throws IOException {
        var marks = start(0, 1_000);
        marks.add(new TimeMark(0, 3, 2_000, false));
        marks.add(new TimeMark(3, 6, 3_000, false));
        marks.add(new TimeMark(6, 6, 3_500, true));
        start(2, 4_000);
        assertThat(shownAt(1)).isEqualTo(2_000);
        assertThat(shownAt(4, 4_500)).isEqualTo(4_500);
        assertThat(shownAt(7, 4_700)).isEqualTo(4_700);
    }

    @Test
    void damageEndsTheMarksAndLaterOnesFollow() throws IOException {
        var marks = start(0, 1_000);
        marks.add(new TimeMark(0, 1, 2_000, false));
        marks.add(new TimeMark(1, 2, 3_000, false));
        var bytes = Files.readAllBytes(folder.resolve("times"));
        bytes[2 * RECORD + 20] ^= 1;
        Files.write(folder.resolve("times"), bytes);
        start(2, 4_000).add(new TimeMark(2, 3, 5_000, false));
        assertThat(shownAt(1)).isEqualTo(2_000);
        assertThat(shownAt(2)).isEqualTo(5_000);
    }

    @Test
    void failedWriteIsRepeated() throws IOException {
        var marks = start(0, 1_000);
        Files.delete(folder.resolve("times"));
        assertThatThrownBy(() -> marks.add(new TimeMark(0, 1, 2_000, false)))
                .isInstanceOf(IOException.class);
        marks.sync();
        assertThat(shownAt(0)).isEqualTo(2_000);
    }

    @Test
    void fileShrinksWithTheLogAndStaysBounded() throws IOException {
        var marks = TimeMarks.open(FileDisk.in(folder), 0);
        var count = TimeMarks.MOST + 1;
        for (var i = 0; i < count; i++) {
            marks.add(new TimeMark(i, i + 1, i, false));
        }
        marks.prune(0);
        assertThat(Files.size(folder.resolve("times"))).isLessThan(RECORD * count / 2);
        assertThat(shownAt(1_003)).isBetween(1_000L, 1_003L);
        marks.prune(count - 10);
        assertThat(Files.size(folder.resolve("times"))).isLessThan(10 * RECORD);
        assertThat(shownAt(count - 1)).isEqualTo(count - 1);
    }
}
