/// Moves a whole state to a replica whose peers no longer have the log it lacks.
///
/// The [io.minidote.transfer.Donor] sends a snapshot in chunks, and the
/// [io.minidote.transfer.StateFetcher] requests and stores them. The
/// [io.minidote.transfer.StateLoader] decodes them.
package io.minidote.transfer;
