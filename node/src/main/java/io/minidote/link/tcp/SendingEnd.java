package io.minidote.link.tcp;

/// The end of a connection at which this node sends: one that it has opened, or the way back that
/// an edge has offered.
interface SendingEnd {

    /// Sends an encoded frame. It may block until the connection is abandoned.
    void write(byte[] frame) throws Exception;

    boolean isConnected();

    /// Closes the connection, and never waits for a thread that is blocked in writing.
    void abandon();

    PeerAnswers answers();
}
