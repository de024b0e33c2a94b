/// The one budget for the memory of a process.
///
/// A request, frame or job reports elements and bytes to its [Reservation], at their [Price]. The
/// [MemoryBudget] judges each [Claim]. A holder that keeps memory for long has an [Account]. Other
/// modules supply the measurements.
package io.minidote.budget;
