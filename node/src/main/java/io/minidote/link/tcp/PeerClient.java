package io.minidote.link.tcp;

import static io.minidote.link.LinkLog.LOG;

import io.minidote.broadcast.Role;
import io.minidote.link.Link;
import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.link.tls.TlsSockets;
import java.io.DataInput;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.blocks.cs.Receiver;
import org.jgroups.blocks.cs.TcpClient;
import org.jgroups.logging.NoopLogImpl;
import org.jspecify.annotations.Nullable;

/// One connection that this node opens. After the answer to its hello it receives only
/// [PeerAnswers], unless it is the way back of an edge.
final class PeerClient extends TcpClient implements SendingEnd, TlsSockets.Listener {

    private static final Duration CONNECT = Duration.ofSeconds(1);

    /// The answer of a TLS server to a caller without TLS begins with this, where a frame has the
    /// upper half of its length.
    private static final int TLS_ALERT = 0x1503;

    private static final String SAME_PASSWORD =
            "give all nodes the same redis.password-file or peer.password-file";

    final long openedAt = System.nanoTime();

    private final LocalPeer self;
    private final InetAddress host;
    private final Place place;
    private final Duration connect;
    private final CompletableFuture<LinkFrame> answer;

    /// The answer to this node's challenge. Any other end of the handshake completes it, too.
    private final CompletableFuture<LinkFrame> challenge = new CompletableFuture<>();

    private volatile LinkFrame.@Nullable Proof proof;
    private volatile Runnable ended = () -> {};

    private final LinkFrame.Way way;
    private final PeerAnswers answers = new PeerAnswers();

    /// Of a way back: the reader of the frames behind the welcome, once that is accepted.
    private final CompletableFuture<Reader> reader = new CompletableFuture<>();

    private record Reader(Inbound inbound, Link.Receiver receiver) {}

    /// The other side's, under TLS.
    private volatile @Nullable X509Certificate certificate;

    /// The address of this node in the hello.
    private @Nullable PeerAddress own;

    /// @param place what `host` and its port were found by
    /// @param ended called when the connection is over, from whichever side
    PeerClient(LocalPeer self, InetAddress host, Place place, Runnable ended) {
        this(self, host, place, LinkFrame.Way.DIRECT, CONNECT);
        this.ended = ended;
    }

