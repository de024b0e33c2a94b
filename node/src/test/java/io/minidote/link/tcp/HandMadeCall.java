package io.minidote.link.tcp;

import io.minidote.broadcast.Role;
import io.minidote.link.PeerAddress;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;

/// A connection on which a test writes and reads the frames itself.
record HandMadeCall(Socket socket) implements Closeable {

    /// Sends the hello of a node `e` to the node `a`, and returns the answer.
    LinkFrame hello(int process, Role role, LinkFrame.Way way) throws IOException {
        var address = new PeerAddress("e", "127.0.0.1", 1);
        var from = new Introduction(Introduction.extended(process), 0, address, "", role);
        write(new LinkFrame.Hello(from, "a", way));
        return read();
    }

    /// The same for a hello that has to be refused; returns the reason.
    String refusal(int process, Role role, LinkFrame.Way way) throws IOException {
        return ((LinkFrame.Refusal) hello(process, role, way)).why();
    }

    void write(LinkFrame frame) throws IOException {
        var bytes = frame.encode(0);
        var out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    LinkFrame read() throws IOException {
        socket.setSoTimeout(20_000);
        var in = new DataInputStream(socket.getInputStream());
        return PeerAnswers.readFrame(in, in.readInt());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
