package io.minidote.reissue;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Crdt;
import io.minidote.storage.Disk;
import io.minidote.storage.DiskFile;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The file that lists for the operator which transactions of a forgotten replica its successor has
/// not reissued, and notes the conflicts of the others. It gets its final name when it is complete:
/// while that name is missing, work is left. If the successor is forgotten too, the next replica
/// continues the same file.
///
/// An entry must be [synced][#sync] before anything more is reissued. After a crash, the cluster's
/// data could not tell a listed transaction from a reissued one.
final class SkippedChangesFile implements Closeable {

    static final String FILE = "done-again.txt";
    private static final String UNFINISHED = FILE + ".new";

    /// Stands behind each entry: what a crash has left half written has none.
    private static final String END = "\n\n";

    /// Follows the name of the replica in the last entry of a complete file.
    private static final String SUMMARY = " was forgotten. Of the updates that only it had, ";

    /// Entries are written from this number of characters on, or by a sync.
    private static final int BUFFERED = 1 << 16;

    private static final String INDENT = "    ";

    /// Precedes the dot of a change that is reissued with a note.
    private static final String NOTED = "noted ";

    private static final Pattern CHANGE =
            Pattern.compile(INDENT + "((?:" + NOTED + ")?\\S+):(\\d{1,18}) ");

    /// Control characters, separators of lines, and marks that reverse the direction of text.
    private static final Pattern CONTROL =
            Pattern.compile("[\\p{Cc}\\x{2028}-\\x{202e}\\x{2066}-\\x{2069}]");

    /// An entry prints changes up to this many bytes together, and all [#SHORT] ones.
    private static final int MOST_PRINTED = 1 << 20;

    /// The bucket with password hashes and signing keys. Its changes are not printed.
    private static final Bytes SECRETS = Bytes.of("minidote:users");

    /// Also the part of a line that is read again.
    private static final int SHORT = 1 << 10;

    /// Neighbouring dots of a replica. Its name begins with [#NOTED] for the dots of notes.
    private record Block(String replica, long number) {
        static final int DOTS = 1 << 10;
    }

    private final Disk disk;
    private final DiskFile file;

    /// The entries of one line.
    private final Set<String> titles = new HashSet<>();

    /// The names of the changes that are listed or noted.
    private final Map<Block, BitSet> changes = new HashMap<>();

    private final StringBuilder unwritten = new StringBuilder();
    private boolean isSynced = true;
    private long length;

    SkippedChangesFile(Disk disk) throws IOException {
        this.disk = disk;
        if (disk.list().contains(FILE)) {
            disk.rename(FILE, UNFINISHED);
            disk.sync();
        }
        if (disk.list().contains(UNFINISHED)) {
            file = disk.open(UNFINISHED);
            readEntries();
            blankRest();
        } else {
            file = disk.create(UNFINISHED, 0);
            disk.sync();
        }
    }

    /// The file grows with the archived log, so it may exceed the heap.
    private void readEntries() throws IOException {
        var buffer = ByteBuffer.allocate(1 << 16);
        var line = new ByteArrayOutputStream();
        var entry = new ArrayList<String>();
        var hasHole = false; // a power loss has taken a block of the entry, and kept a later one
        for (var at = 0L; file.read(at, buffer.clear()) > 0; at += buffer.position()) {
            for (var i = 0; i < buffer.position(); i++) {
                if (buffer.get(i) != '\n') {
                    hasHole |= buffer.get(i) == 0;
                    if (line.size() < SHORT) {
                        line.write(buffer.get(i));
                    }
                } else if (line.size() > 0) {
                    entry.add(line.toString(StandardCharsets.UTF_8));
                    line.reset();
                } else if (entry.isEmpty() || entry.size() == 1 && isSummary(entry.getFirst())) {
                    entry.clear();
                } else {
                    if (!hasHole) {
                        learn(entry);
                    }
                    hasHole = false;
                    entry.clear();
                    length = at + i + 1;
                }
            }
        }
    }

    private static boolean isSummary(String line) {
        return line.contains(SUMMARY);
    }

    /// Overwrites a half-written entry or an earlier summary with spaces, because the next entries
    /// may be shorter.
    private void blankRest() throws IOException {
        var size = file.size();
        for (var at = length; at < size; at += BUFFERED) {
            var blank = " ".repeat((int) Math.min(BUFFERED, size - at));
            file.write(at, ByteBuffer.wrap(blank.getBytes(StandardCharsets.US_ASCII)));
        }
        file.sync();
    }

    private void learn(List<String> entry) {
        if (entry.size() == 1) {
            titles.add(entry.getFirst());
        }
        for (var line : entry) {
            var change = CHANGE.matcher(line);
            if (change.lookingAt()) {
                learn(change.group(1), Long.parseLong(change.group(2)));
            }
        }
    }