    /// @param connect the limit for TCP's own handshake
    PeerClient(LocalPeer self, InetAddress host, Place place, LinkFrame.Way way, Duration connect) {
        super(null, 0, host, place.port(), true);
        this.self = self;
        this.host = host;
        this.place = place;
        this.connect = connect;
        this.way = way;
        this.answer = new CompletableFuture<>();
        var _ =
                answer.whenComplete((frame, failed) -> {
                    if (failed == null) {
                        challenge.complete(frame);
                    } else {
                        challenge.completeExceptionally(failed);
                    }
                });
        usePeerConnections(false);
        deferClientBinding(true);
        socketConnectionTimeout((int) connect.toMillis());
        tcpNodelay(true);
        useLockToSend(false);
        var isBack = way == LinkFrame.Way.BACK;
        setBufferedOutputStreamSize((isBack ? LinkFrame.MAX_HELLO_BYTES : LinkFrame.MAX_BYTES) + 4);
        setBufferedInputStreamSize(isBack ? LinkFrame.MAX_BYTES : 256);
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
    public void certified(InetSocketAddress other, X509Certificate shown) {
        certificate = shown;
    }

    Optional<X509Certificate> certificate() {
        return Optional.ofNullable(certificate);
    }

    /// Refuses an answer that does not come from the node `name`, or comes from a banned one.
    private void demand(String name, Role role) throws Refused {
        var objection = self.objection(name, role, certificate);
        if (objection.isPresent()) {
            throw new Refused(objection.get());
        }
    }

    /// Connects and introduces us.
    ///
    /// @param to the expected node; empty for any
    /// @return the node that answered
    Introduction introduce(String to, long nanos) throws Exception {
        var password = self.password();
        if (password.isPresent()
                && (self.standing().get().allProvePasswords() || knowsPasswords(nanos))) {
            return welcomed(to, prove(password.get(), to, nanos));
        }
        var node = welcomed(to, exchange(() -> hello(to), answer, nanos));
        password.ifPresent(it -> it.answeredWithoutProof(node));
        return node;
    }

    private LinkFrame.Hello hello(String to) {
        var introduction = self.over(localAddress());
        own = introduction.address();
        return new LinkFrame.Hello(introduction, to, way);
    }

    /// Connects, sends the first frame, and waits for its answer.
    private LinkFrame exchange(
            Supplier<LinkFrame> first, CompletableFuture<LinkFrame> reply, long nanos)
            throws Exception {
        try {
            start();
            write(first.get().encode(0));
        } catch (Exception broken) {
            if (!answer.isCompletedExceptionally()) {
                throw broken;
            }
        }
        return await(reply, nanos);
    }

    private LinkFrame await(CompletableFuture<LinkFrame> reply, long nanos) throws Exception {
        try {
            return reply.get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException silent) {
            throw new IOException("no answer from %s to our hello".formatted(place), silent);
        } catch (ExecutionException broken) {
            throw broken.getCause() instanceof Refused refused
                    ? refused
                    : new IOException(broken.getCause());
        }
    }

    private Introduction welcomed(String to, LinkFrame reply) throws IOException {
        return switch (reply) {
            case LinkFrame.Welcome(var introduction) -> {
                demand(to.isEmpty() ? introduction.name() : to, introduction.role());
                yield introduction;
            }
            case LinkFrame.Refusal(_, var why) -> throw new Refused(why);
            case LinkFrame.Foreign(var version) ->
                    throw new Refused(
                            (Refusals.OTHER_VERSION + "%s version %d")
                                    .formatted(version, self.name(), LinkFrame.VERSION));
            default -> throw new IOException("expected a welcome from " + place);
        };
    }

    /// Asks on a connection of its own, because release 0.8 closes it after a challenge.
    private boolean knowsPasswords(long nanos) throws Exception {
        var probe = new PeerClient(self, host, place, LinkFrame.Way.DIRECT, connect);
        try {
            var first = new LinkFrame.Challenge(PeerPassword.challenge());
            return !isOfEarlierRelease(probe.exchange(() -> first, probe.challenge, nanos));
        } finally {
            probe.abandon();
        }
    }

    private static boolean isOfEarlierRelease(LinkFrame reply) {
        return reply instanceof LinkFrame.Refusal(_, var why)
                && why.startsWith(Refusals.OTHER_VERSION.formatted(LinkFrame.CHALLENGE_VERSION));
    }

    /// Returns the answer to the hello once both sides have proved the password. The words of a
    /// refusal before that are not passed on, because some of them make this node act.
    private LinkFrame prove(PeerPassword password, String to, long nanos) throws Exception {
        var first = new LinkFrame.Challenge(PeerPassword.challenge());
        var reply = exchange(() -> first, challenge, nanos);
        if (!(reply instanceof LinkFrame.Challenge(var random))) {
            throw new Refused(
                    isOfEarlierRelease(reply)
                            ? "its release can't prove the cluster's password: upgrade it"
                            : "it has no password for its peers, and this node has one: "
                                    + SAME_PASSWORD);
        }
        var challenges = new PeerPassword.Challenges(first.random(), random);
        var hello = hello(to);
        write(password.proof(PeerPassword.Side.CALLER, challenges, hello).encode(0));
        write(hello.encode(0));
        var verdict = await(answer, nanos);
        var shown = proof;
        if (shown == null
                || !password.isRight(shown, PeerPassword.Side.CALLED, challenges, hello)) {
            throw new Refused("it has another password for its peers: " + SAME_PASSWORD);
        }
        return verdict;
    }

    /// The address that [#introduce] has given for this node.
    PeerAddress own() {
        return Objects.requireNonNull(own);
    }

    /// Runs `action` when the connection is over, or now if it is. It may run twice.
    void onEnd(Runnable action) {
        ended = action;
        if (!isConnected()) {
            action.run();
        }
    }

    /// The receiving end of a way back whose welcome was accepted.
    Inbound receivingEnd(Inbound.Host host) {
        return new Inbound(conn, self, host);
    }

    /// Lets the frames behind the welcome of a way back pass.
    void readWith(Inbound inbound, Link.Receiver receiver) {
        reader.complete(new Reader(inbound, receiver));
    }

    @Override
    public PeerAnswers answers() {
        return answers;
    }

    @Override
    public void write(byte[] bytes) throws Exception {
        if (!isConnected()) {
            throw new IOException("the connection to %s is gone".formatted(place));
        }
        send(bytes, 0, bytes.length);
    }

    /// Unlike [#stop], never waits for a thread that is blocked in writing. A thread that is just
    /// about to begin is left alone: the next check catches it.
    @Override
    public void abandon() {
        reader.cancel(false);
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

    private final class Answer implements Receiver {
        @Override
        public void receive(Address from, byte[] bytes, int offset, int length) {}

        @Override
        public void receive(Address from, DataInput in, int length) throws IOException {
            if (!answer.isDone()) {
                readFirst(in, length);
            } else if (way == LinkFrame.Way.BACK) {
                readFromHub(in, length);
            } else {
                answers.read(in, length);
            }
        }

        private void readFirst(DataInput in, int length) throws IOException {
            if (length >>> Short.SIZE == TLS_ALERT) {
                answer.completeExceptionally(
                        new Refused(
                                "it speaks TLS, and this node does not: peer.tls.* must be set at all nodes or at none"));
            }
            switch (PeerAnswers.readFrame(in, length)) {
                case LinkFrame.Challenge posed when !challenge.isDone() ->
                        challenge.complete(posed);
                case LinkFrame.Proof shown when proof == null -> proof = shown;
                case LinkFrame other -> answer.complete(other);
            }
        }

        private void readFromHub(DataInput in, int length) throws IOException {
            var accepted = reader.join();
            try {
                accepted.inbound().read(in, length, accepted.receiver());
            } catch (Inbound.Refused refused) {
                LOG.warn("{} ends its link to the hub at {}: {}", self.name(), place, refused.why);
                throw new IOException(refused);
            } catch (RuntimeException ours) {
                LOG.error("{} failed on a message from {}", self.name(), place, ours);
                throw ours;
            }
        }
    }
}
