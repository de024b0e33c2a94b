/// The limits and measurements behind the [budget][ProcessMemory] of a process.
///
/// A [MemoryPlan] derives the limits from the total. Tables and buffers lie outside the heap, and
/// the heap may take the rest. The [MemoryGuard] pauses updates while old versions or garbage fill
/// it.
package io.minidote.memory;
