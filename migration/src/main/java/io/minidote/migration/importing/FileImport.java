package io.minidote.migration.importing;

import static io.minidote.migration.importing.SourceFile.bad;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.ingest.JsonDialect;
import io.minidote.doors.redis.rdb.BadInput;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.rdb.RdbFile;
import io.minidote.doors.redis.rdb.RdbInput;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/// Imports an RDB file, an append-only file, or a folder of them with a manifest.
///
/// The files are read twice. The first pass checks them, so a damaged file changes nothing.
final class FileImport {

    private static final Pattern LISTED =
            Pattern.compile(
                    "file (?:\"([^\"/\\x00]+)\"|([^\\s/\\x00]+)) seq \\d+ type ([bhi])\\b.*");
    private static final int LONGEST_MANIFEST = 1 << 20;

    /// The length of the mark that ends a snapshot on its way to a replica. `redis-cli --rdb -`
    /// keeps it.
    private static final int END_MARK = 40;

    private final Destination destination;
    private final List<SourceFile> files = new ArrayList<>();
    private boolean hasCommands;

    /// The dialect that the user has named, if any.
    private final JsonDialect stated;

    /// Only a snapshot before the commands names their server.
    private JsonDialect dialect = JsonDialect.UNKNOWN;

    /// The keys and commands that this pass has begun.
    private long count;

    /// In the file that is being read: the end of the latest complete snapshot, command or
    /// transaction; -1 within a snapshot.
    private long complete;

    private FileImport(Destination destination, JsonDialect stated) {
        this.stated = stated;
        this.destination = destination;
    }

    public static void run(Path path, Destination destination, Path spool, JsonDialect stated)
            throws IOException {
        var work = new FileImport(destination, stated);
        try {
            for (var file : list(path)) {
                work.files.add(SourceFile.open(file, spool));
            }
            work.run();
        } finally {
            for (var file : work.files) {
                file.close();
            }
        }
    }

    private void run() throws IOException {
        var identity = checkCompletePart();
        destination.progress.expect(count);
        var done = destination.begin(at(identity, 0), hasCommands).offset();
        read(item -> {
            if (count > done) {
                destination.add(item, at(identity, count - 1));
            } else {
                destination.progress.count(item);
            }
        });
        destination.commit(at(identity, count));
    }

    /// A crash of the server may leave an incomplete command, which Redis drops too.
    private String checkCompletePart() throws IOException {
        try {
            return check();
        } catch (EOFException _) {
            var last = files.removeLast();
            files.add(last.upTo(complete));
            destination.progress.note(
                    "warning: %s ends inside a command or transaction; its last %,d bytes, from byte %,d on, are left out",
                    last.path(), last.size() - complete, complete);
            return check();
        }
    }

    private static Position at(String identity, long count) {
        return new Position(Position.Phase.FILE, identity, count, 0);
    }

    private String check() throws IOException {
        var deletes =
                destination instanceof Loader loader && loader.load.existing == Load.Existing.FLUSH;
        var needed = destination.router.estimates();
        var identity =
                read(item -> {
                    if (deletes) {
                        destination.router.route(
                                item, (part, shard) -> needed.get(shard).add(part));
                    }
                    if (count % 1_024 == 0 && destination.progress.isDue()) {
                        destination.progress.note("checked %,d keys and commands", count);
                    }
                });
        var excess = destination.router.excess(needed);
        if (excess.isPresent()) {
            throw new ImportFailed(excess.get() + "; nothing was deleted");
        }
        return identity;
    }

