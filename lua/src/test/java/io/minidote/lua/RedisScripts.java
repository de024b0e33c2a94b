package io.minidote.lua;

import io.minidote.programs.Ports;
import io.minidote.programs.Program;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// A redis-server that runs scripts, to compare with.
final class RedisScripts implements AutoCloseable {

    private final Process process;
    private final Socket socket;
    private final BufferedInputStream in;

    RedisScripts(Path folder) throws IOException, InterruptedException {
        Program.REDIS_SERVER.require();
        var port = Ports.free();
        process =
                new ProcessBuilder(
                                "redis-server",
                                "--port",
                                Integer.toString(port),
                                "--bind",
                                "127.0.0.1",
                                "--save",
                                "")
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        socket = connect(port);
        socket.setSoTimeout(20_000);
        in = new BufferedInputStream(socket.getInputStream());
    }

    private static Socket connect(int port) throws IOException, InterruptedException {
        var deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (true) {
            try {
                return new Socket(InetAddress.getLoopbackAddress(), port);
            } catch (IOException e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(20);
            }
        }
    }

    /// The answer to a script that returns one string, or `-` and its error.
    String run(String script) throws IOException {
        var bytes = script.getBytes(StandardCharsets.ISO_8859_1);
        var out = new ByteArrayOutputStream();
        out.writeBytes(
                "*3\r\n$4\r\nEVAL\r\n$%d\r\n"
                        .formatted(bytes.length)
                        .getBytes(StandardCharsets.ISO_8859_1));
        out.writeBytes(bytes);
        out.writeBytes("\r\n$1\r\n0\r\n".getBytes(StandardCharsets.ISO_8859_1));
        socket.getOutputStream().write(out.toByteArray());
        var head = line();
        return head.startsWith("$")
                ? new String(
                                in.readNBytes(Integer.parseInt(head.substring(1)) + 2),
                                StandardCharsets.ISO_8859_1)
                        .stripTrailing()
                : head;
    }

    private String line() throws IOException {
        var line = new ByteArrayOutputStream();
        for (var next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new IOException("Redis closed the connection");
            }
            line.write(next);
        }
        return line.toString(StandardCharsets.ISO_8859_1).stripTrailing();
    }

    @Override
    public void close() throws IOException {
        socket.close();
        process.destroy();
    }
}
