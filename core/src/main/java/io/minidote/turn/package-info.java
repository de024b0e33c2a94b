/// The order in which queued requests reach the replica, and the end of a turn.
///
/// Start reading at [io.minidote.turn.RequestLine].
package io.minidote.turn;
