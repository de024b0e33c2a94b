/// The requests of clients while they wait: for their clocks, a move, other members or a fence.
///
/// Start reading at [ClientRequests].
@NullMarked
package io.minidote.server.clients;

import org.jspecify.annotations.NullMarked;
