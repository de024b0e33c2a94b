package io.minidote.doors.sockets;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;

/// Finds a program that already takes the clients of a port.
///
/// macOS and the BSDs let one program listen at `*:6379`, and another at `127.0.0.1:6379`. The
/// second one then gets the local clients of the first. Linux refuses that by itself.
public final class PortProbe {

    private static final int PATIENCE_MILLIS = 500;

    private PortProbe() {}

    /// Precedes the listening at a port.
    ///
    /// @throws BindException if a program accepts connections there
    public static void requireFree(String host, int port) throws BindException {
        requireFree(System.getProperty("os.name"), host, port);
    }

    static void requireFree(String system, String host, int port) throws BindException {
        if (!system.equals("Linux") && port != 0 && accepts(host, port)) {
            throw new BindException("Address already in use");
        }
    }

    /// Only addresses of this machine are tried. The listener itself reports a wrong one.
    private static boolean accepts(String host, int port) {
        try (var socket = new Socket()) {
            var named = InetAddress.getByName(host);
            var address = named.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : named;
            if (NetworkInterface.getByInetAddress(address) == null) {
                return false;
            }
            socket.connect(new InetSocketAddress(address, port), PATIENCE_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
