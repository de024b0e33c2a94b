package io.minidote.cli;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/// A DNS server on loopback that gives all names one IPv4 address. At first it knows no name.
final class NameServer implements AutoCloseable {

    private static final int HEADER_BYTES = 12;
    private static final short FOUND = (short) 0x8180;
    private static final short NO_SUCH_NAME = (short) 0x8183;
    private static final short NAME_OF_QUESTION = (short) 0xc00c;
    private static final int IPV4_IN_INTERNET = 0x0001_0001;

    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private volatile byte[] address = {};

    NameServer() throws IOException {
        Thread.ofPlatform().daemon().start(this::serve);
    }

    int port() {
        return socket.getLocalPort();
    }

    void answerWith(String host) {
        address = InetAddress.ofLiteral(host).getAddress();
    }

    private void serve() {
        try {
            while (true) {
                var packet = new DatagramPacket(new byte[512], 512);
                socket.receive(packet);
                packet.setLength(answer(ByteBuffer.wrap(packet.getData())));
                socket.send(packet);
            }
        } catch (IOException _) {
            // The test has closed the socket.
        }
    }

    /// Turns a query into its answer, and returns the length.
    private int answer(ByteBuffer message) {
        var known = address;
        message.position(HEADER_BYTES);
        for (var label = message.get(); label > 0; label = message.get()) {
            message.position(message.position() + label);
        }
        var isFound = message.getInt() == IPV4_IN_INTERNET && known.length > 0;
        message.putShort(2, known.length > 0 ? FOUND : NO_SUCH_NAME);
        message.putShort(6, (short) (isFound ? 1 : 0)).putInt(8, 0); // the numbers of records
        if (isFound) {
            message.putShort(NAME_OF_QUESTION).putInt(IPV4_IN_INTERNET).putInt(0);
            message.putShort((short) known.length).put(known);
        }
        return message.position();
    }

    @Override
    public void close() {
        socket.close();
    }
}
