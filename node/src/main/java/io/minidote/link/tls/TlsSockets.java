package io.minidote.link.tls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.cert.X509Certificate;
import org.jgroups.util.DefaultSocketFactory;

/// Has JGroups make its connections of [TlsSocket]s.
public final class TlsSockets extends DefaultSocketFactory {

    /// Is told about each connection, by the address of its other side.
    public interface Listener {

        /// TLS has failed. Not called if the connection only ended.
        void broken(InetSocketAddress other, String why);

        /// The other side has shown an accepted certificate. Called before any byte is handed on.
        void certified(InetSocketAddress other, X509Certificate certificate) throws IOException;
    }

    private final Tls tls;
    private final Listener listener;

    public TlsSockets(Tls tls, Listener listener) {
        this.tls = tls;
        this.listener = listener;
    }

    @Override
    public Socket createSocket(String service) {
        return new TlsSocket(tls, listener);
    }

    @Override
    public ServerSocket createServerSocket(String service) throws IOException {
        return new Accepting();
    }

    /// The thread that accepts for all does not shake hands.
    private final class Accepting extends ServerSocket {

        Accepting() throws IOException {}

        @Override
        public Socket accept() throws IOException {
            var socket = new TlsSocket(tls, listener);
            implAccept(socket);
            try {
                socket.accepted();
                return socket;
            } catch (IOException | RuntimeException failed) {
                socket.close();
                throw failed;
            }
        }
    }
}
