package io.minidote.link.tcp;

import io.minidote.broadcast.Role;
import io.minidote.link.Link;
import io.minidote.link.LinkOptions;
import io.minidote.link.LinkStatus;
import io.minidote.link.PeerAddress;
import io.minidote.link.PeerRelation;
import io.minidote.link.Place;
import io.minidote.link.Priority;
import io.minidote.link.SendQueue;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// One peer as seen from here: its queue, and whether the nodes hear each other.
///
/// We hear it while frames come on the newest connection it has opened to us. Whether it hears us
/// is what its beats say. Both together are `connected`; each change of that is told, in order.
///
/// A name belongs to the process that we hear under it: another that comes by that name meanwhile
/// is refused.
///
/// Its monitor is held while a hint is told, so that hints come in order.
final class Peer {

    /// The begun messages of a peer are dropped after this silence. It is long, because some links
    /// are up only for moments.
    private static final long KEEP_NANOS = Duration.ofDays(1).toNanos();

    final String name;
    final SendQueue sendQueue;
    final AtomicLong sent = new AtomicLong();
    final AtomicLong received = new AtomicLong();
    final AtomicLong lost = new AtomicLong();
    final AtomicLong sentBytes = new AtomicLong();
    final AtomicLong receivedBytes = new AtomicLong();
    final AtomicLong plainBytes = new AtomicLong();
    final AtomicLong wireBytes = new AtomicLong();
    final AtomicLong receivedWireBytes = new AtomicLong();
    final Throughput throughput = new Throughput(System.nanoTime());
    final Reachability reachability;
    final UnconfirmedMessages unconfirmed = new UnconfirmedMessages(lost);
    final IncompleteMessages incomplete;

    /// A place where a node with its name has answered a hello for another node. It is tried once,
    /// and never stored or passed on.
    final AtomicReference<@Nullable Place> lead = new AtomicReference<>();

    /// Held by the thread that empties the queue into a connection.
    final ReentrantLock sending = new ReentrantLock();

    /// The writer of the open connection to it.
    volatile @Nullable Transmitter transmitter;

    /// Whether it answered the last hello by saying that this node is banned.
    volatile boolean bansUs;

    /// Whether its machine has refused the latest connection.
    volatile boolean isDown;

    /// Whether an attempt to connect to it has had a result.
    volatile boolean wasTried;

    /// Whether one direction has ever worked, and whether both have.
    volatile boolean hasAnswered;

    private volatile boolean wasConnected;
    private volatile boolean isBanned;

    private final LinkOptions options;
    private final long silenceNanos;
    private final Link.Receiver receiver;

    /// The newest connection this peer has opened to us.
    private @Nullable Inbound inbound;

    /// The pair that it belongs to, between an edge and a hub.
    private volatile @Nullable ConnectionPair pair;

    /// By the latest statement of the peer or the membership. A node counts as a hub before that.
    private volatile Role role = Role.HUB;

    /// By the membership, when that was last read.
    private Optional<Role> recorded = Optional.empty();

    private volatile boolean isRoleKnown;

    /// The process that opened it.
    private long process;

    private long tooOld;

    /// Where the peer is as this node was configured, and as it says itself or others say of it.
    /// One of them is there from the beginning.
    private final @Nullable PeerAddress configured;

    private @Nullable PeerAddress told;

    /// The address at which another node with this name was last seen, for the peer to be told.
    private @Nullable PeerAddress rival;

    /// When we heard it last, or first heard of it.
    private volatile long heardAt = System.nanoTime();

    /// Whether messages of the peer are being read. Meanwhile no frames are, which is no silence of
    /// the peer.
    private boolean reading;

    private boolean hearsUs;
    private volatile boolean connected;
    private boolean closed;

    private Peer(
            String name,
            @Nullable PeerAddress configured,
            @Nullable PeerAddress told,
            LinkOptions options,
            Link.Receiver receiver) {
        this.name = name;
        this.configured = configured;
        this.told = told;
        this.options = options;
        this.sendQueue = new SendQueue(options.queueBytes());
        this.silenceNanos = options.pace().silence().toNanos();
        this.reachability = new Reachability(name, options.pace().silence());
        this.incomplete = new IncompleteMessages(options.maxMessage());
        this.receiver = receiver;
    }

    static Peer configured(PeerAddress address, LinkOptions options, Link.Receiver receiver) {
        return new Peer(address.name(), address, null, options, receiver);
    }

