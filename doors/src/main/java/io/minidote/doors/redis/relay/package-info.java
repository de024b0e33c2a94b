/// The tunnels through which a follower relays its clients to the primary of near hubs.
///
/// The node with a client's socket is the _home_ of its session, and the node that runs the session
/// is its _host_. [HomeEnd] and [HostEnd] are the ends of one client's tunnel. It carries
/// [RelaySignal]s: a [MovingSession] each way, and between them the bytes of the client and its
/// replies. At the host, a [HostChannel] takes the place of the socket.
package io.minidote.doors.redis.relay;
