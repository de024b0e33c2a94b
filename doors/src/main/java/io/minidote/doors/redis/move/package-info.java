/// Moves a database to one with other shards, while clients write.
///
/// A [io.minidote.doors.redis.move.Feed] at one member of each old shard makes batches, `minidote
/// import` carries them, and a [io.minidote.doors.redis.move.Landing] at one member of each new
/// shard applies them.
package io.minidote.doors.redis.move;
