package io.minidote.migration.backup;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A short text for each of any number of keys, in bounded memory. The first notes stay in the
/// heap, and later ones go to a [NoteFile].
final class KeyNotes {

    /// Maximum number of problems in the output.
    static final int SHOWN = 20;

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory() / 32;

    /// The size of the objects around one note.
    private static final int OVERHEAD = 160;

    private final @Nullable Path folder;
    private final long heapBytes;
    private final Map<BackupFile.Name, String> first = new LinkedHashMap<>();
    private @Nullable NoteFile later;
    private long bytes;
    private long size;

    KeyNotes() {
        this(Path.of(System.getProperty("java.io.tmpdir")), HEAP_BYTES);
    }

    KeyNotes(@Nullable Path folder, long heapBytes) {
        this.folder = folder;
        this.heapBytes = heapBytes;
    }

    /// Notes that need no disk: beyond the heap's part, additions are only counted.
    static KeyNotes forReport() {
        return new KeyNotes(null, HEAP_BYTES);
    }

    /// Adds other notes to a [report][#forReport].
    void include(KeyNotes other) {
        other.first.forEach(this::add);
        size += other.size - other.first.size();
    }

    /// A key keeps its first note.
    void add(BackupFile.Name name, String note) {
        if (first.containsKey(name)) {
            return;
        }
        if (bytes < heapBytes) {
            first.put(name, note);
            bytes += OVERHEAD + name.bytes() + note.length();
            size++;
            return;
        }
        if (folder == null) {
            size++;
            return;
        }
        try {
            if (later == null) {
                later = new NoteFile(folder);
            }
            size += later.add(name, note) ? 1 : 0;
        } catch (IOException failed) {
            throw unusable(failed);
        }
    }

    Optional<String> find(BackupFile.Name name) {
        var note = first.get(name);
        try {
            return note != null || later == null ? Optional.ofNullable(note) : later.find(name);
        } catch (IOException failed) {
            throw unusable(failed);
        }
    }

    void forEach(BiConsumer<BackupFile.Name, String> visitor) {
        first.forEach(visitor);
        try {
            if (later != null) {
                later.forEach(visitor);
            }
        } catch (IOException failed) {
            throw unusable(failed);
        }
    }

    boolean has(BackupFile.Name name) {
        return find(name).isPresent();
    }

    long size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /// The first keys with their notes, as lines of a report.
    List<String> examples() {
        return first.entrySet().stream()
                .limit(SHOWN)
                .map(each ->
                        each.getKey() + (each.getValue().isEmpty() ? "" : ": " + each.getValue()))
                .toList();
    }

    private CommandFailed unusable(IOException cause) {
        return new CommandFailed(
                ExitCode.FAILED,
                "the restore has stopped, because a list of keys needs room in %s (%s); -Djava.io.tmpdir in MINIDOTE_JAVA_OPTS names another folder"
                        .formatted(folder, cause));
    }
}
