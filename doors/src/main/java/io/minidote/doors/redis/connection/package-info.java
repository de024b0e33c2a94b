/// Runs the requests of one client: their checks, batches and transactions.
///
/// Start reading at [io.minidote.doors.redis.connection.Connection].
package io.minidote.doors.redis.connection;
