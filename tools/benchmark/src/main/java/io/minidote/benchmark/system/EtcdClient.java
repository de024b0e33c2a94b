package io.minidote.benchmark.system;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.local.NodePlace;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/// A client of etcd's own protocol, gRPC, for one kind of transaction at a time. It takes as little
/// processor time from the servers as the Redis client does; etcd's JSON gateway would slow etcd.
final class EtcdClient implements Arbiter.Client {
    // The kinds of frames in HTTP/2, and their flags.
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;

    private static final List<Map.Entry<String, String>> REQUEST =
            List.of(
                    Map.entry(":method", "POST"),
                    Map.entry(":scheme", "http"),
                    Map.entry(":path", "/etcdserverpb.KV/Txn"),
                    Map.entry(":authority", NodePlace.HOST),
                    Map.entry("content-type", "application/grpc"),
                    Map.entry("te", "trailers"));

    /// The index of the newest header in the table of a connection.
    private static final int NEWEST_HEADER = 62;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private int stream = 1;

    EtcdClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) Started.PATIENCE.toMillis());
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        frame(SETTINGS, 0, 0, new byte[0]);
        frame(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(1 << 30).array());
    }

    @Override
    public void claim(List<String> keys) throws IOException {
        for (var key : keys) {
            var message = putIfAbsent(key);
            frame(HEADERS, END_HEADERS, stream, headers());
            frame(
                    DATA,
                    END_STREAM,
                    stream,
                    ByteBuffer.allocate(5 + message.length)
                            .put((byte) 0)
                            .putInt(message.length)
                            .put(message)
                            .array());
            out.flush();
            stream += 2;
            if (!hasSucceeded(response())) {
                throw new IOException("etcd has not written " + key);
            }
        }
    }

    /// The first request enters its headers into the table, and later ones refer to them.
    private byte[] headers() {
        var block = new ByteWriter();
        for (var i = 0; i < REQUEST.size(); i++) {
            if (stream == 1) {
                block.writeByte(0x40);
                block.writeText(REQUEST.get(i).getKey());
                block.writeText(REQUEST.get(i).getValue());
            } else {
                block.writeByte(0x80 | (NEWEST_HEADER + REQUEST.size() - 1 - i));
            }
        }
        return block.toArray();
    }

    /// A `TxnRequest`. A comparison that names only its key holds if the key has version 0.
    private static byte[] putIfAbsent(String key) {
        var compare = field(new ByteWriter(), 3, Bytes.of(key));
        var put = field(field(new ByteWriter(), 1, Bytes.of(key)), 2, Bytes.of(Arbiter.VALUE));
        var success = field(new ByteWriter(), 2, put.toBytes());
        return field(field(new ByteWriter(), 1, compare.toBytes()), 2, success.toBytes()).toArray();
    }

    private static ByteWriter field(ByteWriter message, int number, Bytes value) {
        message.writeByte(number << 3 | 2);
        message.writeBytes(value);
        return message;
    }

    /// In a `TxnResponse` field 2 follows the header, and is left out if it is false.
    private static boolean hasSucceeded(Bytes response) {
        if (response.length() == 0) {
            return false;
        }
        var fields = new ByteReader(response.slice(6, response.length()));
        fields.skipBytes();
        return fields.remaining() > 0 && fields.readByte() == 2 << 3;
    }

    /// Acknowledgements go out with the next request.
    private Bytes response() throws IOException {
        var data = new ByteWriter();
        for (var hasEnded = false; !hasEnded; ) {
            var head = in.readInt();
            var flags = in.readUnsignedByte();
            in.skipNBytes(4);
            var content = in.readNBytes(head >>> 8);
            switch (head & 0xff) {
                case DATA -> data.writeRaw(Bytes.owning(content));
                case HEADERS -> hasEnded = (flags & END_STREAM) != 0;
                case PING -> frame(PING, ACK, 0, content);
                case SETTINGS -> {
                    if (flags != ACK) {
                        frame(SETTINGS, ACK, 0, new byte[0]);
                    }
                }
                case WINDOW_UPDATE -> {}
                default -> throw new IOException("etcd has sent a frame of kind " + (head & 0xff));
            }
        }
        return data.toBytes();
    }

    private void frame(int kind, int flags, int of, byte[] content) throws IOException {
        out.writeInt(content.length << 8 | kind);
        out.writeByte(flags);
        out.writeInt(of);
        out.write(content);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
