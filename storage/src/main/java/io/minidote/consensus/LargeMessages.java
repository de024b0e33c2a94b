package io.minidote.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import io.minidote.base.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Keeps a leader from repeating entries and chunks of snapshots that are still on their way.
///
/// MicroRaft repeats a request after a fixed time, which a large one exceeds on a slow link. A
/// probe replaces the repetition: a heartbeat that queues behind the first copy. Its response shows
/// that this copy has arrived or is lost. Voters of every release answer it.
final class LargeMessages {

    /// Smaller contents are repeated: a probe would save little.
    private static final int LARGE_BYTES = 1 << 10;

    /// The sequence numbers of probes follow this one. MicroRaft's own never reach it.
    private static final long PROBES = 1L << 48;

    /// The entries or chunks from `first` to `last`.
    ///
    /// @param snapshot the index of the snapshot; 0 for entries
    private record Content(int term, long snapshot, long first, long last) {
        boolean overlaps(Content other) {
            return term == other.term
                    && snapshot == other.snapshot
                    && first <= other.last
                    && other.first <= last;
        }
    }

    /// @param probe the number of the first probe behind it
    private record Sent(Content content, long probe) {}

    /// The latest large message to each seat, unless it has arrived or is lost.
    private final Map<RaftEndpoint, Sent> onItsWay = new HashMap<>(); // never iterated

    private long nextProbe = PROBES;

    static boolean isLarge(RaftMessage message) {
        return content(message).isPresent();
    }

    private static Optional<Content> content(RaftMessage message) {
        if (message instanceof AppendEntriesRequest request) {
            var entries = RaftCodec.fitting(request.getLogEntries());
            var bytes = 0;
            for (var entry : entries) {
                bytes += length(entry.getOperation());
            }
            var before = request.getPreviousLogIndex();
            return bytes < LARGE_BYTES
                    ? Optional.empty()
                    : Optional.of(
                            new Content(request.getTerm(), 0, before + 1, before + entries.size()));
        }
        return message instanceof InstallSnapshotRequest request
                ? Optional.ofNullable(request.getSnapshotChunk())
                        .filter(chunk ->
                                ((ChunkContent) chunk.getOperation()).length() >= LARGE_BYTES)
                        .map(chunk ->
                                new Content(
                                        request.getTerm(),
                                        request.getSnapshotIndex(),
                                        chunk.getSnapshotChunkIndex(),
                                        chunk.getSnapshotChunkIndex()))
                : Optional.empty();
    }

    private static int length(Object operation) {
        return operation instanceof Bytes bytes ? bytes.length() : 0;
    }

    /// Notes a message that is about to be sent.
    ///
    /// @return the probe that replaces it, if an earlier copy may be on its way
    Optional<RaftMessage> probeInPlaceOf(RaftEndpoint target, RaftMessage message) {
        var content = content(message);
        if (content.isEmpty()) {
            return Optional.empty();
        }
        var earlier = onItsWay.get(target);
        if (earlier != null && earlier.content().overlaps(content.get())) {
            return Optional.of(heartbeat(message, nextProbe++));
        }
        onItsWay.put(target, new Sent(content.get(), nextProbe));
        return Optional.empty();
    }

    /// A request from the sender of `message` that fits every log, and changes none.
    static RaftMessage heartbeat(RaftMessage message, long sequenceNumber) {
        return RaftCodec.MODELS
                .createAppendEntriesRequestBuilder()
                .setGroupId(RaftCodec.GROUP)
                .setSender(message.getSender())
                .setTerm(message.getTerm())
                .setLogEntries(List.of())
                .setFlowControlSequenceNumber(sequenceNumber)
                .build();
    }

    void received(RaftMessage message) {
        var sent = onItsWay.get(message.getSender());
        if (sent != null
                && (message instanceof AppendEntriesFailureResponse
                        || message instanceof AppendEntriesSuccessResponse response
                                && response.getFlowControlSequenceNumber() >= sent.probe())) {
            onItsWay.remove(message.getSender());
        }
    }
}
