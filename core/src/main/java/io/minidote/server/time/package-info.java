/// The five times of a replica, and the vote of the members on the time of day.
///
/// Start reading at [Times]. Only [Time] changes them.
package io.minidote.server.time;
