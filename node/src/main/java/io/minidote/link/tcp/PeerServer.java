package io.minidote.link.tcp;

import static io.minidote.link.LinkLog.LOG;

import io.minidote.link.HeapShortage;
import io.minidote.link.Link;
import io.minidote.link.Standing;
import io.minidote.link.tls.Tls;
import io.minidote.link.tls.TlsSockets;
import java.io.DataInput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.blocks.cs.TcpServer;
import org.jgroups.logging.NoopLogImpl;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.DefaultThreadFactory;

/// Listens for peers, and refuses strangers.
///
/// Connections are used one way: except for the answers to a hello and to pings, incoming
/// connections are only read. So a stranger cannot take the place of a peer by giving its address.
/// An edge's way back must show the certificate and the process of its first connection. The thread
/// that accepts connections reads nothing, so a silent caller can't block it.
final class PeerServer extends TcpServer {

    /// A frame for an edge up to this length leaves in one piece with its length.
    private static final int OUTPUT_BYTES = 16 << 10;

    /// How many may be connected without a hello; one more, and the oldest has to go.
    private static final int MAX_WITHOUT_HELLO = 64;

    private final LocalPeer self;
    private final Inbound.Host host;
    private final Link.Receiver listener;
    private final RejectedConnections rejectedConnections;

    /// Every open connection by where it comes from, which is unique: address and port.
    private final Map<Address, Inbound> inbounds;

    PeerServer(
            LocalPeer self,
            Inbound.Host host,
            Link.Receiver receiver,
            RejectedConnections rejectedConnections)
            throws Exception {
        var at = self.options().self();
        var open = new ConcurrentHashMap<Address, Inbound>();
        super(
                // Virtual threads would hear of what has come from one or two others, each of which
                // has to wake first.
                new Threads("link-" + at.name()).useVirtualThreads(false),
                self.tls().map(tls -> sockets(tls, open)).orElseGet(DefaultSocketFactory::new),
                InetAddress.getByName(at.host()),
                at.port(),
                at.port(),
                null,
                0,
                0);
        this.inbounds = open;
        this.self = self;
        this.host = host;
        this.listener = receiver;
        this.rejectedConnections = rejectedConnections;
        usePeerConnections(false);
        tcpNodelay(true);
        setBufferedInputStreamSize(LinkFrame.MAX_BYTES);
        setBufferedOutputStreamSize(OUTPUT_BYTES);
        setLogAcceptError(false);
        // What is worth saying about a connection is said by this class, once.
        log(new NoopLogImpl());
    }

    /// The thread that accepts connections must outlast a full heap.
    private static final class Threads extends DefaultThreadFactory {
        Threads(String name) {
            super(name, true);
        }

        @Override
        protected Thread newThread(Runnable task, String name, String address, String cluster) {
            return super.newThread(HeapShortage.outlasting(task), name, address, cluster);
        }
    }

    private static DefaultSocketFactory sockets(Tls tls, Map<Address, Inbound> inbounds) {
        return new TlsSockets(
                tls,
                new TlsSockets.Listener() {
                    @Override
                    public void broken(InetSocketAddress from, String why) {
                        var inbound = inbounds.get(new IpAddress(from));
                        if (inbound != null) {
                            inbound.broken(why);
                        }
                    }

                    @Override
                    public void certified(InetSocketAddress from, X509Certificate certificate)
                            throws IOException {
                        var inbound = inbounds.get(new IpAddress(from));
                        if (inbound == null) {
                            throw new IOException("closed");
                        }
                        inbound.certified(certificate);
                    }
                });
    }

    @Override
    public void connectionEstablished(Connection connection) {
        inbounds.put(connection.peerAddress(), new Inbound(connection, self, host));
        var waiting =
                inbounds.entrySet().stream().filter(each -> !each.getValue().introduced()).toList();
        if (waiting.size() > MAX_WITHOUT_HELLO) {
            waiting.stream()
                    .min(Comparator.comparingLong(each -> each.getValue().openedAt))
                    .ifPresent(oldest ->
                            turnAway(
                                    oldest.getKey(),
                                    "more than %d connections without a hello"
                                            .formatted(MAX_WITHOUT_HELLO)));
        }
    }

    @Override
    public void connectionClosed(Connection connection) {
        super.connectionClosed(connection);
        var from = connection.peerAddress();
        locks.remove(from);
        var inbound = inbounds.remove(from);
        if (inbound == null) {
            return;
        }
        inbound.ended();
        if (running()) {
            inbound.blame()
                    .ifPresent(why -> rejectedConnections.refuse(self.name(), place(from), why));
        }
    }

    @Override
    public void receive(Address from, DataInput in, int length) throws IOException {
        var inbound = inbounds.get(from);
        if (inbound == null) {
            throw new IOException("closed");
        }
        try {
            inbound.read(in, length, listener);
        } catch (Inbound.Refused refused) {
            inbound.refuse(refused.why);
            turnAway(from, refused.why);
            throw new IOException(refused);
        } catch (RuntimeException ours) {
            LOG.error("{} failed on a message from {}", self.name(), place(from), ours);
            throw ours;
        }
    }

    /// The peers that have connected without a certificate for their name.
    Stream<String> uncertified() {
        return inbounds.values().stream().flatMap(inbound -> inbound.uncertified().stream());
    }

    /// Refuses callers that have been connected for too long without a hello. Ends the connections
    /// without a proof of the password once all members can give one.
    void watch(Standing standing) {
        var now = System.nanoTime();
        var limit = self.options().edgePace().handshake();
        inbounds.forEach((from, inbound) -> {
            if (!inbound.introduced() && now - inbound.openedAt > limit.toNanos()) {
                turnAway(from, "no hello within %d s".formatted(limit.toSeconds()));
            } else if (inbound.isExempt() && standing.allProvePasswords()) {
                inbound.abandon();
            }
        });
    }

    private void turnAway(Address from, String why) {
        var inbound = inbounds.remove(from);
        if (inbound != null) {
            if (!inbound.answered()) {
                rejectedConnections.refuse(self.name(), place(from), why);
            }
            inbound.ended();
            inbound.abandon();
        }
    }

    /// Without the port, which is another one each time.
    private static String place(Address from) {
        return from instanceof IpAddress ip ? ip.getIpAddress().getHostAddress() : from.toString();
    }
}
