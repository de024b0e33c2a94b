package io.minidote.replica;

import io.minidote.broadcast.AntiEntropy;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.comparison.ComparisonStatus;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.membership.Member;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import io.minidote.state.LostWrite;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/// The state of a replica, for operators and programs.
///
/// @param upgrade the progress of the upgrade to this release
/// @param members all members, and then the retired replicas, the latest last
/// @param delivered the clock of all applied transactions, persisted or not
/// @param persisted the clock of the published view
/// @param sources for each other origin, the peer from which this replica expects its updates. An
///   origin without a reachable source is absent
/// @param relays for each origin whose updates come from another peer than that, this peer
/// @param waitingTransactions number of transactions that wait for others
/// @param waitingRequests number of requests that wait for their clocks
/// @param openTransactions number of open interactive transactions
/// @param remembered number of requests whose answers are remembered
/// @param watches number of watches of objects
/// @param notFollowed number of remote times that were too far ahead to be followed
/// @param clocks the differences between the members' clocks
/// @param expiredKeys number of expired keys that this replica has removed since the start
/// @param droppedFrames number of peers' frames that were longer than `limit.transaction`
/// @param malformedFrames number of malformed frames
public record Status(
        ReplicaId self,
        long cluster,
        Phase phase,
        String progress,
        Membership membership,
        Upgrade upgrade,
        List<Member> members,
        VectorClock delivered,
        VectorClock persisted,
        VectorClock stable,
        HybridTime time,
        List<AntiEntropy.PeerState> peers,
        SortedMap<ReplicaId, ReplicaId> sources,
        SortedMap<ReplicaId, ReplicaId> relays,
        int waitingTransactions,
        long waitingBytes,
        int waitingRequests,
        int openTransactions,
        int remembered,
        int watches,
        long appended,
        long notFollowed,
        ClockComparison clocks,
        long expiredKeys,
        long droppedFrames,
        long malformedFrames,
        Faults faults,
        Memory memory,
        States states,
        ComparisonStatus comparison,
        Lost lost,
        CopyStatus copies,
        StrongStatus strong,
        EdgeStatus edges) {

    /// Writes of this replica that lost against concurrent ones.
    ///
    /// @param count their number since the start, with those in the log that was replayed then
    /// @param latest the latest of them, the oldest first
    public record Lost(long count, List<LostWrite> latest) {
        public Lost {
            latest = List.copyOf(latest);
        }
    }

    /// The weight of the data and its limits, in bytes.
    ///
    /// @param max `memory.max`
    /// @param reserve `memory.reserve`
    /// @param refusedUpdates number of clients' updates that were refused for lack of memory
    /// @param droppedFrames number of peers' frames that were dropped for lack of memory, and
    ///   requested again
    /// @param holdsBackPeers whether updates of peers are being dropped for lack of memory
    /// @param policy `maxmemory-policy`
    /// @param evictedKeys number of keys that this node has evicted
    public record Memory(
            long used,
            long max,
            long reserve,
            long refusedUpdates,
            long droppedFrames,
            boolean holdsBackPeers,
            EvictionPolicy policy,
            long evictedKeys,
            PeerEvictions peers) {}

    /// Transfers of whole states to replicas that lack updates which the logs no longer have.
    /// Numbers and bytes are those since the start.
    ///
    /// @param fetching the transfer to this replica in progress
    /// @param giving the transfers from this replica in progress
    /// @param fetched number of complete states received
    /// @param given number of complete states sent
    /// @param failures number of transfers to this replica that have ended early
    /// @param failure the reason for the latest of them
    /// @param refusal the cause for which a needed state was refused, while that is in force
    public record States(
            Optional<Transfer> fetching,
            List<Transfer> giving,
            long fetched,
            long given,
            long bytesFetched,
            long bytesGiven,
            long failures,
            Optional<String> failure,
            Optional<Input.FetchFailed.Cause> refusal) {
        public States {
            giving = List.copyOf(giving);
        }

        /// Whether a needed state waits for room on the disk.
        public boolean lacksDisk() {
            return refusal.equals(Optional.of(Input.FetchFailed.Cause.DISK_FULL));
        }

        /// The announced size of the state that is being fetched; 0 if it is unknown.
        public long bytesDue() {
            return fetching.map(Transfer::total).orElse(0L);
        }

        /// Whether there is a transfer that is not interrupted.
        public boolean isActive() {
            return Stream.concat(fetching.stream(), giving.stream())
                    .anyMatch(each -> each.stage() != Transfer.Stage.INTERRUPTED);
        }
    }

    /// A transfer in progress.
    ///
    /// @param peer the replica that sends the state, or receives it
    /// @param bytes the part that has arrived
    /// @param total the size of the state: an estimate until the donor has written it, 0 if unknown
    /// @param rate the recent bytes per second
    public record Transfer(ReplicaId peer, Stage stage, long bytes, long total, long rate) {

        public enum Stage {
            /// The next chunk is late, usually because the donor is still writing it.
            WAITING,
            COPYING,
            /// The peer is silent.
            INTERRUPTED,
            LOADING,
            MERGING;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        public int percent() {
            return total == 0 ? 0 : (int) (100 * bytes / total);
        }

        /// The time until the last byte, at the recent rate.
        public Optional<Duration> left() {
            return rate == 0 || total == 0
                    ? Optional.empty()
                    : Optional.of(Duration.ofSeconds(Math.ceilDiv(total - bytes, rate)));
        }

        /// Such as `12.0 MiB of 48.0 MiB, 4.0 MiB/s, 9 s left`.
        public String text() {
            return size(bytes)
                    + (total == 0 ? "" : " of " + size(total))
                    + ", "
                    + (rate > 0
                            ? size(rate) + "/s"
                            : stage == Stage.WAITING ? "waiting for the donor" : stage)
                    + left().map(time -> ", %d s left".formatted(time.toSeconds())).orElse("");
        }

        public static String size(long bytes) {
            return bytes < 1 << 20
                    ? Math.ceilDiv(bytes, 1 << 10) + " KiB"
                    : String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
        }
    }

    public Status {
        members = List.copyOf(members);
        peers = List.copyOf(peers);
    }
}
