package io.minidote.comparison;

import io.minidote.broadcast.Findings;
import io.minidote.clock.ReplicaId;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;

/// The comparisons as one replica knows them.
///
/// @param latest the findings of the latest complete one
/// @param contradicted see [Findings#contradicted]
/// @param percent the progress of the one that this replica coordinates
/// @param sentBytes the messages that this replica has sent for them since its start
public record ComparisonStatus(
        Optional<Findings> latest,
        SortedSet<ReplicaId> contradicted,
        OptionalInt percent,
        long sentBytes) {

    /// The number of named keys that differ.
    public int differing() {
        return latest.map(findings -> findings.differences().size()).orElse(0);
    }
}
