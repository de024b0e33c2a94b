/// Encrypted connections between nodes: reads and renews certificates, opens sockets.
///
/// A renewed certificate is used without a restart. A peer without a certificate of the configured
/// authorities gets no further than the handshake.
///
/// The authority is the gate, so it must belong to the cluster alone. Host names in certificates
/// are not checked, because nodes move. The name of the node is checked, so the ban of a name also
/// shuts out its key, without revocation lists.
///
/// The role of an edge is part of that name: a node that ignored a further entry would accept the
/// key for a hub. An edge ignores the beginning of a certificate, because it needs the link to
/// learn the time.
///
/// Links use mutual TLS 1.3, at all nodes or at none. TCP opens and closes connections, and TLS is
/// confined to the streams. So closing a connection to a frozen peer never blocks.
package io.minidote.link.tls;
