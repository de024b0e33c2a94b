/// Commands on streams and their groups.
///
/// An entry that `XNACK` has released belongs to the consumer with the empty name, which is listed
/// only while a client holds entries under that name. The tokens of `XADD … IDMP` are kept in three
/// hidden groups, `minidote:idmp:…`, and later tokens free the memory of expired ones. To replicate
/// a consumer's `idle`, polls write at most one small update for each consumer and second.
/// Snapshots lack `inactive`.
package io.minidote.doors.redis.data.stream;
