package io.minidote.link.tcp;

import io.minidote.base.Decoded;
import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.link.tls.TlsSockets;
import java.io.DataInput;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.blocks.cs.Receiver;
import org.jgroups.blocks.cs.TcpClient;
import org.jgroups.logging.NoopLogImpl;
import org.jspecify.annotations.Nullable;

/// One connection that this node opens. It receives only the answer to our hello, receipts, and the
/// report of kept messages.
final class PeerClient extends TcpClient implements TlsSockets.Listener {

    private static final int CONNECT_MILLIS = 1_000;

    /// The answer of a TLS server to a caller without TLS begins with this, where a frame has the
    /// upper half of its length.
    private static final int TLS_ALERT = 0x1503;

    final long openedAt = System.nanoTime();

    private final LocalPeer self;
    private final Place place;
    private final CompletableFuture<LinkFrame> answer;
    private final Runnable ended;

    /// The node that the other side's certificate is for, if it names one.
    private volatile @Nullable String certified;

    private volatile @Nullable Consumer<LinkFrame.Receipt> receipts;

    private volatile LinkFrame.@Nullable Kept kept;

    private volatile AtomicLong receivedBytes = new AtomicLong();

    /// The address of this node in the hello.
    private @Nullable PeerAddress own;

    /// @param place what `host` and its port were found by
    /// @param ended called when the connection is over, from whichever side
    PeerClient(LocalPeer self, InetAddress host, Place place, Runnable ended) {
        super(null, 0, host, place.port(), true);
        this.self = self;
        this.place = place;
        this.ended = ended;
        this.answer = new CompletableFuture<>();
        usePeerConnections(false);
        deferClientBinding(true);
        socketConnectionTimeout(CONNECT_MILLIS);
        tcpNodelay(true);
        useLockToSend(false);
        setBufferedOutputStreamSize(LinkFrame.MAX_BYTES + 4);
        setBufferedInputStreamSize(256);
        receiver(new Answer());
        self.tls().ifPresent(tls -> socketFactory(new TlsSockets(tls, this)));
        log(new NoopLogImpl());
    }

    /// This node and the other one refuse each other.
    static final class Refused extends IOException {
        private static final long serialVersionUID = 1;

        final String why;

        Refused(String why) {
            super(why);
            this.why = why;
        }
    }

    @Override
    public void broken(InetSocketAddress other, String why) {
        answer.completeExceptionally(new Refused(why));
    }

    @Override
    public void certified(InetSocketAddress other, String node) {
        certified = node;
    }

    /// Refuses an answer that does not come from the node `name`, or comes from a banned one.
    private void demand(String name) throws Refused {
        var objection = self.objection(name, certified);
        if (objection.isPresent()) {
            throw new Refused(objection.get());
        }
    }

    /// Connects and introduces us.
    ///
    /// @param to the expected node; empty for any
    /// @return the node that answered
    Introduction introduce(String to, long nanos) throws Exception {
        try {
            start();
            var introduction = self.over(localAddress());
            own = introduction.address();
            write(new LinkFrame.Hello(introduction, to).encode(LinkFrame.MAX_HELLO_BYTES));
        } catch (Exception broken) {
            if (!answer.isCompletedExceptionally()) {
                throw broken;
            }
        }
        try {
            return switch (answer.get(nanos, TimeUnit.NANOSECONDS)) {
                case LinkFrame.Welcome(var introduction) -> {
                    demand(to.isEmpty() ? introduction.name() : to);
                    yield introduction;
                }
                case LinkFrame.Refusal(_, var why) -> throw new Refused(why);
                case LinkFrame.Foreign(var version) ->
                        throw new Refused(
                                "it speaks version %d of the peer protocol, %s version %d"
                                        .formatted(version, self.name(), LinkFrame.VERSION));
                default -> throw new IOException("expected a welcome from " + place);
            };
        } catch (TimeoutException silent) {
            throw new IOException("no answer from %s to our hello".formatted(place), silent);
        } catch (ExecutionException broken) {
            throw broken.getCause() instanceof Refused refused
                    ? refused
                    : new IOException(broken.getCause());
        }
    }

    /// The address that [#introduce] has given for this node.
    PeerAddress own() {
        return Objects.requireNonNull(own);
    }

    /// Accepts receipts from now on. The listener is called by the thread that reads them.
    void onReceipt(Consumer<LinkFrame.Receipt> listener) {
        receipts = listener;
    }

    /// The peer's answer to [LinkFrame#askForKept]. An earlier release sends none.
    Optional<LinkFrame.Kept> kept() {
        return Optional.ofNullable(kept);
    }

    /// Adds the bytes of all further answers to `counter`.
    void countAnswers(AtomicLong counter) {
        receivedBytes = counter;
    }

    /// Sends an encoded frame.
    void write(byte[] bytes) throws Exception {
        if (!isConnected()) {
            throw new IOException("the connection to %s is gone".formatted(place));
        }
        send(bytes, 0, bytes.length);
    }

    /// Unlike [#stop], never waits for a thread that is blocked in writing. A thread that is just
    /// about to begin is left alone: the next check catches it.
    void abandon() {
        if (conn == null) {
            return;
        }
        try {
            close(false);
        } catch (IOException alreadyBroken) {
            // It is closed all the same.
        }
    }

    @Override
    public void connectionClosed(Connection connection) {
        abandon();
        answer.completeExceptionally(new ConnectException("%s hung up".formatted(place)));
        ended.run();
    }

    /// Allocates no more for what the other side claims than an answer may have.
    private final class Answer implements Receiver {
        @Override
        public void receive(Address from, byte[] bytes, int offset, int length) {}

        @Override
        public void receive(Address from, DataInput in, int length) throws IOException {
            if (length >>> Short.SIZE == TLS_ALERT) {
                answer.completeExceptionally(
                        new Refused(
                                "it speaks TLS, and this node does not: peer.tls.* must be set at all nodes or at none"));
            }
            var expecting = receipts;
            if (answer.isDone() && expecting == null
                    || length < 0
                    || length > LinkFrame.MAX_HELLO_BYTES) {
                throw new IOException("expected one answer to our hello");
            }
            var bytes = new byte[length];
            in.readFully(bytes);
            receivedBytes.addAndGet(Integer.BYTES + (long) length);
            switch (LinkFrame.decode(bytes)) {
                case Decoded.Value<LinkFrame>(LinkFrame.Receipt receipt) when expecting != null ->
                        expecting.accept(receipt);
                case Decoded.Value<LinkFrame>(LinkFrame.Kept report) when expecting != null ->
                        kept = report;
                case Decoded.Value<LinkFrame>(var frame) -> {
                    if (!answer.complete(frame)) {
                        throw new IOException("expected one answer to our hello");
                    }
                }
                case Decoded.Malformed<LinkFrame> malformed ->
                        throw new IOException("the answer makes no sense " + malformed);
            }
        }
    }
}
