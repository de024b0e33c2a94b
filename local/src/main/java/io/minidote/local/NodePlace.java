package io.minidote.local;

import java.nio.file.Path;
import java.util.Optional;

/// The place of a node on this machine: its name, its address and two ports, and its folder.
///
/// @param host the address it listens at, for peers and for clients
/// @param httpPort where it answers HTTP; nothing where it does not
/// @param data its data directory
/// @param log the file that gets what it says
public record NodePlace(
        String name,
        String host,
        int redisPort,
        int peerPort,
        Optional<Integer> httpPort,
        Path data,
        Path log) {

    /// Everything listens here, unless it is in a network of its own.
    public static final String HOST = "127.0.0.1";

    /// A place at [#HOST], without HTTP.
    public NodePlace(String name, int redisPort, int peerPort, Path data, Path log) {
        this(name, HOST, redisPort, peerPort, data, log);
    }

    /// A place without HTTP.
    public NodePlace(String name, String host, int redisPort, int peerPort, Path data, Path log) {
        this(name, host, redisPort, peerPort, Optional.empty(), data, log);
    }

    public NodePlace withHttp(int port) {
        return new NodePlace(name, host, redisPort, peerPort, Optional.of(port), data, log);
    }

    /// As the other nodes are told.
    public String peer() {
        return "%s@%s:%d".formatted(name, host, peerPort);
    }
}
