/// Commands on streams and their groups.
package io.minidote.doors.redis.data.stream;
