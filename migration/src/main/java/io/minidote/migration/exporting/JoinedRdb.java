package io.minidote.migration.exporting;

import io.minidote.base.Latin1;
import io.minidote.client.CommandFailed;
import io.minidote.client.RespConnection;
import io.minidote.doors.redis.rdb.Crc64;
import io.minidote.migration.load.Progress;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CheckedOutputStream;

/// Writes the RDB files of shards as one: with one header, one end, and each library once.
final class JoinedRdb {

    private static final int HEADER = 9;
    private static final int END = 0xff;

    /// The end mark and the checksum.
    private static final int FOOTER = 1 + Long.BYTES;

    private final CheckedOutputStream file;
    private final String dialect;
    private final PrintWriter report;
    private final Progress progress;

    /// The reported search indexes and aliases. Every shard has all of them.
    private final Set<List<String>> indexes = new HashSet<>();

    private List<String> libraries = List.of();
    private boolean hasHeader;
    private long bytes;

    long keys;
    long omitted;

    JoinedRdb(OutputStream file, String dialect, PrintWriter report, Progress progress) {
        this.progress = progress;
        this.file = new CheckedOutputStream(file, new Crc64());
        this.dialect = dialect;
        this.report = report;
    }

    void append(RespConnection shard) throws IOException {
        shard.send(Stream.concat(Stream.of("MINIDOTE.RDB", dialect), libraries.stream()).toList());
        shard.flush();
        var from = hasHeader ? HEADER : 0;
        var unwritten = "";
        var reply = receive(shard);
        for (; !reply.getFirst().equals("end"); reply = receive(shard)) {
            if (reply.getFirst().equals("data")) {
                unwritten += reply.get(1);
                bytes += reply.get(1).length();
                if (progress.isDue()) {
                    report.flush();
                    progress.bytes("exported", bytes, 0);
                }
                var to = unwritten.length() - FOOTER;
                if (to > from) {
                    file.write(unwritten.getBytes(StandardCharsets.ISO_8859_1), from, to - from);
                    unwritten = unwritten.substring(to);
                    from = 0;
                }
            } else if (!reply.get(3).contains(" FT.") || indexes.add(reply)) {
                omitted++;
                // There may be millions of lines, and `println` would flush each.
                report.print(
                        "left out of "
                                + Latin1.bytes(reply.get(1))
                                + "/"
                                + Latin1.bytes(reply.get(2))
                                + ": "
                                + reply.get(3)
                                + System.lineSeparator());
            }
        }
        hasHeader = true;
        keys += Long.parseLong(reply.get(1));
        libraries = List.of(reply.get(2).split(" ", -1));
    }

    void end() throws IOException {
        file.write(END);
        file.write(
                ByteBuffer.allocate(Long.BYTES)
                        .putLong(Long.reverseBytes(file.getChecksum().getValue()))
                        .array());
    }

    private static List<String> receive(RespConnection shard) {
        try {
            return shard.receive().orFail().texts();
        } catch (IOException lost) {
            throw CommandFailed.lost(lost, "no file was written");
        }
    }
}
