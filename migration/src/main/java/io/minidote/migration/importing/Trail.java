package io.minidote.migration.importing;

import io.minidote.base.Bytes;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;

/// The transactions that one importer has sent to one shard, on any connection.
final class Trail {

    /// The replica that has got the latest ones. Another member may not know it yet.
    String replica = "";

    /// Whether the connection broke while another member took the import over.
    boolean isMoving;

    /// The earlier replicas whose last transactions may be missing there.
    final Set<String> former = new TreeSet<>();

    private final long first = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2);
    private long next = first;

    /// The first transaction after which none has changed keys.
    private long complete = first;

    /// The token of an earlier importer from which this one has begun.
    private String inherited = "";

    void resume(String token) {
        if (next == first) {
            inherited = token;
        }
    }

    /// Declares that keys change up to the next transaction.
    void change() {
        complete = next;
    }

    long next() {
        return next++;
    }

    boolean isOwn(String token) {
        return token.equals(inherited) || isFrom(first, token);
    }

    /// Whether a node with this token has all changes that were sent.
    boolean isComplete(String token) {
        return isFrom(complete, token);
    }

    private boolean isFrom(long least, String token) {
        var serial = Bytes.of(token.substring(token.lastIndexOf(';') + 1)).integer().orElse(-1);
        return serial >= least && serial < next;
    }
}
