/// The Raft group that orders the writes of strong keys.
///
/// MicroRaft provides the consensus. This package gives it a clock, random numbers, a transport and
/// a store, and runs it on the caller's thread. So a node and the simulator run the same code.
/// Entries are opaque bytes.
///
/// Start reading at [io.minidote.consensus.Group].
package io.minidote.consensus;
