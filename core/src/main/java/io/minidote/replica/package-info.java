/// The interface of a replica: its inputs and actions, and the requests and replies of clients.
///
/// Doors and the Java API use [io.minidote.replica.ReplicaAccess] and [io.minidote.replica.Intent]
/// alone. A node or a simulator steps an [io.minidote.server.Replica] with
/// [io.minidote.replica.Input]s and carries out the [io.minidote.replica.Action]s it returns.
///
/// Start reading at [io.minidote.replica.Input].
package io.minidote.replica;
