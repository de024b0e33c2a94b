/// The types of Redis, each with all its facts: its name, its events, its form in an RDB file, and
/// the commands that change it at a Redis that follows.
///
/// Start reading at [io.minidote.doors.redis.types.RedisType].
package io.minidote.doors.redis.types;
