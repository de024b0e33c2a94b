package io.minidote.node;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.storage.Disk;
import io.minidote.storage.DiskFile;
import io.minidote.transaction.Transaction;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;

/// The file that lists for the operator which changes of a forgotten replica its successor has not
/// reissued. It gets its final name when it is complete: while that name is missing, work is left.
/// If the successor is forgotten too, the next replica continues the same file.
///
/// A change is on disk here before the rest of its update and the updates after it are reissued.
/// After a crash, the cluster could not tell it from one that was reissued before.
final class SkippedChangesFile implements Closeable {

    static final String FILE = "done-again.txt";
    private static final String UNFINISHED = FILE + ".new";

    /// Stands behind each entry: what a crash has left half written has none.
    private static final String END = "\n\n";

    private static final String INDENT = "    ";

    private final Disk disk;
    private final DiskFile file;

    /// The first lines of the entries that were there before.
    private final Set<String> titles = new HashSet<>();

    /// The names of the changes that were put aside before.
    private final Set<String> changes = new HashSet<>();

    private long length;

    SkippedChangesFile(Disk disk) throws IOException {
        this.disk = disk;
        if (disk.list().contains(FILE)) {
            disk.rename(FILE, UNFINISHED);
            disk.sync();
        }
        if (disk.list().contains(UNFINISHED)) {
            file = disk.open(UNFINISHED);
            var text = whole(file);
            length = text.getBytes(StandardCharsets.UTF_8).length;
            text.lines().forEach(this::learn);
        } else {
            file = disk.create(UNFINISHED, 0);
            disk.sync();
        }
    }

    private static String whole(DiskFile file) throws IOException {
        var bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
        file.read(0, bytes);
        var text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
        return text.substring(0, text.lastIndexOf(END) < 0 ? 0 : text.lastIndexOf(END) + 2);
    }

    private void learn(String line) {
        if (line.startsWith(INDENT)) {
            changes.add(line.substring(INDENT.length(), line.indexOf(' ', INDENT.length())));
        } else {
            titles.add(line);
        }
    }

    /// Whether the change of this name was put aside before.
    boolean have(Dot change) {
        return changes.contains(change.toString());
    }

    /// @param why of each change that must not be reissued, by its place among the effects
    void putAside(Tagged<Transaction> update, SortedMap<Integer, String> why) throws IOException {
        var effects = update.payload().effects();
        var words = new StringBuilder();
        words.append(update.first());
        if (update.time().packed() > 0) {
            words.append(" of ").append(update.time().instant());
        }
        words.append(", %d of what it did:".formatted(why.size()));
        why.forEach((place, reason) -> {
            var effect = effects.get(place);
            var line = "%s %s: %s".formatted(effect.key(), effect.effect(), reason);
            words.append('\n')
                    .append(INDENT)
                    .append(update.first().plus(effect.offset()))
                    .append(' ')
                    .append(line.replace("\n", "\\n"));
        });
        write(words.append(END).toString());
    }

    /// The old log begins only after updates that no other replica had.
    void pruned(ReplicaId of, long from, long to) throws IOException {
        var words =
                "%s:%d to %s:%d were pruned from its log, and nobody has them"
                        .formatted(of, from, of, to);
        if (!titles.contains(words)) {
            write(words + END);
        }
    }

    /// The old log begins among the parts of a transaction.
    void incomplete(Dot first) throws IOException {
        var words =
                first + " copied or removed a large key, and its beginning was pruned from the log";
        if (!titles.contains(words)) {
            write(words + END);
        }
    }

    void finish(String words) throws IOException {
        write(words + END);
        disk.rename(UNFINISHED, FILE);
        disk.sync();
    }

    private void write(String text) throws IOException {
        var bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        var more = bytes.remaining();
        file.write(length, bytes);
        length += more;
        file.sync();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
