/// The client of a running node, for commands of `minidote` and for the links between shards.
///
/// A [Target] finds the node by options and settings, and logs in. It returns a [RespConnection],
/// which speaks Redis's protocol. [Shards] has one for each shard. A failure that ends a command is
/// a [CommandFailed] with an [ExitCode].
package io.minidote.client;
