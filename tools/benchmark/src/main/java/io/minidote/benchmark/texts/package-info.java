/// Texts that people wrote, typed again character by character.
///
/// A [io.minidote.benchmark.texts.Trace] holds the edits of each author and the text they were made
/// on. [io.minidote.benchmark.texts.Typing] has them typed, by as many replicas as there were
/// authors or into a node, and measures the cost. A run that ends with another text than the trace
/// fails.
package io.minidote.benchmark.texts;
