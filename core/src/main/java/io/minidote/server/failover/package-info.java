/// The waits that keep causal consistency for clients that change nodes without a clock.
///
/// Such a client can only have seen what some member has published. So a stopping replica waits
/// until the others have its view. A starting replica and a new connection wait until the view here
/// has those of the others. No wait includes an unreachable member, and each has a limit.
///
/// Start reading at [io.minidote.server.failover.FailoverHandler].
package io.minidote.server.failover;
