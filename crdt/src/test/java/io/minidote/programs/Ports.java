package io.minidote.programs;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Stream;

/// Free ports on loopback, which no other test takes before their node listens, or while it is
/// down.
///
/// They lie below those that the system assigns by itself, and below those of `PortBlock`. Each JVM
/// has its own block, and listens at the first port of that block until it ends.
public final class Ports {

    private static final int FIRST = 10_000;
    private static final int SIZE = 250;
    private static final int BLOCKS = 40;

    private static final ServerSocket CLAIM = claim();

    private static int next;

    private Ports() {}

    /// A port comes again only when all others of the block have been given.
    public static synchronized int free() {
        for (var attempt = 0; attempt < SIZE; attempt++) {
            var port = CLAIM.getLocalPort() + 1 + next++ % (SIZE - 1);
            try (var _ = listen(port)) {
                return port;
            } catch (IOException _) {
                // A node of this JVM still listens there, or a program that knows no blocks.
            }
        }
        throw new IllegalStateException("no free port after " + CLAIM.getLocalPort());
    }

    public static List<Integer> free(int count) {
        return Stream.generate(Ports::free).limit(count).toList();
    }

    private static ServerSocket claim() {
        for (var block = 0; block < BLOCKS; block++) {
            try {
                return listen(FIRST + block * SIZE);
            } catch (IOException _) {
                // It belongs to another JVM.
            }
        }
        throw new IllegalStateException(
                "all blocks of ports from %d on are taken".formatted(FIRST));
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
