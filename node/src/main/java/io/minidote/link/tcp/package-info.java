/// The link over TCP: finds peers and keeps a connection to each.
///
/// Every peer has a thread of its own that empties its queue and connects again when the connection
/// breaks, so one dead or slow peer never delays another. The bytes are described in
/// docs/contributing/formats.md.
///
/// Start reading at [io.minidote.link.tcp.JGroupsLink].
///
/// NAT lets no call reach an edge, so the edge opens both connections. The hub's way back is bound
/// to the certificate and the process of the way out. So each connection stays one-way, and
/// windows, compression and begun messages work as between hubs. An idle edge causes no pings: its
/// greeting keeps each connection in the table of a NAT, and open at a balancer. Edges that have
/// never shared a hub know each other only from `nodes` or `join`.
///
/// Urgent messages don't outlast their connection, because they describe the present.
package io.minidote.link.tcp;
