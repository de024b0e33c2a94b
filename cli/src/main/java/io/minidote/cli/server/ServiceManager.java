package io.minidote.cli.server;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.minidote.node.Node;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.slf4j.LoggerFactory;

/// Reports the start of a node to systemd, by the protocol of `sd_notify`.
///
/// The JDK has no datagram sockets of the Unix domain, so this class calls the C library of Linux.
final class ServiceManager {

    private static final String VARIABLE = "NOTIFY_SOCKET";
    private static final Duration CHECK_EVERY = Duration.ofMillis(200);
    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;

    private ServiceManager() {}

    /// Sends the reasons why the node is not ready, and then that it is. Returns at once.
    static void reportStart(Map<String, String> environment, Node node) {
        var socket = environment.getOrDefault(VARIABLE, "");
        if (!socket.isEmpty()) {
            Thread.ofPlatform().daemon().name("minidote-notify").start(() -> report(socket, node));
        }
    }

    private static void report(String socket, Node node) {
        try {
            var reported = "";
            while (!node.ended().isDone()) {
                var trouble = node.readiness().trouble();
                if (trouble.isEmpty()) {
                    send(socket, "READY=1\nSTATUS=");
                    return;
                }
                if (!trouble.get().equals(reported)) {
                    reported = trouble.get();
                    send(socket, "STATUS=" + reported.replace('\n', ' '));
                }
                Thread.sleep(CHECK_EVERY);
            }
        } catch (Throwable failed) {
            LoggerFactory.getLogger(ServiceManager.class)
                    .warn(
                            "cannot report readiness to {} ({}): {}",
                            socket,
                            VARIABLE,
                            failed.toString());
        }
    }

    /// @param socket a path, or `@` and an abstract name
    private static void send(String socket, String message) throws Throwable {
        var name = socket.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8);
        var descriptor =
                (int)
                        function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT)
                                .invokeExact((int) AF_UNIX, SOCK_DGRAM, 0);
        try (var arena = Arena.ofConfined()) {
            var address = arena.allocate(JAVA_SHORT.byteSize() + name.length, Short.BYTES);
            address.set(JAVA_SHORT, 0, AF_UNIX);
            address.asByteBuffer().put(Short.BYTES, name);
            var text = arena.allocateFrom(message);
            var sendTo =
                    function(
                            "sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS,
                            JAVA_INT);
            var sent =
                    (long)
                            sendTo.invokeExact(
                                    descriptor,
                                    text,
                                    text.byteSize() - 1,
                                    0,
                                    address,
                                    (int) address.byteSize());
            if (sent < 0) {
                throw new IOException("the socket is missing, or refuses messages");
            }
        } finally {
            var _ = (int) function("close", JAVA_INT, JAVA_INT).invokeExact(descriptor);
        }
    }

    @SuppressWarnings("restricted") // the launcher enables native access
    private static MethodHandle function(
            String name, MemoryLayout result, MemoryLayout... arguments) {
        var linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, arguments));
    }
}
