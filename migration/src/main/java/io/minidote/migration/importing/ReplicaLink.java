package io.minidote.migration.importing;

import io.minidote.client.RespConnection;
import io.minidote.doors.redis.rdb.CommandReader;
import io.minidote.doors.redis.rdb.RdbInput;
import io.minidote.migration.load.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// One connection on which the importer is a replica of the source.
final class ReplicaLink implements AutoCloseable {

    private static final Duration ACKNOWLEDGE_EVERY = Duration.ofMillis(100);
    private static final int SEGMENT_BYTES = 16 << 20;

    /// The host in the source's list of replicas. Sentinel ignores a replica whose name does not
    /// resolve, and the empty label keeps it from asking a name server.
    private static final String NO_HOST = "minidote..import";

    private final RespConnection connection;
    private final Spool spool;
    final RdbInput in;

    private volatile long applied;
    private volatile boolean isAwaited;

    ReplicaLink(SourceServer source, Path folder, Progress progress) throws IOException {
        connection = source.connect();
        spool = new Spool(folder, SEGMENT_BYTES);
        in = new RdbInput(spool, Long.MAX_VALUE, progress::omit);
    }

    /// Sends PSYNC, and returns the reply. A server may refuse each of the options before it.
    ///
    /// @param from null to ask for a snapshot
    String synchronize(@Nullable Position from, boolean follows) throws IOException {
        connection.call("REPLCONF", "capa", "eof", "capa", "psync2");
        connection.call("REPLCONF", "version", "9.1.0"); // else Valkey sends no expiring fields
        connection.call("REPLCONF", "ip-address", NO_HOST);
        if (!follows) {
            connection.call("REPLCONF", "rdb-only", "1");
        }
        connection.send(
                "PSYNC",
                from == null ? "?" : from.source(),
                from == null ? "-1" : Long.toString(from.offset() + 1));
        connection.flush();
        Thread.ofPlatform()
                .daemon()
                .name("import-receiver")
                .start(() -> spool.fill(connection.input()));
        var reply = line();
        if (follows && reply.startsWith("+")) {
            Thread.ofPlatform().daemon().name("import-acknowledger").start(this::acknowledge);
        }
        return reply;
    }

    /// The next line with text. The source sends empty lines while it prepares a snapshot.
    String line() throws IOException {
        var line = "";
        while (line.isEmpty()) {
            line = CommandReader.line(in);
        }
        return line;
    }

    /// Whether there is input, after a wait of up to `millis`.
    boolean hasInput(long millis) {
        return in.hasBuffered() || spool.await(millis);
    }

    /// Reports that the node has all commands up to an offset on disk.
    void applied(long offset) {
        applied = offset;
    }

    /// Declares whether the source waits for its replicas in order to shut down.
    void isAwaited(boolean is) {
        isAwaited = is;
    }

    /// FAILOVER promotes the first replica that has acknowledged exactly the source's offset. No
    /// command ends a byte before another one, or at 1.
    private long acknowledged() {
        return isAwaited ? applied : Math.max(1, applied - 1);
    }

    private void acknowledge() {
        try {
            while (true) {
                connection.send("REPLCONF", "ACK", Long.toString(acknowledged()));
                connection.flush();
                Thread.sleep(ACKNOWLEDGE_EVERY);
            }
        } catch (IOException | InterruptedException _) {
            // The connection has ended, which the reader notices too.
        }
    }

    @Override
    public void close() throws IOException {
        connection.close();
        spool.close();
    }
}
