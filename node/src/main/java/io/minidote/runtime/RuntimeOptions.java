package io.minidote.runtime;

import io.minidote.base.Durations;
import io.minidote.consensus.GroupOptions;
import io.minidote.membership.Bans;
import io.minidote.memory.MemoryGuard;
import io.minidote.replica.CopyRule;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.Settings;
import io.minidote.state.StrongRule;
import io.minidote.storage.LogOptions;
import io.minidote.storage.Retention;
import io.minidote.storage.SyncMode;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;

/// The settings of the loop and of the files it writes.
///
/// @param node `node.name`, which the threads carry
/// @param isEdge `node.role`
/// @param founds `found`
/// @param releasesLevel `release-level`
/// @param segmentBytes `log.segment.bytes`
/// @param transactionBytes `limit.transaction`
/// @param snapshotEvery `snapshot.every`
/// @param compareEvery `compare.every`
/// @param snapshotLogBytes `snapshot.log-bytes`
/// @param scalesSnapshotLog whether the log may also grow in proportion to the newest snapshot
/// @param earlierViews `limit.earlier-views`
/// @param earlierView `limit.earlier-view`, in bytes
/// @param queueBytes `limit.queue-bytes`
/// @param memory the guard of `memory.total`
/// @param bans `peer.banned` and `peer.admitted`
/// @param shutdownTimeout `shutdown.timeout`
/// @param strongTimeout `strong.timeout`
/// @param strongKeys `strong.keys`
/// @param diskWatch measures the calls to the disk of the log
/// @param replica the settings of a replica, by a random number that names a cluster it founds
/// @param log the options of an operation log, by the salt of its checksums
public record RuntimeOptions(
        String node,
        boolean isEdge,
        boolean founds,
        boolean releasesLevel,
        SyncMode sync,
        long segmentBytes,
        long transactionBytes,
        Duration snapshotEvery,
        Duration compareEvery,
        long snapshotLogBytes,
        boolean scalesSnapshotLog,
        Retention retention,
        int earlierViews,
        long earlierView,
        long queueBytes,
        MemoryGuard memory,
        Bans bans,
        Duration shutdownTimeout,
        FailoverSettings failover,
        Duration strongTimeout,
        List<StrongRule> strongKeys,
        GroupOptions group,
        CopyRule copies,
        DiskWatch diskWatch,
        LongFunction<Settings> replica,
        LongFunction<LogOptions> log) {

    /// The part of a stop in which the node hands its updates over.
    Duration drainTimeout() {
        return Durations.fraction(shutdownTimeout, 2);
    }

    /// The end of a drain that is kept from the accepted requests.
    Duration drainReserve() {
        return Durations.fraction(drainTimeout(), 5);
    }

    /// The name of a thread that does this work.
    String thread(String work) {
        return thread(node, work);
    }

    /// The same for threads that know no other options.
    public static String thread(String node, String work) {
        return "minidote-%s-%s".formatted(node, work);
    }
}
