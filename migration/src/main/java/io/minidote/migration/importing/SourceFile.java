package io.minidote.migration.importing;

import io.minidote.migration.load.InputFile;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/// A file of an import, whose bytes are the same in each pass, also if a server extends or replaces
/// it. The content of a pipe or of a compressed file is stored in the spool folder first.
///
/// @param size the number of bytes that count
record SourceFile(Path path, FileChannel channel, long size) implements AutoCloseable {

    private static final int BUFFER = 64 << 10;
    private static final String GZIP = "1f8b";

    /// The first bytes of other compressed files, and the commands that unpack them.
    private static final Map<String, String> UNPACKERS =
            Map.of(
                    "28b52ffd",
                    "zstd -dc",
                    "fd377a58",
                    "xz -dc",
                    "425a68",
                    "bzip2 -dc",
                    "04224d18",
                    "lz4 -dc",
                    "504b0304",
                    "unzip -p");

    static SourceFile open(Path path, Path spool) throws IOException {
        if (InputFile.isStream(path)) {
            try (var in = InputFile.open(path)) {
                return stored(path, isGzip(path, in), in, spool);
            }
        }
        if (Files.isDirectory(path)) {
            throw bad(path, "this is no regular file");
        }
        try (var in = new BufferedInputStream(Files.newInputStream(path))) {
            if (isGzip(path, in)) {
                return stored(path, true, in, spool);
            }
        }
        var channel = FileChannel.open(path);
        return new SourceFile(path, channel, channel.size());
    }

    private static boolean isGzip(Path path, InputStream in) throws IOException {
        in.mark(Integer.BYTES);
        var head = HexFormat.of().formatHex(in.readNBytes(Integer.BYTES));
        in.reset();
        UNPACKERS.forEach((magic, command) -> {
            if (head.startsWith(magic)) {
                throw bad(
                        path,
                        "this is compressed, but not by gzip; use `%s FILE | minidote import -`"
                                .formatted(command));
            }
        });
        return head.startsWith(GZIP);
    }

    private static SourceFile stored(Path path, boolean isGzip, InputStream in, Path spool)
            throws IOException {
        FileChannel copy;
        try {
            copy = Spool.createFile(spool);
        } catch (IOException failed) {
            throw Spool.unusable(spool, failed);
        }
        try {
            var content = isGzip ? new GZIPInputStream(in, BUFFER) : in;
            var out = Channels.newOutputStream(copy);
            var buffer = new byte[BUFFER];
            for (var count = content.read(buffer); count >= 0; count = content.read(buffer)) {
                try {
                    out.write(buffer, 0, count);
                } catch (IOException failed) {
                    throw Spool.unusable(spool, failed);
                }
            }
            return new SourceFile(path, copy, copy.size());
        } catch (EOFException | ZipException damaged) {
            copy.close();
            throw bad(
                    path,
                    "the compressed data is "
                            + (damaged instanceof EOFException ? "cut off" : "damaged"));
        } catch (IOException | RuntimeException failed) {
            copy.close();
            throw failed;
        }
    }

    /// The same file without the bytes from `end` on.
    SourceFile upTo(long end) {
        return new SourceFile(path, channel, end);
    }

    static ImportFailed bad(Path path, @Nullable String why) {
        return new ImportFailed(ImportFailed.Reason.BAD_DATA, path + ": " + why);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