    static Peer learnt(PeerAddress address, LinkOptions options, Link.Receiver receiver) {
        return new Peer(address.name(), null, address, options, receiver);
    }

    boolean isConfigured() {
        return configured != null;
    }

    Role role() {
        return role;
    }

    boolean isRoleKnown() {
        return isRoleKnown;
    }

    PeerRelation relation() {
        return options.relation(role);
    }

    boolean isDirect() {
        return relation() == PeerRelation.DIRECT;
    }

    /// A report of the peer's role. While we hear the peer itself, its own statement counts.
    ///
    /// @return whether the role has changed
    synchronized boolean stated(Role next) {
        isRoleKnown = true;
        if (hearingNow() || next.equals(role)) {
            return false;
        }
        role = next;
        return true;
    }

    /// Like [#stated], for the role in the membership. It counts once for each change, because it
    /// may be that of an earlier replica with this name.
    synchronized boolean recorded(Optional<Role> now) {
        if (now.equals(recorded)) {
            return false;
        }
        recorded = now;
        return now.isPresent() && stated(now.get());
    }

    Optional<ConnectionPair> pair() {
        return Optional.ofNullable(pair);
    }

    /// Where to look for it: where it says that it is while we hear it, or else each place we know
    /// of in turn.
    synchronized PeerAddress address(int attempt) {
        var first = hearingNow() ? told : configured;
        var second = hearingNow() ? configured : told;
        var odd = attempt % 2 != 0;
        return Objects.requireNonNull(first == null || odd && second != null ? second : first);
    }

    /// A report of the peer's address. While we hear the peer itself, its own statement counts.
    void hint(PeerAddress address) {
        synchronized (this) {
            if (hearingNow() || address.equals(told)) {
                return;
            }
            told = address;
        }
        sendQueue.nudge();
    }

    /// Where it says that it is; nothing if we do not hear it.
    synchronized Optional<PeerAddress> heardAt() {
        return hearingNow() ? Optional.ofNullable(told) : Optional.empty();
    }

    /// What was learnt of where it is.
    synchronized Optional<PeerAddress> learnt() {
        return Optional.ofNullable(told);
    }

    /// Another node with its name, reported once.
    synchronized Optional<PeerAddress> takeRival() {
        var seen = Optional.ofNullable(rival);
        rival = null;
        return seen;
    }

    /// Notes a process that has turned out to be older than the previous release. Its hello does
    /// not show that.
    synchronized void noteTooOld(long old) {
        tooOld = old;
    }

    synchronized boolean isTooOld(Introduction introduction) {
        return !introduction.isExtended() || introduction.process() == tooOld;
    }

    /// Whether we hear another process under this name.
    synchronized boolean isAnother(Introduction introduction) {
        return hearingNow() && process != introduction.process();
    }

    /// @throws Inbound.Refused if we hear another process under this name, or it is too old
    synchronized void admit(Introduction introduction) {
        if (isTooOld(introduction)) {
            throw new Inbound.Refused(Refusals.TOO_OLD.formatted(name));
        }
        if (hearingNow() && process != introduction.process()) {
            rival = introduction.address();
            throw new Inbound.Refused(
                    (Refusals.NAME_IN_USE
                                    + "%s, heard %.1f s ago; each node needs a name and a data directory of its own")
                            .formatted(name, told, (System.nanoTime() - heardAt) / 1e9));
        }
    }

    /// The peer has said hello on a connection; an older one is over.
    ///
    /// @param newPair of which the connection is one half
    /// @throws Inbound.Refused as [#admit] does
    void opened(Inbound newest, Introduction introduction, Optional<ConnectionPair> newPair) {
        synchronized (this) {
            admit(introduction);
            endPair();
            if (inbound != null) {
                inbound.abandon();
            }
            inbound = newest;
            pair = newPair.orElse(null);
            if (newPair.isPresent()) {
                isDown = false;
            }
            role = introduction.role();
            isRoleKnown = true;
            newest.belongTo(this, introduction);
            incomplete.opened(newest, process == introduction.process());
            hasAnswered = true;

            reading = false;
            process = introduction.process();
            told = introduction.address();
            hearsUs = false;
            heardAt = System.nanoTime();
            tell();
        }
        // It is there: connect to it now if we have not, and say that we hear it.
        sendQueue.nudge();
    }

    /// A whole frame came over a connection. False when that connection is not the newest.
    synchronized boolean heard(Inbound from) {
        if (closed || from != inbound) {
            return false;
        }
        heardAt = System.nanoTime();
        return true;
    }

