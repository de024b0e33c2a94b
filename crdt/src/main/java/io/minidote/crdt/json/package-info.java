/// The inside of a JSON document.
///
/// [Content] is the state, [JsonOperation] a change that a client asks for, and [JsonEffect] the
/// result of its [Preparation]. [JsonNode] has the conflict rules. A part of a document that needs
/// none of them at the moment is a [TextRun]: compact text with [Notes].
package io.minidote.crdt.json;
