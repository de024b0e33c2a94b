package io.minidote.server.intake;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.SliceContent;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.codec.SliceCodec;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Inbox;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.exchange.ScopeRules;
import io.minidote.server.integrity.FalseHistories;
import io.minidote.transaction.Transaction;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Turns the slices that a scoped edge receives into frames, and has them delivered in their order.
///
/// Foreign events become frames without effects, so the log, the clocks and a replay need no other
/// rules. These _skips_ and the filtered transactions are [marked][Tagged#isFiltered], and no
/// replica with all data accepts them.
final class SliceApplier {

    /// The latest slice of a sender.
    private record Chain(ReplicaId sender, int number, VectorClock end) {}

    /// The maximum number of slices of a sender that wait for an earlier one.
    private static final int MOST_EARLY = 16;

    private final int messageBytes;
    private final Contents data;
    private final Inbox inbox;
    private final ReplicaOutput output;
    private final Exchange exchange;
    private final ScopeRules rules;
    private final FalseHistories histories;
    private final BiPredicate<ReplicaId, Frame> receive;

    /// By the names of the senders.
    private final Map<String, Chain> chains = new TreeMap<>();

    /// The slices that have overtaken the one before them, by sender and number. Without them a
    /// link that reorders would deliver one slice for each probe.
    private final Map<String, SequencedMap<Integer, PeerMessage.Slice>> early = new TreeMap<>();

    private long malformed;

    /// @param receive takes in a frame of a peer, and returns whether it was new
    SliceApplier(
            ExchangeLimits limits,
            Contents data,
            Inbox inbox,
            ReplicaOutput output,
            Exchange exchange,
            FalseHistories histories,
            BiPredicate<ReplicaId, Frame> receive) {
        messageBytes = limits.messageBytes();
        this.data = data;
        this.inbox = inbox;
        this.output = output;
        this.exchange = exchange;
        rules = exchange.scopes();
        this.histories = histories;
        this.receive = receive;
    }

    long malformed() {
        return malformed;
    }

    void receive(ReplicaId from, PeerMessage.Slice message) {
        var waiting = early.computeIfAbsent(from.name(), _ -> new LinkedHashMap<>());
        if (base(from, message) == null) {
            if (message.content().length() <= 2 * messageBytes) {
                waiting.put(message.number(), message);
            }
            if (waiting.size() > MOST_EARLY) {
                waiting.pollFirstEntry();
            }
            exchange.slices().received(from, data.delivered(), false);
            return;
        }
        for (var next = message; next != null; next = waiting.remove(next.number() + 1)) {
            receiveInOrder(from, next);
        }
    }

    /// Applies a slice up to its first frame that is refused. The sender's next probe shows what is
    /// missing.
    private void receiveInOrder(ReplicaId from, PeerMessage.Slice message) {
        var slice = read(from, message);
        var before = data.delivered();
        if (slice != null && before.covers(slice.since()) && continues(from, slice)) {
            apply(from, message, slice);
        }
        exchange.slices().received(from, before, slice != null && slice.steps().isEmpty());
    }

    private void apply(ReplicaId from, PeerMessage.Slice message, SliceContent slice) {
        // A skipped event may be later than the step that follows it.
        inbox.follow(message.time());
        for (var step : slice.steps()) {
            if (!skipTo(from, step.before(), step.tagged().time())
                    || !deliver(from, step.tagged())) {
                return;
            }
        }
        var _ = skipTo(from, slice.upTo(), message.time());
    }

    /// The clock against which a slice is encoded; null if the slice before it is missing.
    private @Nullable VectorClock base(ReplicaId from, PeerMessage.Slice message) {
        if (message.scope().isPresent()) {
            return VectorClock.EMPTY;
        }
        var chain = chains.get(from.name());
        return chain != null
                        && chain.sender().equals(from)
                        && chain.number() + 1 == message.number()
                ? chain.end()
                : null;
    }

    private @Nullable SliceContent read(ReplicaId from, PeerMessage.Slice message) {
        var base = base(from, message);
        var slice = base == null ? null : value(SliceCodec.read(message.content(), base));
        if (slice != null) {
            chains.put(from.name(), new Chain(from, message.number(), slice.upTo()));
        }
        return slice;
    }

    private <T> @Nullable T value(Decoded<T> decoded) {
        if (decoded instanceof Decoded.Value<T>(var value)) {
            return value;
        }
        if (malformed++ == 0) {
            output.note("a slice made no sense and was dropped: " + decoded);
        }
        return null;
    }

    private boolean continues(ReplicaId from, SliceContent slice) {
        var runs = slice.runs().iterator();
        return slice.since().lacking(slice.upTo()).replicas().stream()
                .allMatch(origin ->
                        histories.continues(
                                from, new Dot(origin, slice.since().get(origin) + 1), runs.next()));
    }

    /// A skip claims no more dependencies than the frame before it.
    private boolean skipTo(ReplicaId from, VectorClock clock, HybridTime time) {
        for (var origin : data.delivered().lacking(clock).replicas()) {
            while (data.head(origin).counter() < clock.get(origin)) {
                var head = data.head(origin);
                var after = head.after().with(origin, head.counter());
                var skip =
                        new Tagged<Transaction>(
                                new Dot(origin, head.counter() + 1),
                                (int) Math.min(clock.get(origin) - head.counter(), Frame.MAX_DOTS),
                                after,
                                after,
                                // The time of the group's last transaction decides about expiry.
                                data.strong().isOrigin(origin) ? head.time() : time,
                                Tagged.SKIPPED,
                                new Transaction.Changes(List.of()));
                if (rules.staysWhole(origin) || !take(from, skip)) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean deliver(ReplicaId from, Tagged<Bytes> step) {
        if (data.delivered().contains(step.last())) {
            return true;
        }
        var origin = step.first().replica();
        var head = data.head(origin);
        var payload = value(FrameCodec.readParts(List.of(step.payload()), step.dots()));
        if (payload == null
                || head.counter() != step.first().counter() - 1
                || !step.after().covers(head.after())) {
            return false;
        }
        var tagged = step.with(payload);
        return rules.staysWhole(origin)
                ? !tagged.isFiltered() && take(from, tagged)
                : take(from, tagged.filtered());
    }

    private boolean take(ReplicaId from, Tagged<Transaction> tagged) {
        return receive.test(from, FrameCodec.write(tagged, data.head(tagged.first().replica())))
                && data.delivered().contains(tagged.last());
    }
}
