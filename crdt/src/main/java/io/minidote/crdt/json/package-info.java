/// The inside of a JSON document.
///
/// [Content] is the state, [JsonOperation] a change that a client asks for, and [JsonEffect] the
/// result of its [Preparation]. [JsonNode] has the conflict rules. A part of a document that needs
/// none of them at the moment is a [TextRun]: compact text with [Notes].
///
/// Beyond 4 kB a document is a tree of such texts, so a change rewrites one leaf. A change leaves
/// about four bytes of notes for ever. The root keeps its time, so the assignment of a whole
/// document leaves nothing to stabilize.
///
/// Increments are ranked edits, not totals for each origin. A total that a concurrent deletion
/// hides would need a tombstone for each deleted document.
///
/// Order keys place the elements of an array without tombstones. Inserts between the newest
/// elements need a bit more each, whichever keys are chosen, and concurrent inserts can interleave
/// at such a place. So the replicas agree on a mapping to shorter keys. Keys stay long while a
/// member is away, and after the last insert.
package io.minidote.crdt.json;
