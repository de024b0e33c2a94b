/// Causality as values: which events there are, and which of them one has seen.
///
/// An event has a name, its [io.minidote.clock.Dot]: the replica where it happened, and its
/// sequence number there. A replica has seen a set of events without gaps, so the last one of each
/// replica describes it: a [io.minidote.clock.VectorClock]. Time serves only to choose between
/// concurrent events, as [io.minidote.clock.HybridTime], which never contradicts causality.
///
/// Start reading at [io.minidote.clock.VectorClock].
package io.minidote.clock;
