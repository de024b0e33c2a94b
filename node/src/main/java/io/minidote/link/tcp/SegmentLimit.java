package io.minidote.link.tcp;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.Socket;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.function.Consumer;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.SocketFactory;

/// Makes sockets with a maximum size of TCP segments. TCP announces it when a connection opens, so
/// it holds in both directions.
///
/// The JDK has no such option, and hides the descriptors of its sockets. So each socket is bound
/// first. Its descriptor is then the only one of TCP that has this port and neither listens nor is
/// connected.
final class SegmentLimit extends DefaultSocketFactory {

    static final boolean IS_SUPPORTED =
            System.getProperty("os.name", "").equals("Linux")
                    && SegmentLimit.class.getModule().isNativeAccessEnabled();

    private static final int IPPROTO_TCP = 6;
    private static final int TCP_MAXSEG = 2;
    private static final int TCP_INFO = 11;

    /// The state of a socket that neither listens nor is connected. It is the first byte of
    /// `TCP_INFO`.
    private static final byte TCP_CLOSE = 7;

    private static final int ADDRESS_BYTES = 128;
    private static final int PORT_OFFSET = 2;

    /// Loaded at the first call.
    private static final class Libc {
        static final MethodHandle NAME = function("getsockname", JAVA_INT, ADDRESS, ADDRESS);
        static final MethodHandle GET =
                function("getsockopt", JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS);
        static final MethodHandle SET =
                function("setsockopt", JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);

        @SuppressWarnings("restricted") // only used where native access is enabled
        private static MethodHandle function(String name, MemoryLayout... parameters) {
            var linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().findOrThrow(name),
                    FunctionDescriptor.of(JAVA_INT, parameters));
        }
    }

    private final SocketFactory sockets;
    private final int bytes;
    private final Consumer<String> failed;

    /// @param failed gets the reason whenever a socket keeps the usual segments
    SegmentLimit(SocketFactory sockets, int bytes, Consumer<String> failed) {
        this.sockets = sockets;
        this.bytes = bytes;
        this.failed = failed;
    }

    @Override
    public Socket createSocket(String service) throws IOException {
        var socket = sockets.createSocket(service);
        try (var arena = Arena.ofConfined()) {
            socket.bind(null);
            limit(descriptor(socket.getLocalPort(), arena), arena);
        } catch (Throwable failure) {
            failed.accept(failure.toString());
        }
        return socket;
    }

    private void limit(int descriptor, Arena arena) throws Throwable {
        var size = arena.allocateFrom(JAVA_INT, bytes);
        if ((int) Libc.SET.invokeExact(descriptor, IPPROTO_TCP, TCP_MAXSEG, size, Integer.BYTES)
                != 0) {
            throw new IOException("the kernel refuses TCP_MAXSEG " + bytes);
        }
    }

    private static int descriptor(int port, Arena arena) throws Throwable {
        var found = new ArrayList<Integer>();
        var buffer = arena.allocate(ADDRESS_BYTES, Long.BYTES);
        var length = arena.allocate(JAVA_INT);
        try (var files = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (var file : files) {
                var descriptor = Integer.parseInt(file.getFileName().toString());
                if (isUnusedTcp(descriptor, buffer, length)
                        && hasPort(descriptor, port, buffer, length)) {
                    found.add(descriptor);
                }
            }
        }
        if (found.size() != 1) {
            throw new IOException("%d unused sockets have port %d".formatted(found.size(), port));
        }
        return found.getFirst();
    }

    private static boolean isUnusedTcp(int descriptor, MemorySegment info, MemorySegment length)
            throws Throwable {
        length.set(JAVA_INT, 0, 1);
        return (int) Libc.GET.invokeExact(descriptor, IPPROTO_TCP, TCP_INFO, info, length) == 0
                && info.get(JAVA_BYTE, 0) == TCP_CLOSE;
    }

    /// IPv4 and IPv6 have the port at the same offset.
    private static boolean hasPort(
            int descriptor, int port, MemorySegment address, MemorySegment length)
            throws Throwable {
        length.set(JAVA_INT, 0, ADDRESS_BYTES);
        return (int) Libc.NAME.invokeExact(descriptor, address, length) == 0
                && address.get(JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN), PORT_OFFSET)
                        == (short) port;
    }
}
