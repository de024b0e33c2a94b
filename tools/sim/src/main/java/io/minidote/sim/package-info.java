/// A cluster in one thread from one seed. The core ([io.minidote.server.Replica]) and the storage
/// ([io.minidote.storage]) are real; network, disks, clocks and clients are simulated, with faults.
///
/// ```
///  sessions ─► node ─► replica ─► log ─► disk that loses unsynced data     faults ─► all of these
///                ▲         └─► network that loses, repeats, reorders, delays, cuts ─► other nodes
///                └── checkers see every event, and stop the run when a promise is broken
/// ```
///
/// Time is a queue of events, and all randomness comes from the seed. So equal seeds give equal
/// runs, and a failure can be repeated.
///
/// Start reading at [io.minidote.sim.Simulation]; docs/contributing/testing.md explains how to read
/// a failing seed.
///
/// The simulated operator follows docs/operating.md. So no checker has to ignore a failure that an
/// operator causes against the manual.
package io.minidote.sim;
