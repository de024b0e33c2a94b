/// Limits the memory of requests and of unsent output.
///
/// The size of a request says little about its memory: a few bytes can copy a large object many
/// times. So each request has its [io.minidote.doors.heap.Charges].
package io.minidote.doors.heap;
