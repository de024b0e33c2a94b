/// The data in the formats of Redis: an RDB file of one moment, and the commands with which a Redis
/// follows this node.
///
/// A follower needs one order of results, but effects merge in any order. So it gets no effects. It
/// gets the difference between two views, as one `MULTI`. The effects only tell where to look,
/// which makes the cost follow the change. A slow follower gets fewer and larger differences.
///
/// Start reading at [io.minidote.doors.redis.export.Follower].
package io.minidote.doors.redis.export;
