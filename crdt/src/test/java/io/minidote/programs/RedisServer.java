package io.minidote.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A Redis or Valkey at a free port of the loopback.
public final class RedisServer implements AutoCloseable {

    private static final String READY = "Ready to accept connections";

    private final Process process;
    private final int port;

    /// Starts Redis 7.0.
    public RedisServer(Path folder) throws IOException {
        this(Program.REDIS_SERVER, folder);
    }

    /// @param folder the server's own; it loads a `dump.rdb` that is there
    /// @param options further arguments, which override the usual ones
    public RedisServer(Program program, Path folder, String... options) throws IOException {
        this(List.of(program.server()), folder, options);
    }

    /// Starts a server with a file of settings, which it may rewrite.
    public RedisServer(Program program, Path folder, Path settings) throws IOException {
        this(List.of(program.server(), settings.toString()), folder);
    }

    private RedisServer(List<String> program, Path folder, String... options) throws IOException {
        port = Ports.free();
        var command = new ArrayList<>(program);
        command.addAll(List.of("--port", Integer.toString(port)));
        command.addAll(List.of("--bind", "127.0.0.1", "--save", "", "--appendonly", "no"));
        command.addAll(List.of("--hz", "500")); // how often it looks at the time
        command.addAll(List.of(options));
        process =
                new ProcessBuilder(command)
                        .directory(Files.createDirectories(folder).toFile())
                        .redirectErrorStream(true)
                        .start();
        awaitReady(process.inputReader());
        Thread.ofPlatform().daemon().start(this::discardLog);
    }

    /// A full pipe would stop the server.
    private void discardLog() {
        try {
            process.inputReader().transferTo(Writer.nullWriter());
        } catch (IOException _) {
            // The server has ended.
        }
    }

    private static void awaitReady(BufferedReader log) throws IOException {
        var said = new StringBuilder();
        for (var line = log.readLine(); line != null; line = log.readLine()) {
            said.append(line).append('\n');
            if (line.contains(READY)) {
                return;
            }
        }
        assertThat(said).as("the log of the server").contains(READY);
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /// Waits until nothing writes to the folder any more, a child that saves included.
    @Override
    public void close() {
        var children = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        for (var child : children) {
            child.destroyForcibly();
            child.onExit().join();
        }
    }
}
