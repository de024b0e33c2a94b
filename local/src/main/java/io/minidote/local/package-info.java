/// Nodes as operating-system processes on this machine.
///
/// A [io.minidote.local.NodeProcess] is a child that runs `minidote serve`; several of them that
/// know each other are a [io.minidote.local.LocalCluster]. A child holds the reading end of a pipe
/// whose writing end only its parent has: when the parent is gone, however it went, the child reads
/// the end and stops.
///
/// Start reading at [io.minidote.local.LocalCluster].
package io.minidote.local;
