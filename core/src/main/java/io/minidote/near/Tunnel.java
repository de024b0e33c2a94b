package io.minidote.near;

import io.minidote.base.Bytes;

/// An ordered stream of pieces in both directions between two members. A lost piece closes it, and
/// nothing is sent twice. For any thread; no method blocks.
public interface Tunnel {

    /// Queues bytes. They may arrive in several pieces of this kind.
    ///
    /// @param kind from 1 to 127; it means nothing to the tunnel
    void send(int kind, Bytes bytes);

    /// Whether nothing is queued. Otherwise [Listener#hasRoom] follows.
    boolean hasRoom();

    /// Lets the other end send further bytes in place of so many that have arrived.
    void consumed(int bytes);

    /// Drops the queued bytes. The other end gets those before them, and is then closed.
    void close();

    /// Closes when the queued bytes are sent.
    void finish();

    /// One end of a tunnel. Its methods are called one at a time, on any thread, and must not
    /// block.
    interface Listener {

        void received(int kind, Bytes bytes);

        void hasRoom();

        /// The other end has closed the tunnel, or it has failed.
        void closed();
    }
}