    private void learn(String replica, long counter) {
        changes.computeIfAbsent(new Block(replica, counter / Block.DOTS), _ -> new BitSet())
                .set((int) (counter % Block.DOTS));
    }

    /// Whether the change of this name was put aside before.
    boolean have(Dot change) {
        return have("", change);
    }

    private boolean have(String prefix, Dot change) {
        var block =
                changes.get(new Block(prefix + change.replica(), change.counter() / Block.DOTS));
        return block != null && block.get((int) (change.counter() % Block.DOTS));
    }

    /// Lists all changes of an update.
    ///
    /// @param why the reasons of some, by their places among the effects
    void putAside(Tagged<Transaction> update, Map<Integer, String> why) throws IOException {
        var all = new TreeMap<Integer, String>();
        for (var place = 0; place < update.payload().effects().size(); place++) {
            all.put(place, why.getOrDefault(place, "it belongs to the same transaction"));
        }
        write(update, " was not repeated:", "", all);
    }

    /// Adds the notes on changes of an update that is reissued, unless they were there before.
    void note(Tagged<Transaction> update, SortedMap<Integer, String> notes) throws IOException {
        var effects = update.payload().effects();
        var news = new TreeMap<>(notes);
        news.keySet()
                .removeIf(place -> have(NOTED, update.first().plus(effects.get(place).offset())));
        if (!news.isEmpty()) {
            write(update, " was repeated, with conflicts:", NOTED, news);
        }
    }

    private void write(
            Tagged<Transaction> update,
            String outcome,
            String prefix,
            SortedMap<Integer, String> why)
            throws IOException {
        var effects = update.payload().effects();
        var words = new StringBuilder();
        words.append(update.first());
        if (update.time().packed() > 0) {
            words.append(" of ").append(update.time().instant());
        }
        words.append(outcome);
        why.forEach((place, reason) -> {
            var effect = effects.get(place);
            var dot = update.first().plus(effect.offset());
            learn(prefix + dot.replica(), dot.counter());
            var bytes = bytes(effect);
            var isPrinted = bytes <= SHORT || words.length() + bytes <= MOST_PRINTED;
            var line =
                    "%s %s: %s"
                            .formatted(
                                    effect.key(),
                                    isPrinted && !effect.key().bucket().equals(SECRETS)
                                            ? effect.effect()
                                            : "(a change of " + bytes + " bytes)",
                                    reason);
            words.append('\n')
                    .append(INDENT)
                    .append(prefix)
                    .append(dot)
                    .append(' ')
                    .append(escaped(line));
        });
        write(words.append(END).toString());
    }

    /// Keeps the text of a user in one line, and from controlling the terminal that shows it.
    static String escaped(String text) {
        return CONTROL.matcher(text.replace("\n", "\\n"))
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                "\\u%04x".formatted((int) found.group().charAt(0))));
    }

    private static <S extends Crdt<S, O, E>, O, E> long bytes(Effect<S, O, E> effect) {
        var counter = new CausalWriter();
        counter.drainInto(_ -> {});
        effect.key().type().writeEffect(effect.effect(), counter);
        return counter.total();
    }

    /// Whether an entry with only this line was there before.
    boolean hasEntry(String title) {
        return titles.contains(title);
    }

    void addEntry(String title, List<String> lines) throws IOException {
        if (lines.isEmpty()) {
            titles.add(title);
        }
        var words = new StringBuilder(title);
        lines.forEach(line -> words.append('\n').append(INDENT).append(escaped(line)));
        write(words.append(END).toString());
    }

    /// The old log begins among the parts of a transaction.
    void incomplete(Dot first) throws IOException {
        var words =
                first + " copied or removed a large key, and its beginning was pruned from the log";
        if (titles.add(words)) {
            write(words + END);
        }
    }

    /// Ends the file with a summary, which replaces that of an earlier successor.
    void finish(ReplicaId of, String counts) throws IOException {
        write(of + SUMMARY + counts + "." + END);
        sync();
        disk.rename(UNFINISHED, FILE);
        disk.sync();
    }

    private void write(String text) throws IOException {
        unwritten.append(text);
        isSynced = false;
        if (unwritten.length() >= BUFFERED) {
            flush();
        }
    }

    private void flush() throws IOException {
        var bytes = unwritten.toString().getBytes(StandardCharsets.UTF_8);
        file.write(length, ByteBuffer.wrap(bytes));
        length += bytes.length;
        unwritten.setLength(0);
        unwritten.trimToSize();
    }

    void sync() throws IOException {
        if (!isSynced) {
            flush();
            file.sync();
            isSynced = true;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
