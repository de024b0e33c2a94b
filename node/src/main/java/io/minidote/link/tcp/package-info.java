/// The link over TCP: finds peers and keeps a connection to each.
///
/// Every peer has a thread of its own that empties its queue and connects again when the connection
/// breaks, so one dead or slow peer never delays another. The bytes are described in
/// docs/contributing/formats.md.
///
/// Start reading at [io.minidote.link.tcp.JGroupsLink].
package io.minidote.link.tcp;
