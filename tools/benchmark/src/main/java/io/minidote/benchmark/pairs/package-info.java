/// Two sites that are cut off from each other, in one thread: the work of their writes and of the
/// merge, for each pair of write commands.
package io.minidote.benchmark.pairs;