    /// Begins or ends the reading of messages, which may take longer than a silence may.
    synchronized void reading(Inbound from, boolean begins) {
        if (from == inbound) {
            reading = begins;
            heardAt = System.nanoTime();
        }
    }

    synchronized void heardBeat(Inbound from, boolean hearing) {
        if (from == inbound) {
            hearsUs = hearing;
            tell();
        }
    }

    synchronized void closed(Inbound over) {
        incomplete.closed(over);
        if (over == inbound) {
            inbound = null;
            hearsUs = false;
            tell();
            endPair();
        }
    }

    private void endPair() {
        var over = pair;
        pair = null;
        if (over != null) {
            over.end();
        }
    }

    /// Silence makes no noise: to be called from time to time.
    ///
    /// @param isNeeded whether this node waits for the peer
    void watch(boolean isNeeded) {
        var open = transmitter;
        var hasBacklog = sendQueue.bytes() > 0 || open != null && open.hasUnfinished();
        throughput.note(System.nanoTime(), sentBytes.get(), hasBacklog);
        synchronized (this) {
            tell();
            if (unheardNanos() > KEEP_NANOS) {
                dropBegun();
            }
        }
        if (connected || isBanned || !isDirect()) {
            reachability.reset();
        } else {
            reachability.examine(unheardNanos() >= silenceNanos && !hearing(), isNeeded);
        }
    }

    synchronized boolean hearing() {
        return hearingNow();
    }

    /// How long we have not heard it.
    long unheardNanos() {
        return System.nanoTime() - heardAt;
    }

    /// The same, if it was ever connected.
    Optional<Duration> silence() {
        return wasConnected ? Optional.of(Duration.ofNanos(unheardNanos())) : Optional.empty();
    }

    /// Does not wait for a hint that is being told.
    boolean connected() {
        return connected;
    }

    boolean wasConnected() {
        return wasConnected;
    }

    /// A slow first connection is replaced, so for a moment no direction may work.
    boolean isConnecting() {
        if (!isDirect()) {
            return connected;
        }
        var isSlow = hasAnswered && !wasConnected && !isDown && !isBanned;
        return connected || !wasTried || isSlow || transmitter != null || hearing();
    }

    boolean isBanned() {
        return isBanned;
    }

    /// Ends the connection of a banned peer, and drops the messages for it.
    void ban(boolean isBanned) {
        this.isBanned = isBanned;
        if (!isBanned) {
            return;
        }
        synchronized (this) {
            bansUs = false;
            dropBegun();
            dropQueued();
            if (inbound != null) {
                inbound.abandon();
            }
        }
    }

    private void dropBegun() {
        unconfirmed.clear();
        incomplete.clear();
    }

    private void tellInterruption() {
        if (unconfirmed.has(Priority.BULK) || sendQueue.firstLength(Priority.BULK) >= 0) {
            receiver.interrupted(name);
        }
    }

    private void dropQueued() {
        var dropped = sendQueue.clear();
        lost.addAndGet(dropped);
        if (dropped > 0) {
            tellLoss();
        }
    }

    /// The connection to the peer has ended, with unknown loss. The messages that wait are dropped
    /// too: the node sends them again, behind the lost ones.
    void broke() {
        unconfirmed.broke();
        tellInterruption();
        lost.addAndGet(sendQueue.clear());
        tellLoss();
    }

    void tellLoss() {
        receiver.lost(name);
    }

    /// Tells nothing more.
    synchronized void close() {
        closed = true;
        connected = false;
        sendQueue.close();
        endPair();
        if (inbound != null) {
            inbound.abandon();
        }
    }

    LinkStatus.Peer status() {
        return new LinkStatus.Peer(
                connected(),
                sendQueue.bytes(),
                sent.get(),
                received.get(),
                sendQueue.refused() + lost.get(),
                sentBytes.get(),
                receivedBytes.get(),
                Transmitter.status(this),
                silence());
    }

    private boolean hearingNow() {
        var limit = pair == null ? silenceNanos : options.edgePace().silence().toNanos();
        return inbound != null && (reading || System.nanoTime() - heardAt < limit);
    }

    private void tell() {
        var now = hearingNow() && hearsUs;
        if (closed || now == connected) {
            return;
        }
        connected = now;
        if (now) {
            wasConnected = true;
            receiver.connected(name);
        } else {
            tellInterruption();
            // All of it is sent anew once the peer is back; until then it would only take memory.
            dropQueued();
            receiver.disconnected(name);
        }
    }
}