    /// Returns a text that identifies the content of the files.
    ///
    /// @throws EOFException if the last file ends inside a command or transaction
    private String read(Consumer<Item> items) throws IOException {
        count = 0;
        dialect = stated;
        var checksum = new CRC32C();
        var size = files.stream().mapToLong(SourceFile::size).sum();
        var done = 0L;
        for (var file : files) {
            var bytes =
                    new CheckedInputStream(
                            Channels.newInputStream(file.channel().position(0)), checksum);
            var in = new RdbInput(bytes, file.size(), destination.progress::omit);
            var before = done;
            done += file.size();
            destination.progress.follow(() -> before + in.position(), size);
            try {
                read(
                        in,
                        file.size(),
                        item -> {
                            count += item.continues() ? 0 : 1;
                            items.accept(item);
                        });
            } catch (BadInput wrong) {
                throw bad(file.path(), wrong.getMessage());
            } catch (EOFException cut) {
                if (complete >= 0
                        && file.equals(files.getLast())
                        && (complete > 0 || files.size() > 1)) {
                    throw cut;
                }
                throw bad(file.path(), in.bad("the file is cut off").getMessage());
            }
        }
        return count + "-" + checksum.getValue();
    }

    private void read(RdbInput in, long size, Consumer<Item> items) throws IOException {
        complete = -1;
        if (size == 0 && files.size() > 1) {
            return;
        }
        if (in.peek() != '*' && in.peek() != '#') {
            var snapshot = new RdbFile(in, destination.capacity.sizes());
            snapshot.read(items);
            if (stated == JsonDialect.UNKNOWN) {
                dialect = snapshot.isOfValkey() ? JsonDialect.VALKEY : JsonDialect.REDIS;
            }
            if (size - in.position() == END_MARK && HexFormat.isHexDigit(in.peek())) {
                in.skip(END_MARK);
            }
        }
        var commands = destination.capacity.commands(in, 0);
        while (in.position() < size || commands.isInTransaction()) {
            hasCommands = true;
            complete = commands.isInTransaction() ? complete : in.position();
            var item = commands.next();
            if (item != null) {
                items.accept(dialect.translated(item));
                if (!dialect.canReplay(item)) {
                    Doubts.keys(item).forEach(name -> items.accept(uncertain(name, item)));
                }
            }
        }
    }

    private Item uncertain(KeyName name, Item command) {
        var remedy =
                dialect == JsonDialect.UNKNOWN
                        ? JsonDialect.NAME_IT
                        : "import an RDB file, or from the running server";
        return Item.skipped(
                name.database(),
                name.key(),
                "it may differ, because Redis and Valkey disagree on such a %s; %s"
                        .formatted(Loader.command(command), remedy));
    }

    /// The files in the order in which Redis loads them.
    private static List<Path> list(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return isManifest(path) ? listed(path) : List.of(path);
        }
        try (var all = Files.list(path)) {
            var manifests = all.filter(FileImport::isManifest).toList();
            if (manifests.size() != 1) {
                throw bad(
                        path,
                        "the folder has %d files *.manifest; name an RDB file or one manifest"
                                .formatted(manifests.size()));
            }
            return listed(manifests.getFirst());
        }
    }

    private static boolean isManifest(Path path) {
        return path.toString().endsWith(".manifest");
    }

    private static List<Path> listed(Path manifest) throws IOException {
        if (Files.size(manifest) > LONGEST_MANIFEST) {
            throw bad(manifest, "this is too long for a manifest");
        }
        var paths = new ArrayList<Path>();
        var lines = Bytes.owning(Files.readAllBytes(manifest)).text().lines().toList();
        for (var i = 0; i < lines.size(); i++) {
            var line = LISTED.matcher(lines.get(i));
            if (!line.matches()) {
                if (!lines.get(i).startsWith("#")) {
                    throw bad(manifest, "line %d names no file of this folder".formatted(i + 1));
                }
            } else if (!line.group(3).equals("h")) { // history, which the base includes
                var path = manifest.resolveSibling(line.group(line.group(1) == null ? 2 : 1));
                paths.add(line.group(3).equals("b") ? 0 : paths.size(), path);
            }
        }
        if (paths.isEmpty() || new HashSet<>(paths).size() < paths.size()) {
            throw bad(manifest, "it lists no files, or one file twice");
        }
        return paths;
    }
}
