package io.minidote.link.tls;

import java.io.EOFException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// A TCP connection whose streams are TLS.
///
/// Opening and closing are TCP's own: closing sends no TLS close message, so it never blocks,
/// whatever another thread does with the socket, an endless handshake included. A frame has its
/// length, so a silent end is no danger. (The JDK's TLS socket sends that message, and waits until
/// there is room for it.)
///
/// The caller runs the handshake in the thread that connects; the called side in the thread that
/// first reads. Neither has a time limit: the thread that watches the connection closes it.
final class TlsSocket extends Socket {

    private static final String[] PROTOCOLS = {"TLSv1.3"};

    private final Tls tls;
    private final TlsSockets.Listener listener;

    /// Once it is there, the streams are those of TLS; TLS itself has taken those of TCP.
    private @Nullable SSLSocket secured;

    TlsSocket(Tls tls, TlsSockets.Listener listener) {
        this.tls = tls;
        this.listener = listener;
    }

    @Override
    public void connect(SocketAddress to, int timeout) throws IOException {
        super.connect(to, timeout);
        var sockets = tls.context().getSocketFactory();
        // An address is no name, so none is said, and none is looked for in the certificate.
        var host = getInetAddress().getHostAddress();
        var handshake = (SSLSocket) sockets.createSocket(this, host, getPort(), true);
        handshake.setEnabledProtocols(PROTOCOLS);
        secured = handshake;
        try {
            handshake.startHandshake();
        } catch (SSLException failed) {
            tell(failed);
            throw failed;
        }
    }

    /// Called once an incoming connection exists: prepares for the caller's handshake, reads and
    /// writes nothing.
    void accepted() throws IOException {
        var handshake = (SSLSocket) tls.context().getSocketFactory().createSocket(this, null, true);
        handshake.setEnabledProtocols(PROTOCOLS);
        handshake.setNeedClientAuth(true);
        secured = handshake;
    }

    @Override
    public InputStream getInputStream() throws IOException {
        var inside = secured;
        return inside == null ? super.getInputStream() : new Reading(inside);
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        var inside = secured;
        return inside == null ? super.getOutputStream() : new Writing(inside.getOutputStream());
    }

    private void tell(SSLException failed) {
        if (!(failed.getCause() instanceof EOFException)) {
            listener.broken(
                    (InetSocketAddress) getRemoteSocketAddress(), Tls.whyNoHandshake(failed));
        }
    }

    /// Closes the connection, not TLS: see above.
    private final class Reading extends InputStream {

        private final SSLSocket inside;
        private final InputStream in;
        private boolean isIdentified;

        Reading(SSLSocket inside) throws IOException {
            this.inside = inside;
            in = inside.getInputStream();
        }

        private void identify() throws IOException {
            var shown = (X509Certificate) inside.getSession().getPeerCertificates()[0];
            listener.certified((InetSocketAddress) getRemoteSocketAddress(), shown);
            isIdentified = true;
        }

        @Override
        public int read() throws IOException {
            var one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            try {
                var count = in.read(bytes, offset, length);
                if (count > 0 && !isIdentified) {
                    identify();
                }
                return count;
            } catch (SSLException failed) {
                tell(failed);
                throw failed;
            }
        }

        @Override
        public int available() throws IOException {
            return in.available();
        }

        @Override
        public void close() throws IOException {
            TlsSocket.this.close();
        }
    }

    /// Likewise.
    private final class Writing extends FilterOutputStream {

        Writing(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
        }

        @Override
        public void close() throws IOException {
            TlsSocket.this.close();
        }
    }
}
