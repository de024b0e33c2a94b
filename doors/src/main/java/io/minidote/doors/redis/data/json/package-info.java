/// The commands `JSON.*`, on objects of the type `json`.
///
/// They read their arguments, and put results into the replies and errors of Redis 8.8. Paths and
/// the rules of updates are in [io.minidote.crdt.json.path.DocumentEditor].
///
/// Start reading at [io.minidote.doors.redis.data.json.Documents].
package io.minidote.doors.redis.data.json;
