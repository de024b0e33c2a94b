package io.minidote.runtime;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.link.ConsumerLock;
import io.minidote.link.Priority;
import io.minidote.replica.Input;
import io.minidote.turn.Mail;
import io.minidote.turn.RequestLine;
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

    /// After this number of requests the consumer is woken: it begins while the rest are read.
    private static final int ENOUGH = 256;

    /// A longer message of updates is divided.
    private static final int PORTION_BYTES = 16 << 10;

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

    private final RequestLine line;
    private final long mostBytes;
    private final ConsumerLock lock = new ConsumerLock();

    /// The messages and events.
    private Deque<Mail> mails = new ArrayDeque<>();

    /// The share of each peer in [#bytes]; peers without messages are absent.
    private final Map<ReplicaId, Long> held = new TreeMap<>();

    /// How many events may pass messages.
    private int passing;

    /// How many messages are not brief.
    private int lasting;

    private int messages;

    /// How many messages can wait for the next turn.
    private int patient;

    private long bytes;

    /// Whether an urgent message has come behind a backlog since the latest [#take].
    private boolean hasUrgentBehind;

    /// The remaining takes of [#AFTER_MANY].
    private int leftToLoop;

    private long dropped;

    private boolean closed;

    public Mailbox(int mostRequests, long mostBytes) {
        line = new RequestLine(mostRequests);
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
        try (var _ = lock.hold()) {
            if (closed) {
                return Offer.CLOSED;
            }
            if (!line.hasRoom(request)) {
                return Offer.FULL;
            }
            if ((line.requests() + count) / ENOUGH > line.requests() / ENOUGH) {
                lock.wake();
            }
            line.add(new Mail.Request(request, count, isBrief));
            return Offer.TAKEN;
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
                    PeerMessage.Slice _,
                    PeerMessage.Delivered _,
                    PeerMessage.Report _,
                    PeerMessage.AskForReport _,
                    PeerMessage.OfFailover _,
                    PeerMessage.Consensus _ ->
                    true;
            default -> false;
        };
    }

    /// Whether there is something that needs a turn.
    boolean isUrgent() {
        try (var _ = lock.hold()) {
            return !line.isEmpty() || mails.size() > patient;
        }
    }

    /// Whether there is a request, or an input from the node itself.
    boolean hasMoreThanMessages() {
        try (var _ = lock.hold()) {
            return !line.isEmpty() || mails.size() > messages;
        }
    }

    /// Whether there is something beside a few small updates and reports of peers.
    boolean hasMoreThanFewUpdates() {
        try (var _ = lock.hold()) {
            if (!line.isEmpty() || bytes > FEW_BYTES / 2) {
                return true;
            }
            for (var mail : mails) {
                if (!(mail instanceof Mail.Message message
                        && (message.canWait() || isRoutine(message.input())))) {
                    return true;
                }
            }
            return false;
        }
    }

    private static boolean isRoutine(Input.Received received) {
        var message = received.envelope().message();
        return message instanceof PeerMessage.Updates
                || message instanceof PeerMessage.Brief
                || message instanceof PeerMessage.Slice
                || message instanceof PeerMessage.Delivered
                || message instanceof PeerMessage.Report;
    }

    /// Whether there are only a few requests, all of them brief, and a few small messages, and the
    /// latest takes had few requests too.
    boolean hasOnlyFewAndBrief() {
        try (var _ = lock.hold()) {
            return lasting == 0
                    && leftToLoop == 0
                    && line.isBrief()
                    && line.requests() <= FEW
                    && bytes <= FEW_BYTES
                    && messages == mails.size();
        }
    }

    /// Whether three quarters of the room for requests are taken.
    public boolean isCrowded() {
        try (var _ = lock.hold()) {
            return line.isCrowded();
        }
    }

    /// Drops the message when it does not fit beside others: it will be asked for again. One is
    /// always taken, however large. A peer with messages here may not have more than is left for
    /// the others. So one peer that floods the mailbox fills half of it, and two fill a third each.
    /// Messages of Raft have a small reserve beyond that.
    ///
    /// The consumer is not woken, as for requests.
    public void offer(Input.Received message, int length) {
        var content = message.envelope().message();
        if (length > PORTION_BYTES
                && content instanceof PeerMessage.Updates updates
                && updates.frames().size() > 1) {
            offerInPortions(message.envelope(), updates);
        } else {
            offer(
                    message,
                    length,
                    content instanceof PeerMessage.TimeOfDay
                            || content instanceof PeerMessage.Report report && report.isIdle());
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
            if (isLast || length >= PORTION_BYTES) {
                var portion =
                        new PeerMessage.Updates(
                                updates.origin(),
                                List.copyOf(frames.subList(from, to)),
                                isLast && updates.end(),
                                updates.isForwarded(),
                                updates.run());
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
        try (var _ = lock.hold()) {
            var from = message.envelope().from();
            var mine = held.getOrDefault(from, 0L);
            var isRaft = message.envelope().message() instanceof PeerMessage.Consensus;
            var left = mostBytes - bytes - length + (isRaft ? mostBytes / 16 : 0);
            if (bytes > 0 && (left < 0 || mine > 0 && mine + length > left)) {
                dropped++;
            } else {
                hasUrgentBehind |= bytes > BACKLOG_BYTES && !isBulk(message);
                add(new Mail.Message(message, length, System.nanoTime(), canWait));
            }
        }
    }

    void put(int incarnation, Input input) {
        try (var _ = lock.hold()) {
            add(new Mail.Event(incarnation, input));
            lock.wake();
        }
    }

    private void add(Mail mail) {
        if (mail.isOfClient()) {
            line.add(mail);
        } else {
            mails.add(mail);
            count(mail, 1);
        }
    }

    private void count(Mail mail, int sign) {
        if (mail instanceof Mail.Message(var input, var length, _, var canWait)) {
            messages += sign;
            patient += canWait ? sign : 0;
            lasting += canWait || isBrief(input) ? 0 : sign;
            bytes += (long) sign * length;
            var from = input.envelope().from();
            if (held.merge(from, (long) sign * length, Long::sum) == 0) {
                held.remove(from);
            }
        } else if (!mail.isOfPeer()) {
            passing += sign;
        }
    }

    /// Wakes the consumer, or makes its next `take` return at once, even if the mailbox is empty.
    public void nudge() {
        try (var _ = lock.hold()) {
            lock.wake();
        }
    }

    /// Waits until there is something to take, but no longer than this.
    ///
    /// @return false if the time is over
    boolean await(long nanos) throws InterruptedException {
        try (var _ = lock.holdInterruptibly()) {
            return lock.await(nanos);
        }
    }

    /// Takes what has come. Where something is left, [#await] does not wait.
    ///
    /// Under load one sync of the log is for all that is taken, so many brief requests are.
    ///
    /// Messages and events come first. Requests and the node's events pass the messages that are
    /// left: clients must not wait until this replica has caught up.
    ///
    /// @param most the maximum of messages, and that for [RequestLine#take]
    /// @param mostBytes how many bytes of messages at most, unless one is larger
    List<Mail> take(int most, long mostBytes) {
        try (var _ = lock.hold()) {
            if (hasUrgentBehind) {
                hasUrgentBehind = false;
                moveUrgentAhead();
            }
            var taken = takeMessages(most, mostBytes);
            leftToLoop = line.take(most, taken) > FEW ? AFTER_MANY : Math.max(0, leftToLoop - 1);
            if (!mails.isEmpty() || !line.isEmpty()) {
                lock.wake();
            }
            return taken;
        }
    }

    private List<Mail> takeMessages(int most, long mostBytes) {
        var taken = new ArrayList<Mail>();
        var passed = new ArrayList<Mail>(0);
        var takenBytes = 0L;
        while (!mails.isEmpty() && (passed.isEmpty() || passing > 0)) {
            var mail = mails.removeFirst();
            var length = mail instanceof Mail.Message message ? message.bytes() : 0;
            var fits = taken.size() < most && (takenBytes == 0 || takenBytes + length <= mostBytes);
            if (passed.isEmpty() && fits || !mail.isOfPeer()) {
                takenBytes += length;
                count(mail, -1);
                taken.add(mail);
            } else {
                passed.add(mail);
            }
        }
        while (!passed.isEmpty()) {
            mails.addFirst(passed.removeLast());
        }
        return taken;
    }

    /// Returns the mail for which a turn had no time. The loop's thread continues with it.
    ///
    /// @param handled the other mail of that turn
    void putBack(List<Mail> left, List<Mail> handled) {
        try (var _ = lock.hold()) {
            for (var mail : left.reversed()) {
                if (mail.isOfClient()) {
                    line.putBack(mail);
                } else {
                    mails.addFirst(mail);
                    count(mail, 1);
                }
            }
            line.noteServed(handled);
            leftToLoop = AFTER_MANY;
            lock.wake();
        }
    }

    /// Keeps the mail of a request's client back, or lets it continue.
    void pause(Mail request, boolean pauses) {
        try (var _ = lock.hold()) {
            if (pauses) {
                line.pause(request);
            } else {
                line.resume(request);
                lock.wake();
            }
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

    /// Takes everything if [#hasOnlyFewAndBrief] still holds, else nothing.
    List<Mail> takeFewAndBrief() {
        try (var _ = lock.hold()) {
            return hasOnlyFewAndBrief() ? take(Integer.MAX_VALUE, FEW_BYTES) : List.of();
        }
    }

    /// Takes everything that has come.
    List<Mail> drain() {
        try (var _ = lock.hold()) {
            var all = takeMessages(Integer.MAX_VALUE, Long.MAX_VALUE);
            line.takeAll(all);
            return all;
        }
    }

    /// Takes all mail of clients.
    List<Mail> drainRequests() {
        try (var _ = lock.hold()) {
            var all = new ArrayList<Mail>();
            line.takeAll(all);
            return all;
        }
    }

    /// Takes no more requests.
    void close() {
        try (var _ = lock.hold()) {
            closed = true;
            lock.wake();
        }
    }

    /// The names of the peers whose messages wait here in a backlog.
    List<String> backlogged() {
        try (var _ = lock.hold()) {
            return bytes > BACKLOG_BYTES
                    ? held.keySet().stream().map(ReplicaId::name).toList()
                    : List.of();
        }
    }

    /// How many requests wait.
    public int requests() {
        try (var _ = lock.hold()) {
            return line.requests();
        }
    }

    /// How many bytes of messages wait.
    public long bytes() {
        try (var _ = lock.hold()) {
            return bytes;
        }
    }

    /// Counts a message for which the process had no memory.
    public void countDropped() {
        try (var _ = lock.hold()) {
            dropped++;
        }
    }

    /// How many messages did not fit.
    public long dropped() {
        try (var _ = lock.hold()) {
            return dropped;
        }
    }
}
