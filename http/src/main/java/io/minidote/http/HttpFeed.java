package io.minidote.http;

/// An answer without a fixed end: server-sent events.
@FunctionalInterface
non-sealed interface HttpFeed extends HttpAnswer {

    /// Sends events until there are no more or the client has disconnected. Runs on a virtual
    /// thread of its own.
    void run(Events events) throws InterruptedException;

    /// Sends events to one client.
    interface Events {

        /// Returns when all chunks of a text have been handed to the network.
        ///
        /// @throws InterruptedException if the client has disconnected
        void send(byte[]... chunks) throws InterruptedException;
    }
}
