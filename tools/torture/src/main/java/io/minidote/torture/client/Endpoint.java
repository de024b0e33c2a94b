package io.minidote.torture.client;

import java.io.IOException;

/// A node's address for clients.
///
/// @param node its name
public record Endpoint(String node, Door door) {

    public interface Door {
        Conversation enter() throws IOException;
    }
}
