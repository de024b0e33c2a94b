/// Refuses requests that would fill the heap.
///
/// The size of a request says little about its memory: a few bytes can copy a large object many
/// times. So large steps ask [io.minidote.doors.heap.FreeHeap] first, and long loops are measured
/// by [io.minidote.doors.heap.HeapMeter].
package io.minidote.doors.heap;
