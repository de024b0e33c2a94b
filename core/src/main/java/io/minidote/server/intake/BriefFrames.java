package io.minidote.server.intake;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Expansion;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.BriefCodec;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Inbox;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.integrity.FalseHistories;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/// Restores whole frames from brief ones.
///
/// A brief frame waits for the transactions that it depends on, and later frames of the same origin
/// wait behind it. If the clock of such a transaction is no longer cached, the whole frame is
/// requested. All waiting frames take at most a quarter of `limit.waiting`. Others are dropped, and
/// sent again like any lost message.
final class BriefFrames {

    private record Held(ReplicaId from, Frame frame, int run, boolean isWhole) {}

    private enum Outcome {
        /// It was restored and handed on.
        DONE,
        WAITS,
        /// It is a duplicate, malformed or of another run, or an earlier frame of its origin is
        /// missing.
        USELESS
    }

    private final Settings settings;
    private final Contents data;
    private final ReplicaOutput output;
    private final Inbox inbox;
    private final FalseHistories histories;
    private final BiPredicate<ReplicaId, Frame> receive;

    /// The waiting frames by origin, in its order; no queue is empty.
    private final Map<ReplicaId, Deque<Held>> held = new TreeMap<>();

    private long heldBytes;

    /// The latest frame of each origin that was requested whole.
    private final Map<ReplicaId, Long> asked = new TreeMap<>();

    /// The event that the first waiting frame of each origin lacked when it was last tried.
    private final Map<ReplicaId, Dot> lacked = new TreeMap<>();

    private long malformed;

    private boolean isInterrupted;

    /// Whether any frame of the current message was new.
    private boolean fresh;

    /// @param receive takes in a whole frame from a peer, and returns whether it was new
    BriefFrames(
            Settings settings,
            Contents data,
            ReplicaOutput output,
            Inbox inbox,
            FalseHistories histories,
            BiPredicate<ReplicaId, Frame> receive) {
        this.histories = histories;
        this.settings = settings;
        this.data = data;
        this.output = output;
        this.inbox = inbox;
        this.receive = receive;
    }

    long heldBytes() {
        return heldBytes;
    }

    long malformed() {
        return malformed;
    }

    /// Whether frames of `origin` wait for a transaction that has yet to arrive. The events of a
    /// forgotten replica may be accepted only for a whole frame, so they don't count.
    boolean waits(ReplicaId origin) {
        var dot = held.containsKey(origin) ? lacked.get(origin) : null;
        return dot != null
                && (isInterrupted || inbox.tail(dot.replica()).counter() < dot.counter())
                && !data.membership().isForgotten(dot.replica());
    }

    /// Whether the limit of a step has ended the latest [#retry].
    boolean isInterrupted() {
        return isInterrupted;
    }

    /// @return whether any of them was new and has been taken in
    boolean receive(ReplicaId from, PeerMessage.Brief brief) {
        fresh = false;
        for (var frame : brief.frames()) {
            var one = new Held(from, frame, brief.run(), false);
            var outcome = held.containsKey(frame.first().replica()) ? Outcome.WAITS : expand(one);
            if (outcome == Outcome.WAITS) {
                var _ = hold(one);
            }
        }
        return fresh;
    }

    /// Lets a whole frame wait, if earlier frames of its origin do. An origin sends both forms.
    ///
    /// @return whether the frame waits here
    boolean holdBehind(ReplicaId from, Frame whole, int run) {
        var first = whole.first();
        var isBehind =
                held.containsKey(first.replica())
                        && first.counter() > inbox.tail(first.replica()).counter() + 1;
        return isBehind && hold(new Held(from, whole, run, true));
    }

    /// @return whether there was room
    private boolean hold(Held one) {
        var bytes = one.frame().weight();
        if (heldBytes + bytes > settings.limits().waitingBytes() / 4) {
            return false;
        }
        heldBytes += bytes;
        held.computeIfAbsent(one.frame().first().replica(), _ -> new ArrayDeque<>()).add(one);
        return true;
    }

    /// Tries the waiting frames again, after others were taken in.
    void retry() {
        isInterrupted = false;
        for (var before = -1L; !held.isEmpty() && before != heldBytes; ) {
            before = heldBytes;
            List.copyOf(held.keySet()).forEach(this::retry);
        }
    }

    private void retry(ReplicaId origin) {
        var queue = held.getOrDefault(origin, new ArrayDeque<>());
        while (!queue.isEmpty()
                && !isInterrupted
                && (data.membership().isForgotten(origin)
                        || expand(queue.peek()) != Outcome.WAITS)) {
            heldBytes -= queue.remove().frame().weight();
            isInterrupted = !inbox.mayDeliverWaiting();
        }
        if (queue.isEmpty()) {
            held.remove(origin);
            asked.remove(origin);
            lacked.remove(origin);
        }
    }

    private Outcome expand(Held one) {
        var frame = one.frame();
        var tail = inbox.tail(frame.first().replica());
        if (frame.last() <= tail.counter()
                || frame.first().counter() > tail.counter() + 1
                || !histories.continues(one.from(), frame.first(), one.run())) {
            return Outcome.USELESS;
        }
        if (one.isWhole()) {
            fresh |= receive.test(one.from(), frame);
            return Outcome.DONE;
        }
        return switch (BriefCodec.expand(frame, tail, inbox::past)) {
            case Decoded.Malformed<Expansion> why -> {
                if (malformed++ == 0) {
                    output.note("a frame in brief made no sense and was dropped: " + why);
                }
                yield Outcome.USELESS;
            }
            case Decoded.Value<Expansion>(Expansion.Whole(var whole)) -> {
                fresh |= receive.test(one.from(), whole);
                yield Outcome.DONE;
            }
            case Decoded.Value<Expansion>(Expansion.Lacks(var dot)) -> {
                lacked.put(frame.first().replica(), dot);
                if (inbox.tail(dot.replica()).counter() >= dot.counter()) {
                    askForWhole(one);
                }
                yield Outcome.WAITS;
            }
        };
    }

    private void askForWhole(Held one) {
        var first = one.frame().first();
        var before = asked.put(first.replica(), first.counter());
        if (before == null || before != first.counter()) {
            output.send(one.from().name(), new PeerMessage.Pull(first.replica(), first.counter()));
        }
    }
}
