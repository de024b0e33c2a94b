/// The working state, and all ways to change it. Start reading at [Data], then at [Writer].
///
/// [Outbox] keeps the one rule of order: an action leaves only when all that it could have seen is
/// on disk.
package io.minidote.server.data;
