package io.minidote.migration.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.migration.load.Progress;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BackupContentsTest {

    @Test
    void aCheckReportsItsProgressFromEightMebibytesOn(@TempDir Path folder) throws Exception {
        var file = folder.resolve("backup");
        try (var writer = new BackupFile.Writer(file, "")) {
            for (var i = 0; i < 9; i++) {
                writer.add(new BackupFile.Entry("0", "key" + i, 0, "x".repeat(1 << 20)));
            }
            var _ = writer.complete();
        }
        var err = new StringWriter();
        var progress = new Progress(new PrintWriter(new StringWriter()), new PrintWriter(err));
        Thread.sleep(1_050); // the first report is due after a second

        var _ = new BackupContents(file, false, progress);

        assertThat(err.toString()).startsWith("checked 8 MiB");
    }
}
