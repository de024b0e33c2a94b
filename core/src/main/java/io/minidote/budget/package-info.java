/// The one budget for the memory of a process.
///
/// Requests, merges, caches and background jobs ask the [MemoryBudget] with their [Claim]. A holder
/// that keeps memory for long has an [Account]. Other modules supply the measurements.
package io.minidote.budget;
