package io.minidote.migration.move;

import io.minidote.client.RespConnection;
import java.io.IOException;

/// The address of a node, and the login for its database.
public interface Access {

    /// Logs in at the node.
    RespConnection connect() throws IOException;

    /// Another shard of the same database.
    Access at(String host, int port);

    /// Known after [#connect].
    String host();

    int port();
}
