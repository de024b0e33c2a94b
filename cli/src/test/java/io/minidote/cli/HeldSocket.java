package io.minidote.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;

/// A connection to a local port that can collect its output, and send it in one write.
final class HeldSocket extends Socket {

    private boolean isHeld;

    private final ByteArrayOutputStream unsent =
            new ByteArrayOutputStream() {
                @Override
                public void flush() throws IOException {
                    if (!isHeld) {
                        writeTo(HeldSocket.super.getOutputStream());
                        reset();
                    }
                }
            };

    HeldSocket(int port) throws IOException {
        super(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public OutputStream getOutputStream() {
        return unsent;
    }

    void hold() {
        isHeld = true;
    }

    void release() throws IOException {
        isHeld = false;
        unsent.flush();
    }
}
