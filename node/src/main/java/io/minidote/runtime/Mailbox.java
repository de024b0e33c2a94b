package io.minidote.runtime;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.link.ConsumerLock;
import io.minidote.link.Priority;
import io.minidote.replica.Input;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The queue of the replica's inputs, between all threads and the one that takes a turn.
///
/// Bounded: requests in number, peers' messages in bytes. Neither displaces the other, no peer
/// displaces other peers, and producers never wait. The node's own messages are bounded by their
/// producers.
public final class Mailbox {

    sealed interface Mail {
        /// @param count how many requests it contains
        /// @param isBrief whether each of them is done in microseconds
        record Request(Input.Request input, int count, boolean isBrief) implements Mail {}

        /// @param at when it came, by [System#nanoTime]
        /// @param canWait whether it needs no turn of its own
        record Message(Input.Received input, int bytes, long at, boolean canWait) implements Mail {
            /// The message as its sender would send it now: meanwhile its clock has gone on.
            Input.Received now() {
                var envelope = input.envelope();
                return envelope.message() instanceof PeerMessage.TimeOfDay time
                        ? new Input.Received(
                                new Envelope(
                                        envelope.from(),
                                        envelope.cluster(),
                                        time.after(Duration.ofNanos(System.nanoTime() - at))))
                        : input;
            }
        }

        /// An input from the node itself.
        ///
        /// @param incarnation the number of the incarnation that the input is for
        record Event(int incarnation, Input input) implements Mail {}
    }

    /// After this number of requests the consumer is woken: it begins while the rest are read.
    private static final int ENOUGH = 256;

    /// This number of brief requests counts as one other input.
    private static final int BRIEF_FOR_ONE = 8;

    /// If more are taken at a time, the rest moves to a new queue: adding references to an old
    /// object costs the garbage collector more.
    private static final int MANY = 32;

    /// Up to this number of brief requests, the thread that has read them is faster than a wake-up
    /// of the loop's thread.
    private static final int FEW = 200;

    /// After a take of more than [#FEW] requests, this number of takes are left to the loop's
    /// thread. Further requests are on their way then, and a thread in a turn would not read them.
    static final int AFTER_MANY = 4;

    /// The same as [#FEW], in bytes of messages.
    private static final int FEW_BYTES = 16 << 10;

    /// About the bytes that a frame takes in a message beside its own.
    private static final int FRAME_OVERHEAD = 8;

    /// Beyond this number of bytes of messages, urgent ones pass bulk data, as they do on the link.
    private static final int BACKLOG_BYTES = 1 << 20;

    private final int mostRequests;
    private final long mostBytes;
    private final ConsumerLock lock = new ConsumerLock();
    private Deque<Mail> mails = new ArrayDeque<>();

    /// The share of each peer in [#bytes]; peers without messages are absent.
    private final Map<ReplicaId, Long> held = new TreeMap<>();

    private int requests;

    /// How many mails contain them.
    private int mailed;

    /// How many requests and messages are not brief.
    private int lasting;

    private int messages;

    /// How many messages can wait for the next turn.
    private int patient;

    private long bytes;

    /// Whether an urgent message has come behind a backlog since the latest [#take].
    private boolean hasUrgentBehind;

    /// Whether requests passed messages in the latest [#take].
    private boolean overtook;

    /// The remaining takes of [#AFTER_MANY].
    private int leftToLoop;

    private long dropped;

    private boolean closed;

    public Mailbox(int mostRequests, long mostBytes) {
        this.mostRequests = mostRequests;
        this.mostBytes = mostBytes;
    }

    public enum Offer {
        TAKEN,
        FULL,
        CLOSED
    }

