/// The division of keys among shards, as values.
///
/// A shard is an ordinary cluster that owns a range of [io.minidote.shard.Slots]. Replicas know
/// nothing of it: nodes and doors check requests against the [io.minidote.shard.ShardMap].
package io.minidote.shard;
