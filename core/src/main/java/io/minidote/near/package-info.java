/// Near hubs act as one Redis: one of them, the _primary_, runs the commands of all their Redis
/// clients. The others are its _followers_, and relay their clients to it.
///
/// [Nearness] finds the group, [Election] chooses its primary, and [CopyWaits] holds each reply
/// until a follower has the write. All three are pure, and only the near hubs are stored. The
/// replica does not know of them: replication is the same with and without a group.
package io.minidote.near;
