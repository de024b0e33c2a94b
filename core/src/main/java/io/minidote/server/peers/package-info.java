/// Who is there: one table with the connection, role, phase, pace and last contact of each peer.
///
/// Start reading at [Peers]. Rules read it through [Roles] and [Presence], and [Silence] has all
/// their time limits.
package io.minidote.server.peers;
