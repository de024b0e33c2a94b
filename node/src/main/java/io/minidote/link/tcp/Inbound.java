package io.minidote.link.tcp;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.link.LineOptions;
import io.minidote.link.Link;
import io.minidote.link.PeerAddress;
import io.minidote.link.tls.CertifiedNode;
import java.io.DataInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/// A connection that a peer opened. We answer its hello, and from then on it sends and we receive;
/// one thread reads it. An edge's way back is the exception: it becomes a [WayBack] at the hub, and
/// is read by this class at the edge.
///
/// No more is allocated than what has come: a frame has a limit, a smaller one before the hello,
/// and the pieces of a large message are kept as they arrive, up to `LinkOptions.maxMessage`.
final class Inbound {

    /// A TLS handshake begins with this, where a frame has the upper half of its length.
    private static final int TLS_HANDSHAKE = 0x1603;

    private static final long ARRIVING_NANOS = 200_000_000L;

    final long openedAt = System.nanoTime();

    /// When the receiver was last told that a message is arriving.
    private long toldAt = openedAt - ARRIVING_NANOS;

    private final Connection connection;
    private final int maxMessage;
    private final LocalPeer self;
    private final Host host;

    /// Whose connection this is, known from the hello on.
    private volatile @Nullable Peer peer;

    /// Whether the caller only asked which node is here, and was answered.
    private volatile boolean asked;

    /// The caller's, under TLS.
    private volatile @Nullable X509Certificate certificate;

    /// Of a way back at a hub: its pair, and the reader of all frames behind the hello.
    private record Reversed(ConnectionPair pair, PeerAnswers answers) {}

    private volatile @Nullable Reversed reversed;

    /// Present once the caller has begun to prove the password.
    private volatile PeerPassword.@Nullable Challenges challenges;

    private volatile LinkFrame.@Nullable Proof proof;

    /// Whether the caller was admitted without a proof, as a possible node of release 0.8.
    private volatile boolean isExempt;

    /// Whether they would understand a refusal.
    private boolean greeted;

    /// Why it ends, if that is known beforehand.
    private volatile @Nullable String broken;

    /// That of the caller, from its hello on.
    private long process;

    /// Whether the caller has asked for the kept messages, which it does before it sends any.
    private boolean hasAskedForKept;

    /// Present once compression has been accepted. Guarded by [#unpacking].
    private Zstd.@Nullable Unpacker unpacker;

    private final Object unpacking = new Object();
    private boolean hasEnded;

    Inbound(Connection connection, LocalPeer self, Host host) {
        this.connection = connection;
        this.maxMessage = self.options().maxMessage();
        this.self = self;
        this.host = host;
    }

    /// Decides about callers that introduce themselves.
    interface Host {
        /// The peer that a caller is, if this node accepts it.
        ///
        /// @param from where the connection comes from
        /// @throws Refused if we are not
        Optional<Peer> introduced(LinkFrame.Hello hello, InetAddress from);

        /// Makes a connection the one on which an accepted peer is heard.
        void opened(Peer peer, Inbound inbound, Introduction introduction);

        /// Begins to send to an edge.
        void completed(ConnectionPair pair);

        /// A peer reports the hubs that it hears.
        void told(Peer from, List<PeerAddress> hubs);

        /// A peer reports the edges of this node's site that it hears.
        void toldNeighbours(List<PeerAddress> edges);
    }

    /// The data on this connection can't be from a peer of ours; the connection must end.
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        final String why;

