/// The five times of a replica, and the vote of the members on the time of day.
///
/// Start reading at [Times]. Only [Time] changes them.
@NullMarked
package io.minidote.server.time;

import org.jspecify.annotations.NullMarked;
