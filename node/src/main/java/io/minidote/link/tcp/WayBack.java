package io.minidote.link.tcp;

import java.io.IOException;
import org.jgroups.blocks.cs.Connection;

/// The second connection of an edge, at the hub: the edge has opened it, and the hub sends on it.
record WayBack(Connection connection, PeerAnswers answers) implements SendingEnd {

    @Override
    public void write(byte[] frame) throws Exception {
        if (!isConnected()) {
            throw new IOException("the way back is gone");
        }
        connection.send(frame, 0, frame.length);
    }

    @Override
    public boolean isConnected() {
        return connection.isConnected();
    }

    @Override
    public void abandon() {
        try {
            connection.close(false);
        } catch (IOException alreadyBroken) {
            // It is closed all the same.
        }
    }
}