        Refused(String why) {
            super(why, null, false, false);
            this.why = why;
        }
    }

    boolean introduced() {
        return peer != null || reversed != null;
    }

    /// Whether the connection ends without a fault of the caller.
    boolean answered() {
        return asked;
    }

    boolean isExempt() {
        return isExempt;
    }

    void certified(X509Certificate shown) {
        certificate = shown;
    }

    /// From now on the frames are those of this peer.
    void belongTo(Peer sender, Introduction introduction) {
        process = introduction.process();
        peer = sender;
    }

    /// The name of the peer, unless a certificate proves it.
    Optional<String> uncertified() {
        var isNamed = Optional.ofNullable(certificate).flatMap(CertifiedNode::of).isPresent();
        return Optional.ofNullable(isNamed ? null : peer).map(known -> known.name);
    }

    /// TLS has failed.
    void broken(String why) {
        broken = why;
    }

    /// The fault of the caller, now that the connection has ended.
    Optional<String> blame() {
        var why = broken;
        if (why != null) {
            return Optional.of(why);
        }
        // A challenge alone asks whether this node knows passwords.
        return introduced() || asked || challenges != null && proof == null
                ? Optional.empty()
                : Optional.of("it left without a hello");
    }

    /// Reads one frame of `length` bytes and hands on what is in it.
    void read(DataInput in, int length, Link.Receiver receiver) throws IOException {
        var back = reversed;
        if (back != null) {
            back.answers().read(in, length);
            return;
        }
        var known = peer;
        if (known == null && length >>> Short.SIZE == TLS_HANDSHAKE) {
            greeted = true; // in words that TLS does not know, which says enough
            throw new Refused(
                    "it speaks TLS, and this node does not: peer.tls.* must be set at all nodes or at none");
        }
        var limit = known == null ? LinkFrame.MAX_HELLO_BYTES : LinkFrame.MAX_BYTES;
        if (length < 0 || length > limit) {
            throw new Refused(
                    "its %s frame claims %s bytes; expected at most %d"
                            .formatted(
                                    known == null ? "first" : "next",
                                    Integer.toUnsignedString(length),
                                    limit));
        }
        var bytes = new byte[length];
        in.readFully(bytes);
        var frame = decode(bytes);
        if (known == null) {
            introduced(frame);
        } else if (known.heard(this)) {
            known.receivedWireBytes.addAndGet(Integer.BYTES + (long) length);
            received(
                    known,
                    frame instanceof LinkFrame.Packed packed ? unpack(packed) : frame,
                    receiver);
        }
    }

    private static LinkFrame decode(byte[] bytes) {
        return switch (LinkFrame.decode(bytes)) {
            case Decoded.Malformed<LinkFrame> malformed ->
                    throw new Refused("its frame makes no sense " + malformed);
            case Decoded.Value<LinkFrame>(var frame) -> frame;
        };
    }

    private LinkFrame unpack(LinkFrame.Packed packed) throws IOException {
        synchronized (unpacking) {
            if (hasEnded) {
                throw new IOException("closed");
            }
            if (unpacker == null) {
                throw new Refused("it sends compressed frames, which were not agreed");
            }
            try {
                return decode(unpacker.unpack(packed));
            } catch (IOException damaged) {
                throw new Refused("its compressed frame makes no sense: " + damaged.getMessage());
            }
        }
    }

    /// Prepares for compressed frames, unless settings or machine rule them out.
    private boolean acceptPacked() throws IOException {
        if (self.line().compression() == LineOptions.Compression.OFF || !Zstd.isAvailable()) {
            return false;
        }
        synchronized (unpacking) {
            if (unpacker == null && !hasEnded) {
                unpacker = new Zstd.Unpacker();
            }
        }
        return true;
    }

    /// The end, from whichever side.
    void ended() {
        var known = peer;
        if (known != null) {
            known.closed(this);
        }
        var back = reversed;
        if (back != null) {
            back.pair().end();
        }
        synchronized (unpacking) {
            hasEnded = true;
            try {
                if (unpacker != null) {
                    unpacker.close();
                    unpacker = null;
                }
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
    }

    /// Closes the connection; the thread that reads it will notice.
    void abandon() {
        try {
            connection.close(false);
        } catch (IOException alreadyBroken) {
            // It is closed all the same.
        }
    }

    private void introduced(LinkFrame frame) throws IOException {
        switch (frame) {
            case LinkFrame.Hello _ when asked ->
                    throw new Refused("expected one hello, found a second");
            case LinkFrame.Hello hello -> {
                greeted = true;
                demandPassword(hello);
                greet(hello);
            }
            case LinkFrame.Challenge(var random) when !greeted -> {
                greeted = true;
                if (self.password().isEmpty()) {
                    throw new Refused(
                            "it proves a password, and %s has none for its peers"
                                    .formatted(self.name()));
                }
                var own = PeerPassword.challenge();
                challenges = new PeerPassword.Challenges(random, own);
                answer(new LinkFrame.Challenge(own));
            }
            case LinkFrame.Proof shown when challenges != null && proof == null -> proof = shown;
            case LinkFrame.Foreign(var version) -> {
                greeted = true;
                throw new Refused(
                        (Refusals.OTHER_VERSION + "%s version %d")
                                .formatted(version, self.name(), LinkFrame.VERSION));
            }
            default -> throw new Refused("expected a hello as the first frame, found another");
        }
    }

    /// Checks the caller's proof, and sends that of this node.
    private void demandPassword(LinkFrame.Hello hello) throws IOException {
        if (self.password().isEmpty()) {
            return;
        }
        var password = self.password().get();
        var posed = challenges;
        var shown = proof;
        if (posed == null || shown == null) {
            if (!password.exempts(hello.from(), self.standing().get())) {
                throw new Refused(
                        "%s admits only peers that prove its password: give %s the same redis.password-file or peer.password-file, and a release after 0.8"
                                .formatted(self.name(), hello.from().name()));
            }
            isExempt = true;
        } else if (password.isRight(shown, PeerPassword.Side.CALLER, posed, hello)) {
            answer(password.proof(PeerPassword.Side.CALLED, posed, hello));
        } else {
            throw new Refused(hello.from().name() + " has another password for its peers");
        }
    }

    private void greet(LinkFrame.Hello hello) throws IOException {
        var introduction = hello.from();
        var objection = self.objection(introduction.name(), introduction.role(), certificate);
        if (objection.isPresent()) {
            throw new Refused(objection.get());
        }
        var found = host.introduced(hello, origin());
        var isUplink = hello.way() != LinkFrame.Way.DIRECT && !self.role().isEdge();
        if (found.isEmpty()) {
            asked = true;
        } else if (isUplink && hello.way() == LinkFrame.Way.BACK) {
            reverse(found.get(), introduction);
        } else if (isUplink || hello.way() == LinkFrame.Way.DIRECT && !hello.to().isEmpty()) {
            host.opened(found.get(), this, introduction);
        } else {
            asked = true;
        }
        var own = self.over(connection.localAddress());
        found.filter(_ -> !isUplink).ifPresent(caller -> caller.reachability.met(own.address()));
        answer(new LinkFrame.Welcome(own));
        var back = reversed;
        if (back != null) {
            host.completed(back.pair());
        }
    }

    /// Takes this connection as the way back to an edge.
    private void reverse(Peer edge, Introduction introduction) {
        var pair = edge.pair().orElse(null);
        var way = new WayBack(connection, new PeerAnswers());
        if (pair == null
                || pair.introduction.process() != introduction.process()
                || !Objects.equals(pair.inbound.certificate, certificate)
                || !pair.complete(way)) {
            throw new Refused(
                    "%s offers a way back, but %s has no first connection with the same process and certificate"
                            .formatted(edge.name, self.name()));
        }
        reversed = new Reversed(pair, way.answers());
    }

    private InetAddress origin() {
        return ((IpAddress) connection.peerAddress()).getIpAddress();
    }

    /// Sends the reason why the connection ends, in a form that the caller understands.
    void refuse(String why) {
        if (greeted && !introduced()) {
            try {
                answer(
                        new LinkFrame.Refusal(
                                LinkFrame.VERSION,
                                why.substring(0, Math.min(why.length(), LinkFrame.MAX_WHY))));
            } catch (IOException gone) {
                // They will find out by themselves.
            }
        }
    }

    /// Blocks only if the caller reads no receipts; it then counts as silent.
    ///
    /// @return the bytes of the frame, with its length
    private int answer(LinkFrame frame) throws IOException {
        var bytes = frame.encode(64);
        try {
            connection.send(bytes, 0, bytes.length);
            return Integer.BYTES + bytes.length;
        } catch (Exception gone) {
            throw new IOException(gone);
        }
    }

    private void received(Peer from, LinkFrame frame, Link.Receiver receiver) throws IOException {
        hasAskedForKept = hasAskedForKept || frame.equals(LinkFrame.askForKept());
        if (!hasAskedForKept && !(frame instanceof LinkFrame.Beat)) {
            from.noteTooOld(process);
            throw new Refused(Refusals.TOO_OLD.formatted(from.name));
        }
        switch (frame) {
            case LinkFrame.Hello _, LinkFrame.Foreign _, LinkFrame.Challenge _, LinkFrame.Proof _ ->
                    throw new Refused("expected one hello, found a second");
            case LinkFrame.Welcome _, LinkFrame.Refusal _, LinkFrame.Receipt _, LinkFrame.Kept _ ->
                    throw new Refused("expected what a peer says, found an answer");
            case LinkFrame.Known ask when ask.equals(LinkFrame.askForKept()) ->
                    reply(from, new LinkFrame.Kept(from.incomplete.prefixes()));
            case LinkFrame.Known(var addresses) -> host.told(from, addresses);
            case LinkFrame.Neighbours(var addresses) -> host.toldNeighbours(addresses);
            case LinkFrame.Beat(var hearing) -> from.heardBeat(this, hearing);
            case LinkFrame.Messages(var messages) -> hand(from, messages, receiver);
            case LinkFrame.Piece piece -> keep(from, piece, receiver);
            case LinkFrame.Ping(var wantsPacked) ->
                    reply(from, new LinkFrame.Receipt(wantsPacked && acceptPacked()));
            case LinkFrame.Packed _ -> throw new Refused("its frame is compressed twice");
        }
    }

    private void reply(Peer to, LinkFrame frame) {
        try {
            var bytes = answer(frame);
            to.plainBytes.addAndGet(bytes);
            to.wireBytes.addAndGet(bytes);
        } catch (IOException gone) {
            // The frames that have arrived can still be read.
        }
    }

    private void keep(Peer from, LinkFrame.Piece frame, Link.Receiver receiver) {
        var complete = from.incomplete.add(this, frame);
        if (complete.isPresent()) {
            hand(from, List.of(complete.get().join()), receiver);
        } else if (System.nanoTime() - toldAt >= ARRIVING_NANOS) {
            toldAt = System.nanoTime();
            receiver.arriving(from.name);
            receiver.flush();
        }
    }

    /// The receiver may decode a large message, or take a long turn. No frames are read meanwhile.
    private void hand(Peer from, List<Bytes> messages, Link.Receiver receiver) {
        from.reading(this, true);
        try {
            messages.forEach(message -> hand(from, message, receiver));
            receiver.flush();
        } finally {
            from.reading(this, false);
        }
    }

    private void hand(Peer from, Bytes message, Link.Receiver receiver) {
        if (message.length() > maxMessage) {
            throw tooLarge(message.length(), maxMessage);
        }
        from.received.incrementAndGet();
        from.receivedBytes.addAndGet(message.length());
        receiver.received(from.name, message);
    }

    static Refused tooLarge(long length, int maxMessage) {
        return new Refused(
                "a message has %d bytes or more; the maximum here is %d, which follows from limit.transaction and limit.message"
                        .formatted(length, maxMessage));
    }
}
