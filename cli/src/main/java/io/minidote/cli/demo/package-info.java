/// The findings of `minidote demo`, on real nodes.
///
/// A [io.minidote.cli.demo.Finding] changes something on the nodes of its
/// [io.minidote.cli.demo.Stage], and checks the results for clients. It uses only Redis connections
/// and signals to processes, so it would notice any internal fault. Its demands are exact if
/// possible. For concurrent updates, the links are cut while they are made. If the number of
/// updates is unknown, because a node was killed among them, it must be between that of the
/// acknowledged and that of the sent ones.
///
/// Start reading at [io.minidote.cli.demo.Finding], then [io.minidote.cli.demo.Demo].
package io.minidote.cli.demo;
