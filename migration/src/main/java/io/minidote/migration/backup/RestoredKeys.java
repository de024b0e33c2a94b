package io.minidote.migration.backup;

import io.minidote.client.RespConnection;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.redis.backup.Portion;
import io.minidote.migration.load.Capacity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Turns the entries of a backup into requests that stay within the limits of a cluster.
final class RestoredKeys implements AutoCloseable {

    private final Supplier<RespConnection> connect;
    private final RestorePipeline pipeline;
    private final Capacity limits;

    /// One connection for each of the transactions that are open at the same time.
    private final List<RespConnection> connections = new ArrayList<>();

    RestoredKeys(Supplier<RespConnection> connect, RestorePipeline pipeline, Capacity limits) {
        this.connect = connect;
        this.pipeline = pipeline;
        this.limits = limits;
    }

    void restore(BackupFile.Entry entry) throws IOException {
        if (pipeline.hasFailed(entry.name())) {
            return;
        }
        if (limits.equals(Capacity.UNKNOWN)) {
            send(entry);
            return;
        }
        var whole = entry.portion().orElseThrow();
        var concurrent = whole.pieces().stream().filter(Piece::isConcurrent).toList();
        var others = whole.pieces().stream().filter(piece -> !piece.isConcurrent()).toList();
        var portions =
                new Portion(whole.continues(), others)
                        .divided(entry.name().bytes(), limits.transaction());
        if (portions.size() == 1
                && concurrent.isEmpty()
                && entry.name().bytes() + entry.data().length() <= limits.transaction()) {
            send(entry);
            return;
        }
        for (var portion : portions) {
            send(entry.with(portion));
        }
        for (var piece : concurrent) {
            if (!pipeline.hasFailed(entry.name())) {
                assignConcurrently(entry, piece.singles());
            }
        }
    }

    private void send(BackupFile.Entry entry) throws IOException {
        if (!pipeline.hasFailed(entry.name())) {
            pipeline.send(entry.name(), request(entry), !entry.continues());
            if (entry.isPortion() && !entry.continues()) {
                pipeline.finish(); // the other portions must not be added to the old content
            }
        }
    }

    /// An element of the largest size needs two arguments, because its portion has a header.
    private List<String> request(BackupFile.Entry entry) {
        var expires = Long.toString(entry.expires());
        return limits.withData(
                List.of("MINIDOTE.IMPORT", entry.bucket(), entry.key(), expires), entry.data());
    }

    /// All transactions begin before the first one commits, so a register keeps all their values.
    private void assignConcurrently(BackupFile.Entry entry, List<Piece> values) throws IOException {
        while (connections.size() < values.size()) {
            connections.add(connect.get().inBytes().waiting(RespConnection.FOR_EVER));
        }
        pipeline.finish();
        for (var connection : connections.subList(0, values.size())) {
            connection.call("MINIDOTE.BEGIN").orFail();
        }
        for (var i = 0; i < values.size(); i++) {
            var portion = new Portion(true, List.of(values.get(i)));
            connections.get(i).call(request(entry.with(portion))).orFail();
            connections.get(i).call("MINIDOTE.COMMIT").orFail();
        }
    }

    @Override
    public void close() {
        connections.forEach(RespConnection::close);
    }
}
