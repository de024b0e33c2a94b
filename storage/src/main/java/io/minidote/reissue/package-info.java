/// Reissues the updates that only a forgotten replica had, from its archived data.
///
/// The package has no thread and no clock. So a node and the simulator run the same code.
///
/// Start reading at [io.minidote.reissue.Return].
package io.minidote.reissue;
