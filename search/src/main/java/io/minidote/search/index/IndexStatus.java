package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.search.schema.Definition;

/// The state of an index at this node. Its counts are those of the files, and may lag by a second.
///
/// @param isReady false while it is built or repaired
/// @param progress of that, from 0 to 1
/// @param failures the keys that are excluded because of a malformed value
/// @param backlog the changed keys that the files lack
/// @param isMerging whether a merge of files runs or is about to, which also builds the graphs
/// @param withoutGraph the documents whose vectors are scanned, because their graph has no room
/// @param trouble the reason why indexing has stopped; empty if it has not
public record IndexStatus(
        Bytes bucket,
        Bytes name,
        Definition definition,
        boolean isReady,
        double progress,
        long documents,
        long failures,
        long bytes,
        int backlog,
        boolean isMerging,
        long withoutGraph,
        long searches,
        String trouble) {}
