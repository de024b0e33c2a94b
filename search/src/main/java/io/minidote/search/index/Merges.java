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
/// Merging graphs is expensive, so an index with graphs merges less while it changes. When it is
/// idle, one merge gives the new vectors their graph.
final class Merges extends FilterMergePolicy {

    /// Fewer vectors need no graph.
    private static final int FEW = 1_000;

    private final boolean hasGraphs;
    volatile boolean isIdle;

    Merges(Definition definition) {
        super(new LogDocMergePolicy());
        hasGraphs =
                definition.attributes().stream()
                        .anyMatch(field -> field.vectors() != null && field.space().hasGraph());
        ((LogDocMergePolicy) in).setMergeFactor(hasGraphs ? 10 : 2);
    }

    @Override
    public @Nullable MergeSpecification findMerges(
            MergeTrigger trigger, SegmentInfos segments, MergeContext context) throws IOException {
        if (!hasGraphs || !isIdle || !context.getMergingSegments().isEmpty()) {
            return super.findMerges(trigger, segments, context);
        }
        var chosen = new ArrayList<>(segments.asList());
        chosen.sort(Comparator.comparingInt(segment -> segment.info.maxDoc()));
        var documents = chosen.stream().mapToLong(segment -> segment.info.maxDoc()).sum();
        // A graph is only written again if it grows by a quarter.
        while (!chosen.isEmpty()
                && hasGraph(chosen.getLast())
                && chosen.getLast().info.maxDoc() > documents * 0.8) {
            documents -= chosen.removeLast().info.maxDoc();
        }
        if (documents < FEW) {
            return super.findMerges(trigger, segments, context);
        }
        var merges = new MergeSpecification();
        merges.add(new OneMerge(chosen));
        return merges;
    }

    private static boolean hasGraph(SegmentCommitInfo segment) {
        return IndexWriter.SOURCE_MERGE.equals(
                segment.info.getDiagnostics().get(IndexWriter.SOURCE));
    }
}
