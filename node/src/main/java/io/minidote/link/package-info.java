/// The network as a node sees it: named peers, and messages that may be lost, repeated or
/// overtaken.
///
/// A [io.minidote.link.Link] talks to every peer it knows, and never blocks its caller: each peer
/// has a queue of its own, bounded in bytes, and a thread that empties it. It knows configured
/// peers, nodes that have sent it a hello, nodes found where it was told to look, and those that
/// its peers hear; it also ensures that a name belongs to one node at a time. Its report of
/// connected peers is a hint. Correctness rests on the clocks of the layer above, which requests
/// everything it lacks.
///
/// ```
/// send ─► SendQueue of b ─► Outbound to b ══ frames ═══► Inbound from a ─► Receiver of b
///                               ▲ opens one connection, again and again      │
///                               └───────── "I hear you" (its own Outbound) ◄─┘
/// ```
///
/// [io.minidote.link.tcp.JGroupsLink] is the real one, on the connections of JGroups;
/// [io.minidote.link.MemoryNetwork] joins links within one process; [io.minidote.link.CuttableLink]
/// cuts and heals either of them at run time.
///
/// An edge is the exception. It talks to the edges of its site and to one hub, and opens both
/// connections to that hub itself: see [io.minidote.link.PeerRelation].
///
/// If the node has [io.minidote.link.TlsFiles], all of that goes inside TLS, and a caller without a
/// certificate of its authorities gets no further than a handshake.
///
/// It promises: nothing is received that a peer did not send, whole and unchanged; a frozen, dead,
/// slow or hostile neighbour costs the others nothing and costs us bounded memory; from one peer
/// messages of one priority come in the order sent, as long as a connection lasts. The bytes are in
/// `docs/contributing/formats.md`.
///
/// Start reading at [io.minidote.link.Link].
package io.minidote.link;
