package io.minidote.search.index;

import io.minidote.search.schema.Definition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import org.apache.lucene.index.FilterMergePolicy;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.LogDocMergePolicy;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfos;
import org.jspecify.annotations.Nullable;

/// Keeps the segments few, because a search pays for each.
///
/// During a bulk load it merges less, and always if the index has graphs, whose merges are
/// expensive. One merge catches up when the index is idle. It gives new vectors their graph.
final class Merges extends FilterMergePolicy {

    /// Fewer documents need no graph, and no merge of their own.
    private static final int FEW = 1_000;

    private final LogDocMergePolicy eager = new LogDocMergePolicy();
    private final boolean hasGraphs;
    volatile boolean isIdle;
    volatile boolean isLoading;

    Merges(Definition definition) {
        super(new LogDocMergePolicy());
        hasGraphs =
                definition.attributes().stream()
                        .anyMatch(field -> field.vectors() != null && field.space().hasGraph());
        eager.setMergeFactor(2);
        eager.setMinMergeDocs(100);
    }

    @Override
    public @Nullable MergeSpecification findMerges(
            MergeTrigger trigger, SegmentInfos segments, MergeContext context) throws IOException {
        var whole = isIdle && context.getMergingSegments().isEmpty() ? catchUp(segments) : null;
        return whole != null
                ? whole
                : (hasGraphs || isLoading ? in : eager).findMerges(trigger, segments, context);
    }

    private @Nullable MergeSpecification catchUp(SegmentInfos segments) {
        var chosen = new ArrayList<>(segments.asList());
        chosen.sort(Comparator.comparingInt(segment -> segment.info.maxDoc()));
        var documents = chosen.stream().mapToLong(segment -> segment.info.maxDoc()).sum();
        // A complete segment is only written again if it grows by a quarter.
        while (!chosen.isEmpty()
                && isComplete(chosen.getLast())
                && chosen.getLast().info.maxDoc() > documents * 0.8) {
            documents -= chosen.removeLast().info.maxDoc();
        }
        if (documents < FEW) {
            return null;
        }
        var merges = new MergeSpecification();
        merges.add(new OneMerge(chosen));
        return merges;
    }

    /// Whether it lacks no graph, and is not mostly deleted.
    private boolean isComplete(SegmentCommitInfo segment) {
        var isMerged =
                IndexWriter.SOURCE_MERGE.equals(
                        segment.info.getDiagnostics().get(IndexWriter.SOURCE));
        return (isMerged || !hasGraphs) && segment.getDelCount() < segment.info.maxDoc() / 2;
    }
}
