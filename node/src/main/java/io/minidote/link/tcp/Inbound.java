package io.minidote.link.tcp;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.link.LineOptions;
import io.minidote.link.Link;
import io.minidote.link.PeerAddress;
import io.minidote.link.Priority;
import java.io.DataInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/// A connection that a peer opened. We answer its hello, and from then on it sends and we receive;
/// one thread reads it.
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

    /// The node that the caller's certificate is for, if it names one.
    private volatile @Nullable String certified;

    /// Whether they would understand a refusal.
    private boolean greeted;

    /// Why it ends, if that is known beforehand.
    private volatile @Nullable String broken;

    /// Whether the caller may send the extended frames.
    private boolean isExtended;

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
        /// @param to the node that the caller expects here; empty if it only asks
        /// @param from where the connection comes from
        /// @throws Refused if we are not
        Optional<Peer> introduced(Introduction introduction, String to, InetAddress from);

        /// A peer reports the nodes it hears.
        void told(List<PeerAddress> addresses);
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
        return peer != null;
    }

    /// Whether the connection ends without a fault of the caller.
    boolean answered() {
        return asked;
    }

    void certified(String node) {
        certified = node;
    }

    /// The name of the peer, unless a certificate proves it.
    Optional<String> uncertified() {
        return Optional.ofNullable(certified == null ? peer : null).map(known -> known.name);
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
        return introduced() || asked ? Optional.empty() : Optional.of("it left without a hello");
    }

    /// Reads one frame of `length` bytes and hands on what is in it.
    void read(DataInput in, int length, Link.Receiver receiver) throws IOException {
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
        synchronized (unpacking) {
            hasEnded = true;
            try {
                if (unpacker != null) {
                    unpacker.close();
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
            case LinkFrame.Hello(var introduction, var to) -> {
                greeted = true;
                var objection = self.objection(introduction.name(), certified);
                if (objection.isPresent()) {
                    throw new Refused(objection.get());
                }
                var found = host.introduced(introduction, to, origin());
                if (found.isPresent() && !to.isEmpty()) {
                    found.get().opened(this, introduction);
                    isExtended = introduction.isExtended();
                    peer = found.get();
                } else {
                    asked = true;
                }
                var own = self.over(connection.localAddress());
                found.ifPresent(caller -> caller.reachability.met(own.address()));
                answer(new LinkFrame.Welcome(own));
            }
            case LinkFrame.Foreign(var version) -> {
                greeted = true;
                throw new Refused(
                        "it speaks version %d of the peer protocol, %s version %d"
                                .formatted(version, self.name(), LinkFrame.VERSION));
            }
            default -> throw new Refused("expected a hello as the first frame, found another");
        }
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
        switch (frame) {
            case LinkFrame.Hello _, LinkFrame.Foreign _ ->
                    throw new Refused("expected one hello, found a second");
            case LinkFrame.Welcome _, LinkFrame.Refusal _, LinkFrame.Receipt _, LinkFrame.Kept _ ->
                    throw new Refused("expected what a peer says, found an answer");
            case LinkFrame.Known ask when isExtended && ask.equals(LinkFrame.askForKept()) ->
                    reply(from, new LinkFrame.Kept(from.incomplete.prefixes()));
            case LinkFrame.Known(var addresses) -> host.told(addresses);
            case LinkFrame.Beat(var hearing) -> from.heardBeat(this, hearing);
            case LinkFrame.Messages(var messages) -> {
                if (!isExtended && from.incomplete.hasUnnumbered()) {
                    throw new Refused("expected the next part of a message, found other messages");
                }
                messages.forEach(message -> hand(from, message, receiver));
                receiver.flush();
            }
            case LinkFrame.PlainPiece(var piece, var last) ->
                    keep(from, new LinkFrame.Piece(Priority.BULK, piece, last), receiver);
            case LinkFrame.Piece piece when isExtended -> keep(from, piece, receiver);
            case LinkFrame.Ping(var wantsPacked) when isExtended ->
                    reply(from, new LinkFrame.Receipt(wantsPacked && acceptPacked()));
            case LinkFrame.Piece _, LinkFrame.Ping _ ->
                    throw new Refused("it sends extended frames, which its hello did not announce");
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
            from.reading(this, true);
            try {
                hand(from, complete.get().join(), receiver);
                receiver.flush();
            } finally {
                from.reading(this, false);
            }
        } else if (System.nanoTime() - toldAt >= ARRIVING_NANOS) {
            toldAt = System.nanoTime();
            receiver.arriving(from.name);
            receiver.flush();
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
