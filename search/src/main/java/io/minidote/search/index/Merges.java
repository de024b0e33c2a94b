package io.minidote.search.index;

import io.minidote.search.schema.Definition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.lucene.index.FilterMergePolicy;
import org.apache.lucene.index.LogDocMergePolicy;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfos;
import org.jspecify.annotations.Nullable;

/// Keeps the segments few, because a search pays for each.
///
/// During a bulk load it merges less, and always if the index has graphs, whose merges are
/// expensive. Merges catch up when the index is idle, and give new vectors their graph. A segment
/// grows only as far as its graph fits into the [GraphMemory].
final class Merges extends FilterMergePolicy {

    /// Fewer documents need no graph, and no merge of their own.
    private static final int FEW = 1_000;

    private final LogDocMergePolicy eager = new LogDocMergePolicy();
    private final GraphMemory memory;
    private final long perDocument;
    volatile boolean isIdle;
    volatile boolean isLoading;

    /// The documents whose graph has no room.
    volatile long withoutGraph;

    Merges(Definition definition, GraphMemory memory) {
        super(new LogDocMergePolicy());
        this.memory = memory;
        perDocument = GraphMemory.perDocument(definition);
        eager.setMergeFactor(2);
        eager.setMinMergeDocs(100);
    }

    private int documentsIn(long bytes) {
        return perDocument == 0
                ? Integer.MAX_VALUE
                : Math.clamp(bytes / perDocument, 0, Integer.MAX_VALUE);
    }

    /// The maximum of documents in a new segment. No merge splits one, so its graph has to fit
    /// later. There is no limit if no useful graph ever fits.
    int largestFlush() {
        var most = documentsIn(memory.largest());
        return most < FEW ? Integer.MAX_VALUE : Math.max(FEW, most / 4);
    }

    @Override
    public @Nullable MergeSpecification findMerges(
            MergeTrigger trigger, SegmentInfos segments, MergeContext context) throws IOException {
        var room = documentsIn(memory.room());
        if (isIdle && context.getMergingSegments().isEmpty()) {
            withoutGraph =
                    segments.asList().stream()
                            .filter(VectorCodec::lacksGraph)
                            .mapToLong(Merges::live)
                            .filter(size -> size > room && size >= FEW)
                            .sum();
            var chosen = catchUp(segments, room);
            if (!chosen.isEmpty()) {
                var merges = new MergeSpecification();
                merges.add(new OneMerge(chosen));
                return merges;
            }
        }
        // Small segments are merged even without room for their graph.
        ((LogDocMergePolicy) in).setMaxMergeDocs(Math.max(room, largestFlush()));
        return (perDocument > 0 || isLoading ? in : eager).findMerges(trigger, segments, context);
    }

    /// The smallest segments that fit together, or else one that is incomplete.
    private static List<SegmentCommitInfo> catchUp(SegmentInfos segments, int room) {
        var fitting =
                segments.asList().stream()
                        .filter(segment -> live(segment) <= room)
                        .sorted(Comparator.comparingInt(segment -> segment.info.maxDoc()))
                        .toList();
        var chosen = new ArrayList<>(fitting);
        var documents = chosen.stream().mapToLong(segment -> segment.info.maxDoc()).sum();
        // A complete segment is only written again if it grows by a quarter.
        while (!chosen.isEmpty()
                && (documents > room
                        || isComplete(chosen.getLast())
                                && chosen.getLast().info.maxDoc() > documents * 0.8)) {
            documents -= chosen.removeLast().info.maxDoc();
        }
        return documents >= FEW
                ? chosen
                : fitting.stream()
                        .filter(segment -> !isComplete(segment) && segment.info.maxDoc() >= FEW)
                        .limit(1)
                        .toList();
    }

    private static int live(SegmentCommitInfo segment) {
        return segment.info.maxDoc() - segment.getDelCount();
    }

    /// Whether it lacks no graph, and is not mostly deleted.
    private static boolean isComplete(SegmentCommitInfo segment) {
        return !VectorCodec.lacksGraph(segment)
                && segment.getDelCount() < segment.info.maxDoc() / 2;
    }
}
