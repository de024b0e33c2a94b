package io.minidote.consensus;

import io.microraft.RaftNode;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import io.minidote.base.Bytes;
import java.lang.reflect.Method;

/// Bounds the entries that stay in memory for slow followers, although a snapshot covers them.
///
/// MicroRaft keeps a fixed number of them, of any size. After an early snapshot that number also
/// includes entries that it has dropped before, and a leader then fails to send them. It has no
/// setting for either, so this class calls one of its private methods.
final class CoveredEntries {

    private final RaftLog log;
    private final Method truncate;
    private final long mostBytes;

    private long snapshotIndex;

    /// The last index that is not in memory.
    private long dropped;

    CoveredEntries(RaftNode raft, long mostBytes) {
        this.mostBytes = mostBytes;
        log = ((RaftNodeImpl) raft).state().log();
        snapshotIndex = log.snapshotIndex();
        dropped = snapshotIndex;
        try {
            truncate = RaftLog.class.getDeclaredMethod("truncateLogEntriesUntil", long.class);
            truncate.setAccessible(true);
        } catch (NoSuchMethodException changed) {
            throw new LinkageError("this version of MicroRaft is not supported", changed);
        }
    }

    /// Must follow each snapshot before the next task of MicroRaft.
    void prune() {
        if (log.snapshotIndex() == snapshotIndex) {
            return;
        }
        snapshotIndex = log.snapshotIndex();
        var index = snapshotIndex;
        for (var bytes = 0L; index > dropped && log.containsLogEntry(index); index--) {
            bytes +=
                    log.getLogEntry(index).getOperation() instanceof Bytes entry
                            ? entry.length()
                            : 0;
            if (bytes > mostBytes) {
                break;
            }
        }
        dropped = index;
        try {
            truncate.invoke(log, dropped);
        } catch (ReflectiveOperationException failed) {
            throw new LinkageError("the Raft log was not pruned", failed);
        }
    }
}
