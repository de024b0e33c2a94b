/// Background work on the data that no client requests: the rights of counters and limits, and the
/// stored correction of the clock.
package io.minidote.server.duties;
