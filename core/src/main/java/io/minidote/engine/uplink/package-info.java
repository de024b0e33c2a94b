/// The reports of a cluster with edges.
///
/// The link between an edge and its hub may be metered, so it is nearly silent while nothing
/// changes ([io.minidote.engine.peers.Uplinks]). The hubs share the reports of the edges
/// ([ForwardedReports]). An edge gets no reports of distant members, and takes the stable clock
/// from its peers ([AdoptedStability]).
///
/// The transactions take the [io.minidote.broadcast.EdgeRoutes].
@NullMarked
package io.minidote.engine.uplink;

import org.jspecify.annotations.NullMarked;
