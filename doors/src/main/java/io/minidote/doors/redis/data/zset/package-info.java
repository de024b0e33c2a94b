/// Commands on sorted sets, and on places, which are sorted sets.
package io.minidote.doors.redis.data.zset;
