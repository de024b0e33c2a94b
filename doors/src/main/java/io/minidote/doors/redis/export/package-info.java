/// The data in the formats of Redis: an RDB file of one moment, and the commands with which a Redis
/// follows this node.
///
/// A follower needs one order of results, but effects merge in any order. So it gets no effects. It
/// gets the difference between two views, as one `MULTI`. The effects only tell where to look,
/// which makes the cost follow the change. A slow follower gets fewer and larger differences.
///
/// Start reading at [io.minidote.doors.redis.export.Follower].
///
/// For a slow follower, a list is sent anew after 700,000 changes at once, and a stream after a
/// trim of 170,000 entries. Both numbers hold for each 256 MiB of heap. Redis 6.2 logs two errors
/// while the node finds out its version.
package io.minidote.doors.redis.export;
