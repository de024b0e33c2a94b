package io.minidote.migration.backup;

import io.minidote.base.Latin1;
import io.minidote.client.SlotOwner;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.redis.backup.Portion;
import io.minidote.migration.load.NeededRoom;
import io.minidote.migration.load.Progress;
import io.minidote.migration.load.UserList;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The result of reading a whole backup, before anything is changed.
public final class BackupContents {

    /// A check reports its progress from this size on.
    private static final long QUIET_BYTES = 8 << 20;

    final Path file;
    final UserList users = new UserList();
    final SavedAccess access;
    final BackupPatterns patterns = new BackupPatterns();
    final BackupGrants grants = new BackupGrants();

    /// The clock of the saved moment, as text.
    final String clock;

    /// The keys whose data is damaged, or of a later release.
    final KeyNotes damaged = new KeyNotes();

    /// The value of each `counter_b`; null until one is needed. There may be millions.
    private @Nullable KeyNotes bounded;

    /// Empty unless the backup was read thoroughly.
    public final NeededRoom size = new NeededRoom();

    private final Progress progress;
    private long keys;
    private long bytes;
    private long largestPiece;
    private boolean hasConcurrentValues;
    private Optional<BackupFile.Name> last = Optional.empty();

    /// @param thoroughly whether to build each value as a node would, and to measure it
    /// @throws CommandFailed if the file is incomplete or no backup
    public BackupContents(Path file, boolean thoroughly, Progress progress) throws IOException {
        this.file = file;
        this.progress = progress;
        var head =
                read(entry -> {
                    if (entry.isUser()) {
                        users.rules().put(entry.key(), entry.data());
                    } else if (entry.isPattern()) {
                        patterns.add(entry);
                    } else if (entry.isGrant()) {
                        grants.add(entry);
                    } else if (!add(entry, thoroughly)) {
                        damaged.add(entry.name(), "");
                    }
                });
        access = SavedAccess.read(head);
        clock = head.split(" ", 2)[0];
    }

    private String read(BackupFile.Visitor visitor) throws IOException {
        var total = bytes;
        var done = new AtomicLong();
        return BackupFile.read(
                file,
                entry -> {
                    visitor.visit(entry);
                    if (done.addAndGet(entry.size()) >= QUIET_BYTES && progress.isDue()) {
                        progress.bytes("checked", done.get(), total);
                    }
                });
    }

    private boolean add(BackupFile.Entry entry, boolean thoroughly) {
        bytes += entry.size();
        var before = last;
        last = Optional.of(entry.name());
        keys += entry.continues() ? 0 : 1;
        var read = entry.portion();
        if (read.isEmpty() || entry.expires() < 0 || entry.continues() && !last.equals(before)) {
            return false;
        }
        var portion = read.get();
        largestPiece = Math.max(largestPiece, largestPiece(entry, portion));
        hasConcurrentValues |= portion.pieces().stream().anyMatch(Piece::isConcurrent);
        return !thoroughly || add(size, entry, portion);
    }

    private static boolean add(NeededRoom size, BackupFile.Entry entry, Portion portion) {
        return size.add(
                Latin1.bytes(entry.bucket()),
                Latin1.bytes(entry.key()),
                entry.expires(),
                portion,
                entry.data().length());
    }

    private static long largestPiece(BackupFile.Entry entry, Portion portion) {
        return entry.name().bytes()
                + portion.pieces().stream().mapToLong(Piece::indivisibleBytes).max().orElse(0);
    }

    /// The size of each shard's part, if the backup was read thoroughly.
    List<NeededRoom> sizes(List<SlotOwner> shards) throws IOException {
        if (shards.equals(List.of(SlotOwner.ONLY))) {
            return List.of(size);
        }
        var sizes = shards.stream().map(_ -> new NeededRoom()).toList();
        read(entry -> {
            var slot = entry.name().slot();
            for (var i = 0; i < shards.size(); i++) {
                if (shards.get(i).owns(slot) && entry.isKey() && !damaged.has(entry.name())) {
                    add(sizes.get(i), entry, entry.portion().orElseThrow());
                }
            }
        });
        return sizes;
    }

    /// The value of the `counter_b` at a key. The first call reads the file again.
    synchronized Optional<BigInteger> boundedValue(BackupFile.Name name) throws IOException {
        if (bounded == null) {
            bounded = readBounded();
        }
        return bounded.find(name).map(BigInteger::new);
    }

    private KeyNotes readBounded() throws IOException {
        var all = new KeyNotes();
        read(entry -> {
            if (entry.isKey()) {
                entry.portion()
                        .flatMap(Portion::boundedValue)
                        .ifPresent(value -> all.add(entry.name(), value.toString()));
            }
        });
        return all;
    }

    /// The size of all entries of keys.
    long bytes() {
        return bytes;
    }

    long keys() {
        return keys;
    }

    boolean hasConcurrentValues() {
        return hasConcurrentValues;
    }

    /// The keys of a shard that can't be restored in portions of at most `most` bytes, each with
    /// the reason.
    KeyNotes unfit(long most, SlotOwner shard) throws IOException {
        var unfit = new KeyNotes();
        damaged.forEach((name, _) -> {
            if (shard.owns(name.slot())) {
                unfit.add(name, "its data is damaged, or of a later release");
            }
        });
        if (largestPiece > most) {
            read(entry -> {
                long bytes =
                        entry.portion().map(portion -> largestPiece(entry, portion)).orElse(0L);
                if (bytes > most && shard.owns(entry.name().slot())) {
                    unfit.add(
                            entry.name(),
                            "one element takes %,d bytes, and the cluster accepts %,d: raise limit.value at every node"
                                    .formatted(bytes, most));
                }
            });
        }
        return unfit;
    }
}
