/// Background work on the data that no client requests: the rights of counters and limits, and the
/// stored correction of the clock.
@NullMarked
package io.minidote.server.duties;

import org.jspecify.annotations.NullMarked;
