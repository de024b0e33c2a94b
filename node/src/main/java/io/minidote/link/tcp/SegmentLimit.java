package io.minidote.link.tcp;

import static io.minidote.link.LinkLog.LOG;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.net.Socket;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.SocketFactory;

/// Makes sockets with a maximum size of TCP segments. TCP announces it when a connection opens, so
/// it holds in both directions.
///
/// The JDK has no such option, and hides the descriptors of its sockets. So each socket is bound
/// first, and its descriptor is found by its port.
final class SegmentLimit extends DefaultSocketFactory {

    static final boolean IS_SUPPORTED =
            System.getProperty("os.name", "").equals("Linux")
                    && SegmentLimit.class.getModule().isNativeAccessEnabled();

    private static final int IPPROTO_TCP = 6;
    private static final int TCP_MAXSEG = 2;
    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    private static final int ADDRESS_BYTES = 128;
    private static final int PORT_OFFSET = 2;

    /// Loaded at the first call.
    private static final class Libc {
        static final MethodHandle NAME = function("getsockname", JAVA_INT, ADDRESS, ADDRESS);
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

    SegmentLimit(SocketFactory sockets, int bytes) {
        this.sockets = sockets;
        this.bytes = bytes;
    }

    /// After a failure the socket has the usual segments.
    @Override
    public Socket createSocket(String service) throws IOException {
        var socket = sockets.createSocket(service);
        try {
            socket.bind(null);
            limit(socket.getLocalPort());
        } catch (Throwable failed) {
            LOG.debug("the size of TCP segments could not be limited: {}", "" + failed);
        }
        return socket;
    }

    private void limit(int port) throws Throwable {
        try (var arena = Arena.ofConfined();
                var files = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            var address = arena.allocate(ADDRESS_BYTES, Long.BYTES);
            var length = arena.allocate(JAVA_INT);
            var size = arena.allocateFrom(JAVA_INT, bytes);
            for (var file : files) {
                var descriptor = Integer.parseInt(file.getFileName().toString());
                length.set(JAVA_INT, 0, ADDRESS_BYTES);
                if ((int) Libc.NAME.invokeExact(descriptor, address, length) != 0) {
                    continue;
                }
                var family = address.get(JAVA_SHORT, 0);
                var bound = address.get(JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN), PORT_OFFSET);
                if ((family == AF_INET || family == AF_INET6) && bound == (short) port) {
                    var _ =
                            (int)
                                    Libc.SET.invokeExact(
                                            descriptor,
                                            IPPROTO_TCP,
                                            TCP_MAXSEG,
                                            size,
                                            Integer.BYTES);
                }
            }
        }
    }
}
