package io.minidote.benchmark.system;

import io.minidote.benchmark.system.RedisBenchmark.Load;
import io.minidote.local.NodePlace;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;

/// A client that sends its next requests as soon as the last ones are answered, and leaves the
/// processors to the server.
///
/// Its one thread visits the connections in a fixed order. At each it takes the answers, and sends
/// the next requests. It never asks the system which connection is ready, and that is half of what
/// redis-benchmark does without a pipeline.
public final class ClosedLoop {

    private static final int BUFFER = 64 << 10;

    private ClosedLoop() {}

    /// @return answered requests a second
    public static double run(int port, Load load) throws IOException {
        var channels = new ArrayList<SocketChannel>();
        try {
            for (var i = 0; i < load.clients(); i++) {
                var channel = SocketChannel.open(new InetSocketAddress(NodePlace.HOST, port));
                channels.add(channel);
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            }
            var question = Question.of(load.command(), load.keys());
            var requests = ByteBuffer.allocateDirect(question.length() * load.pipeline());
            var replies = ByteBuffer.allocateDirect(BUFFER);
            var began = System.nanoTime();
            for (var channel : channels) {
                send(channel, question, requests);
            }
            var answered = 0L;
            while (answered < load.requests()) {
                for (var channel : channels) {
                    take(channel, load.pipeline(), replies);
                    send(channel, question, requests);
                    answered += load.pipeline();
                }
            }
            return answered * 1e9 / (System.nanoTime() - began);
        } finally {
            for (var channel : channels) {
                channel.close();
            }
        }
    }

    /// Sends as many requests as the buffer holds.
    private static void send(SocketChannel channel, Question question, ByteBuffer requests)
            throws IOException {
        requests.clear();
        while (requests.hasRemaining()) {
            question.ask(requests);
        }
        requests.flip();
        while (requests.hasRemaining()) {
            channel.write(requests);
        }
    }

    private static void take(SocketChannel channel, int count, ByteBuffer buffer)
            throws IOException {
        var replies = new ReplyCounter();
        for (var left = count; left > 0; ) {
            buffer.clear();
            if (channel.read(buffer) < 0) {
                throw new EOFException("the server closed a connection");
            }
            buffer.flip();
            left -= replies.count(buffer);
        }
    }
}