    /// Adds a request without waking the consumer: call [#nudge] after the last one.
    public Offer offer(Input.Request request) {
        var count = request instanceof Input.Updates updates ? updates.batch().size() : 1;
        var isBrief = isBrief(request);
        lock.lock();
        try {
            if (closed) {
                return Offer.CLOSED;
            }
            if (requests >= most(request)) {
                return Offer.FULL;
            }
            if ((requests + count) / ENOUGH > requests / ENOUGH) {
                lock.wake();
            }
            requests += count;
            mailed++;
            lasting += isBrief ? 0 : 1;
            mails.add(new Mail.Request(request, count, isBrief));
            return Offer.TAKEN;
        } finally {
            lock.unlock();
        }
    }

    private static boolean isBrief(Input.Request request) {
        return request instanceof Input.Updates updates && updates.batch().isBrief()
                || request instanceof Input.Update update && update.intent().facts().isBrief();
    }

    /// The thread that reads from a peer may carry out only these: merging a state takes seconds.
    private static boolean isBrief(Input.Received message) {
        return switch (message.envelope().message()) {
            case PeerMessage.Updates _,
                    PeerMessage.Brief _,
                    PeerMessage.Delivered _,
                    PeerMessage.AskForReport _,
                    PeerMessage.OfFailover _,
                    PeerMessage.Consensus _ ->
                    true;
            default -> false;
        };
    }

    /// Whether there is something that needs a turn.
    boolean isUrgent() {
        lock.lock();
        try {
            return mails.size() > patient;
        } finally {
            lock.unlock();
        }
    }

    /// Whether there is a request, or an input from the node itself.
    boolean hasMoreThanMessages() {
        lock.lock();
        try {
            return mails.size() > messages;
        } finally {
            lock.unlock();
        }
    }

