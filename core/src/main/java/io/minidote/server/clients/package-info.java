/// The requests of clients while they wait: for their clocks, a move, other members or a fence.
///
/// Start reading at [ClientRequests].
package io.minidote.server.clients;
