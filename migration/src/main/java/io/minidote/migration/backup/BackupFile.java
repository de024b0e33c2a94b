package io.minidote.migration.backup;

import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.doors.redis.backup.Portion;
import io.minidote.doors.users.Users;
import io.minidote.limit.Limit;
import io.minidote.migration.load.OutputFile;
import io.minidote.state.Location;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;

/// A file with the data of all keys at one moment. `docs/contributing/formats.md` describes its
/// bytes.
///
/// Texts have one character for each byte. The file is compressed by gzip, whose checksum covers
/// all of it. It ends with the number of its entries, so an incomplete file is recognized.
public final class BackupFile {

    private static final String MAGIC = "MINIDOTE BACKUP 1\n";
    private static final int BUFFER = 1 << 16;

    /// The bucket of the entries that are users.
    static final String USERS = Users.BUCKET.text();

    public record Name(String bucket, String key) {

        /// `Slots.NONE` for the data that each shard has for itself, such as functions and users.
        int slot() {
            return Limit.routingSlot(new Location(Latin1.bytes(bucket), Latin1.bytes(key)));
        }

        public long bytes() {
            return (long) bucket.length() + key.length();
        }

        @Override
        public String toString() {
            return Latin1.bytes("'%s' in %s".formatted(key, bucket))
                    .text()
                    .replaceAll("\\p{Cntrl}", "?");
        }
    }

    /// A key, a portion of a large key, a user, a pattern of strong keys, or a grant.
    ///
    /// @param expires in milliseconds since 1970; 0 without an expiry
    public record Entry(String bucket, String key, long expires, String data) {

        public Name name() {
            return new Name(bucket, key);
        }

        long size() {
            return name().bytes() + data.length();
        }

        boolean isUser() {
            return bucket.equals(USERS);
        }

        boolean isPattern() {
            return bucket.equals(BackupPatterns.BUCKET);
        }

        boolean isGrant() {
            return bucket.equals(BackupGrants.BUCKET);
        }

        boolean isKey() {
            return !isUser() && !isPattern() && !isGrant();
        }

        boolean isPortion() {
            return Portion.isPortion(head());
        }

        /// Whether it continues the key of the entry before it.
        boolean continues() {
            return Portion.isContinuation(head());
        }

        private Bytes head() {
            return Latin1.bytes(data.substring(0, Math.min(data.length(), Portion.HEAD)));
        }

        /// Empty if the data is damaged, or of a later release.
        Optional<Portion> portion() {
            return Portion.read(Latin1.bytes(data));
        }

        public Entry with(Portion portion) {
            return new Entry(bucket, key, expires, Latin1.text(portion.write()));
        }
    }

    @FunctionalInterface
    interface Visitor {
        void visit(Entry entry) throws IOException;
    }

    private BackupFile() {}

    /// Adds the file's name to an error, which distinguishes it from an error of the connection.
    private static FileSystemException named(Path file, IOException failed) {
        return failed instanceof FileSystemException named
                ? named
                : new FileSystemException(file.toString(), null, failed.getMessage());
    }

    private static final class Input extends FilterInputStream {

        private final Path file;

        Input(Path file) throws IOException {
            super(Files.newInputStream(file));
            this.file = file;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            try {
                return in.read(bytes, from, length);
            } catch (IOException failed) {
                throw named(file, failed);
            }
        }
    }

    /// The usual level of compression would limit the speed of a backup.
    private static final class QuickGzip extends GZIPOutputStream {
        QuickGzip(OutputFile file) throws IOException {
            super(file, BUFFER);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    /// Writes a backup under a temporary name. The file gets its final name when it is complete.
    public static final class Writer implements AutoCloseable {

        private final OutputFile file;
        private final GZIPOutputStream compressed;
        private final DataOutputStream out;
        private long entries;

        /// @param head the clock, and the words of [SavedAccess]
        public Writer(Path name, String head) throws IOException {
            file = new OutputFile(name);
            compressed = new QuickGzip(file);
            out = new DataOutputStream(new BufferedOutputStream(compressed, BUFFER));
            out.writeBytes(MAGIC);
            write(head);
        }

        public void add(Entry entry) throws IOException {
            out.writeByte(1);
            write(entry.bucket());
            write(entry.key());
            out.writeLong(entry.expires());
            write(entry.data());
            entries++;
        }

        /// Gives the file its final name, and returns its size.
        public long complete() throws IOException {
            out.writeByte(0);
            out.writeLong(entries);
            out.flush();
            compressed.finish();
            file.complete();
            return file.size();
        }

        private void write(String text) throws IOException {
            var bytes = text.getBytes(StandardCharsets.ISO_8859_1);
            out.writeInt(bytes.length);
            out.write(bytes);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    /// Reads a complete backup.
    ///
    /// @return its head
    /// @throws CommandFailed if the file is incomplete or no backup
    static String read(Path file, Visitor visitor) throws IOException {
        try (var in =
                new DataInputStream(
                        new BufferedInputStream(
                                new GZIPInputStream(
                                        new BufferedInputStream(new Input(file), BUFFER)),
                                BUFFER))) {
            var magic = new String(in.readNBytes(MAGIC.length()), StandardCharsets.ISO_8859_1);
            if (!magic.equals(MAGIC)) {
                throw refused(file, "is not a backup that this release knows");
            }
            var head = text(in, file);
            var entries = 0L;
            while (in.readByte() == 1) {
                var bucket = text(in, file);
                var key = text(in, file);
                var expires = in.readLong();
                visitor.visit(new Entry(bucket, key, expires, text(in, file)));
                entries++;
            }
            if (in.readLong() != entries || in.read() >= 0) {
                throw refused(file, "is damaged: the number of its entries is wrong");
            }
            return head;
        } catch (EOFException _) {
            throw refused(file, "is cut short");
        } catch (ZipException damaged) {
            throw refused(file, "is no backup, or damaged: " + damaged.getMessage());
        }
    }

    private static String text(DataInputStream in, Path file) throws IOException {
        var length = in.readInt();
        if (length < 0) {
            throw refused(file, "is damaged: a text has %d bytes".formatted(length));
        }
        var bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static CommandFailed refused(Path file, String why) {
        return new CommandFailed(ExitCode.DATA_REFUSED, file + " " + why);
    }

    /// The error of a check that precedes all changes.
    static CommandFailed refused(String why) {
        return new CommandFailed(
                ExitCode.FAILED,
                "the cluster can't take the backup, so nothing was deleted: " + why);
    }
}
