/// The process of `minidote serve`: a node with its doors.
///
/// [Serve] reads the command line, and [Server] opens the parts.
package io.minidote.cli.server;
