package io.minidote.link;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// The network as a node sees it: named peers, messages that may be lost, repeated or overtaken.
///
/// Peers are configured or learnt: from their own connections, from the places where the node was
/// told to look, and from reports of other peers. A message is received whole and unchanged or not
/// at all. In the normal case, while connections last, messages from one peer are received once,
/// and those of one [Priority] in the order in which they were sent. A large message that has begun
/// may continue on a later connection, however long after.
public interface Link extends AutoCloseable {

    /// Whether a peer is connected as an edge. With TLS, its certificate says so.
    default boolean isEdge(String peer) {
        return false;
    }

    /// Begins to listen, to connect and to receive; does not wait for any peer. Once only.
    ///
    /// @throws IOException when the address to listen at cannot be had; the message names it
    void start(Receiver receiver) throws IOException;

    /// Hands a message over for `peer` and never blocks. False when it was not taken: there is no
    /// such peer, the link is not running, or the peer's queue has no room. That is counted.
    ///
    /// Taken does not mean received. Messages wait in the queue while a peer cannot be reached.
    /// Between an edge and a hub they are taken only while the two are connected, and else not
    /// counted. A link may ignore the priority.
    ///
    /// @throws IllegalArgumentException when the message is larger than [LinkOptions#maxMessage]
    boolean send(String peer, Bytes message, Priority priority);

    /// The same with [Priority#BULK].
    default boolean send(String peer, Bytes message) {
        return send(peer, message, Priority.BULK);
    }

    /// As [#send], for a message that a client waits for. If the connection is idle, the caller's
    /// thread may write it: that is faster than waking another one.
    default boolean sendPromptly(String peer, Bytes message, Priority priority) {
        return send(peer, message, priority);
    }

    LinkStatus status();

    /// The earliest end in each file of certificates in use, by its setting.
    default Map<String, Instant> certificateEnds() {
        return Map.of();
    }

    /// Whether a peer has recently refused this node because it hears another process under its
    /// name.
    default boolean isNameInUse() {
        return false;
    }

    /// Whether the machine of a peer has refused the latest connection: no process listens there.
    /// At an edge it is also true of all other hubs while one is the uplink.
    default boolean isDown(String peer) {
        return false;
    }

    /// The peers that are connected, or likely to be soon: one direction works, or the first
    /// attempt has not ended.
    default List<String> connecting() {
        return status().peers().entrySet().stream()
                .filter(peer -> peer.getValue().connected())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Whether a member refuses this node as banned, and no other member is connected.
    default boolean isExpelled() {
        return false;
    }

    /// The nodes whose certificates carry no name: this one and the connected peers.
    default List<String> unnamedCertificates() {
        return List.of();
    }

    /// Stops talking and listening, and lets go of the port. What was still queued is lost. No
    /// callback begins after this has returned.
    @Override
    void close();

    /// Receives messages and hints of a link. Callbacks come on threads of the link and must not
    /// block: a slow receiver holds up its peer's messages. It may send from within a callback.
    interface Receiver {

        /// A hint: this peer hears us and we hear it. Also told when it has become another process
        /// under the same name; a `disconnected` comes before it then.
        void connected(String peer);

        /// A hint: this peer has not been heard for a while, or says that it does not hear us.
        void disconnected(String peer);

        void received(String peer, Bytes message);

        /// Messages for this peer may have been lost: its connection has ended, or its queue was
        /// emptied or had no room. Told after the loss, and after a full queue has drained.
        default void lost(String peer) {}

        /// The connection to this peer has ended during a backlog of bulk data. A message that had
        /// begun may continue on the next connection, ahead of all later ones. Told before
        /// [#disconnected] and [#lost].
        default void interrupted(String peer) {}

        /// Bytes of an incomplete message of this peer are arriving. Told a few times a second.
        default void arriving(String peer) {}

        /// Called after the last of several messages that have arrived together.
        default void flush() {}

        /// The node's present state. A link asks for it at each introduction.
        Standing standing();

        /// All addresses that were learnt and are worth knowing at the next start. Told when they
        /// have changed, never two at a time; unlike the others, it may take its time.
        void learnt(List<PeerAddress> addresses);

        /// The address at which peers reach this node. It is worth knowing at the next start, too:
        /// a member may have it by then. Told like [#learnt].
        default void reachedAt(PeerAddress own) {}
    }
}