    /// Whether there is something beside a few small updates and reports of peers.
    boolean hasMoreThanFewUpdates() {
        lock.lock();
        try {
            if (bytes > FEW_BYTES / 2) {
                return true;
            }
            for (var mail : mails) {
                if (!(mail instanceof Mail.Message message
                        && (message.canWait() || isRoutine(message.input())))) {
                    return true;
                }
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    private static boolean isRoutine(Input.Received received) {
        var message = received.envelope().message();
        return message instanceof PeerMessage.Updates
                || message instanceof PeerMessage.Brief
                || message instanceof PeerMessage.Delivered;
    }

    /// Whether there are only a few requests, all of them brief, and a few small messages, and the
    /// latest takes had few requests too.
    boolean hasOnlyFewAndBrief() {
        lock.lock();
        try {
            return lasting == 0
                    && leftToLoop == 0
                    && requests <= FEW
                    && bytes <= FEW_BYTES
                    && mailed + messages == mails.size();
        } finally {
            lock.unlock();
        }
    }

    /// Updates leave an eighth of the room to questions, so that a busy node can still report its
    /// status.
    private int most(Input.Request request) {
        return request instanceof Input.Update
                        || request instanceof Input.Updates
                        || request instanceof Input.Commit
                        || request instanceof Input.Strong
                ? mostRequests - mostRequests / 8
                : mostRequests;
    }

    /// Drops the message when it does not fit beside others: it will be asked for again. One is
    /// always taken, however large. A peer with messages here may not have more than is left for
    /// the others. So one peer that floods the mailbox fills half of it, and two fill a third each.
    /// Messages of Raft have a small reserve beyond that.
    ///
    /// The consumer is not woken, as for requests.
    public void offer(Input.Received message, int length) {
        var content = message.envelope().message();
        if (length > MessageQuota.LEAST
                && content instanceof PeerMessage.Updates updates
                && updates.frames().size() > 1) {
            offerInPortions(message.envelope(), updates);
        } else {
            offer(message, length, content instanceof PeerMessage.TimeOfDay);
        }
    }

    /// Divides a large message as its sender could have done, so that a turn need not take all of
    /// it.
    private void offerInPortions(Envelope envelope, PeerMessage.Updates updates) {
        var frames = updates.frames();
        var from = 0;
        var length = 0;
        for (var to = 1; to <= frames.size(); to++) {
            length += frames.get(to - 1).bytes().length() + FRAME_OVERHEAD;
            var isLast = to == frames.size();
            if (isLast || length >= MessageQuota.LEAST) {
                var portion =
                        new PeerMessage.Updates(
                                updates.origin(),
                                List.copyOf(frames.subList(from, to)),
                                isLast && updates.end());
                offer(
                        new Input.Received(
                                new Envelope(envelope.from(), envelope.cluster(), portion)),
                        length,
                        false);
                from = to;
                length = 0;
            }
        }
    }

    /// The same for a message that has come before: all it shows is that the peer is there.
    public void offerRepeated(Input.Received message, int length) {
        offer(message, length, true);
    }

    private void offer(Input.Received message, int length, boolean canWait) {
        lock.lock();
        try {
            var from = message.envelope().from();
            var mine = held.getOrDefault(from, 0L);
            var isRaft = message.envelope().message() instanceof PeerMessage.Consensus;
            var left = mostBytes - bytes - length + (isRaft ? mostBytes / 16 : 0);
            if (bytes > 0 && (left < 0 || mine > 0 && mine + length > left)) {
                dropped++;
            } else {
                hasUrgentBehind |= bytes > BACKLOG_BYTES && !isBulk(message);
                messages++;
                lasting += canWait || isBrief(message) ? 0 : 1;
                bytes += length;
                held.put(from, mine + length);
                patient += canWait ? 1 : 0;
                mails.add(new Mail.Message(message, length, System.nanoTime(), canWait));
            }
        } finally {
            lock.unlock();
        }
    }

    void put(int incarnation, Input input) {
        lock.lock();
        try {
            add(new Mail.Event(incarnation, input));
        } finally {
            lock.unlock();
        }
    }

    private void add(Mail mail) {
        mails.add(mail);
        lock.wake();
    }

    /// Wakes the consumer, or makes its next `take` return at once, even if the mailbox is empty.
    public void nudge() {
        lock.lock();
        try {
            lock.wake();
        } finally {
            lock.unlock();
        }
    }

    /// Waits until there is something to take, but no longer than this.
    ///
    /// @return false if the time is over
    boolean await(long nanos) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            return lock.await(nanos);
        } finally {
            lock.unlock();
        }
    }

    /// Takes what has come. Where something is left, [#await] does not wait.
    ///
    /// Under load one sync of the log is for all that is taken, so many brief requests are.
    ///
    /// Requests pass the messages beyond `mostBytes`: clients must not wait until this replica has
    /// caught up. They do so every second time only, so that peers have turns of their own.
    ///
    /// @param most how many at most, of brief requests eight times as many
    /// @param mostBytes how many bytes of messages at most, unless one is larger
    List<Mail> take(int most, long mostBytes) {
        lock.lock();
        try {
            if (hasUrgentBehind) {
                hasUrgentBehind = false;
                moveUrgentAhead();
            }
            var taken = new ArrayList<Mail>(Math.min(most, mails.size()));
            var passed = new ArrayList<Mail>(0);
            var takenBytes = 0L;
            var requestsBefore = requests;
            var left = (long) most * BRIEF_FOR_ONE;
            while (left > 0 && !mails.isEmpty()) {
                if (mails.getFirst()
                        instanceof Mail.Message(var input, var length, _, var canWait)) {
                    if (!passed.isEmpty() || takenBytes > 0 && takenBytes + length > mostBytes) {
                        if (overtook || mailed == 0) {
                            break;
                        }
                        passed.add(mails.removeFirst());
                        continue;
                    }
                    takenBytes += length;
                    messages--;
                    patient -= canWait ? 1 : 0;
                    lasting -= canWait || isBrief(input) ? 0 : 1;
                    bytes -= length;
                    held.computeIfPresent(
                            input.envelope().from(),
                            (_, mine) -> mine > length ? Long.valueOf(mine - length) : null);
                    left -= BRIEF_FOR_ONE;
                } else if (mails.getFirst() instanceof Mail.Request(_, var count, var isBrief)) {
                    requests -= count;
                    mailed--;
                    lasting -= isBrief ? 0 : 1;
                    left -= isBrief ? count : BRIEF_FOR_ONE;
                } else if (!passed.isEmpty() && isAboutConnection(mails.getFirst())) {
                    passed.add(mails.removeFirst());
                    continue;
                } else {
                    left -= BRIEF_FOR_ONE;
                }
                taken.add(mails.removeFirst());
            }
            leftToLoop = requestsBefore - requests > FEW ? AFTER_MANY : Math.max(0, leftToLoop - 1);
            overtook = !passed.isEmpty();
            while (!passed.isEmpty()) {
                mails.addFirst(passed.removeLast());
            }
            if (taken.size() > MANY) {
                mails = new ArrayDeque<>(mails);
            }
            if (!mails.isEmpty()) {
                lock.wake();
            }
            return taken;
        } finally {
            lock.unlock();
        }
    }

    private static boolean isBulk(Input.Received message) {
        return Priority.of(message.envelope().message()) == Priority.BULK;
    }

    /// Urgent messages keep their order, and pass no change of their own peer's connection.
    private void moveUrgentAhead() {
        var ahead = new ArrayDeque<Mail>(mails.size());
        var behind = new ArrayList<Mail>();
        var changed = new HashSet<String>();
        for (var mail : mails) {
            switch (mail) {
                case Mail.Event(_, Input.Connected(var peer)) -> changed.add(peer);
                case Mail.Event(_, Input.Disconnected(var peer)) -> changed.add(peer);
                default -> {}
            }
            var passes =
                    mail instanceof Mail.Message message
                            && !isBulk(message.input())
                            && !changed.contains(message.input().envelope().from().name());
            (passes ? ahead : behind).add(mail);
        }
        ahead.addAll(behind);
        mails = ahead;
    }

    /// Such an event keeps its place among the messages.
    private static boolean isAboutConnection(Mail mail) {
        return mail instanceof Mail.Event(_, var input)
                && (input instanceof Input.Connected || input instanceof Input.Disconnected);
    }

    /// Takes everything if [#hasOnlyFewAndBrief] still holds, else nothing.
    List<Mail> takeFewAndBrief() {
        lock.lock();
        try {
            return hasOnlyFewAndBrief() ? take(mails.size(), FEW_BYTES) : List.of();
        } finally {
            lock.unlock();
        }
    }

    /// Takes everything that has come.
    List<Mail> drain() {
        lock.lock();
        try {
            var all = List.copyOf(mails);
            mails.clear();
            held.clear();
            requests = 0;
            mailed = 0;
            lasting = 0;
            messages = 0;
            patient = 0;
            bytes = 0;
            return all;
        } finally {
            lock.unlock();
        }
    }

    /// Takes no more requests.
    void close() {
        lock.lock();
        try {
            closed = true;
            lock.wake();
        } finally {
            lock.unlock();
        }
    }

    /// The names of the peers whose messages wait here in a backlog.
    List<String> backlogged() {
        lock.lock();
        try {
            return bytes > BACKLOG_BYTES
                    ? held.keySet().stream().map(ReplicaId::name).toList()
                    : List.of();
        } finally {
            lock.unlock();
        }
    }

    /// How many requests wait.
    public int requests() {
        lock.lock();
        try {
            return requests;
        } finally {
            lock.unlock();
        }
    }

    /// How many bytes of messages wait.
    public long bytes() {
        lock.lock();
        try {
            return bytes;
        } finally {
            lock.unlock();
        }
    }

    /// Counts a message for which the process had no memory.
    public void countDropped() {
        lock.lock();
        try {
            dropped++;
        } finally {
            lock.unlock();
        }
    }

    /// How many messages did not fit.
    public long dropped() {
        lock.lock();
        try {
            return dropped;
        } finally {
            lock.unlock();
        }
    }
}
