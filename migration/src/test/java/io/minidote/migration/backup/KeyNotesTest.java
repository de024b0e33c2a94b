package io.minidote.migration.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyNotesTest {

    @TempDir private Path folder;

    @Test
    void notesBeyondTheHeapBehaveAsAMap() {
        var random = new Random(1);
        var notes = new KeyNotes(folder, 10_000);
        var model = new LinkedHashMap<BackupFile.Name, String>();
        for (var i = 0; i < 50_000; i++) {
            // Different names have the same concatenation.
            var text = "1:\u00ff" + random.nextInt(25_000);
            var cut = random.nextInt(4);
            var name = new BackupFile.Name(text.substring(0, cut), text.substring(cut));
            var note = i % 3 == 0 ? "" : "\u20ac" + i;
            assertThat(notes.find(name).orElse(null)).isEqualTo(model.putIfAbsent(name, note));
            notes.add(name, note);
        }
        var visited = new ArrayList<Map.Entry<BackupFile.Name, String>>();
        notes.forEach((name, note) -> visited.add(Map.entry(name, note)));

        assertThat(visited).isEqualTo(List.copyOf(model.entrySet()));
        assertThat(notes.size()).isEqualTo(model.size());
        var report = new KeyNotes(null, 5_000);
        report.include(notes);
        assertThat(report.size()).isEqualTo(model.size());
        assertThat(report.examples()).hasSize(20).isEqualTo(notes.examples());
    }

    @Test
    void onlyManyBytesNeedTheFolder() {
        var notes = new KeyNotes(folder.resolve("missing"), 2 << 20);
        notes.add(new BackupFile.Name("0", "k".repeat(1 << 20)), "");
        notes.add(new BackupFile.Name("1", "k".repeat(1 << 20)), "");

        assertThatThrownBy(() -> notes.add(new BackupFile.Name("2", "k"), ""))
                .hasMessageContainingAll("missing", "java.io.tmpdir");
    }
}
