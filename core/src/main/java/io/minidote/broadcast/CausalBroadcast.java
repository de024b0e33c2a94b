package io.minidote.broadcast;

import io.minidote.base.Decoded;
import io.minidote.base.Invariant;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Decides when a transaction may be delivered: once, after all before it from its origin, and only
/// when everything in its `after` has been delivered here.
///
/// A transaction that arrives early waits in the queue of its origin. The first one of a queue is
/// indexed by the first dot that it lacks, so the delivery of that dot finds it at once. The queues
/// together hold at most `limit` bytes. Transactions beyond that are dropped and requested again.
/// That can't block delivery, because a deliverable transaction never waits.
///
/// A queue leaves a quarter of the room that it finds. Otherwise the backlog of one origin would
/// take all of it, and each dependency between two others would cost a further request.
///
/// Follows the causal broadcast of Birman, Schiper and Stephenson (1991), with transactions that
/// take several dots in place of single messages.
public final class CausalBroadcast<P> {

    /// The result of a frame's arrival.
    public enum Receipt {
        DELIVERED,
        WAITING,
        DUPLICATE,
        /// An earlier transaction of the same origin is missing, so the frame cannot be read yet.
        GAP,
        /// It would have to wait, and the queues are full.
        NO_ROOM,
        /// The [filter][#admitOnly] or the [check][#checkTwice] does not let it in.
        REFUSED,
        /// It has not seen the stable events, so its origin has lost events that it had reported.
        UNSEEN_STABLE,
        /// Its origin had other events under the dots that it depends on.
        OTHER_PAST,
        MALFORMED
    }

    /// Decodes a frame, given the end of its origin's stream before it.
    public interface Reader<P> {
        Decoded<Tagged<P>> read(Frame frame, Head before);
    }

    /// Knows the history that new transactions have to fit.
    public interface History<P> {
        /// The events that each further transaction of an origin must have seen.
        VectorClock mustHaveSeen(ReplicaId origin);

        /// The [Tagged#runs] of the next transaction of this replica.
        int nextRuns(ReplicaId self);

        /// Whether the next transaction of an origin depends on the very events that are delivered
        /// here under the dots of its `after`.
        boolean hasPastOf(Tagged<P> tagged);

        void taken(Tagged<P> tagged);

        /// The end of an origin's stream has moved by a merge or a drop.
        void moved(ReplicaId origin);
    }

    /// A transaction that may be applied, with its bytes for the log.
    ///
    /// @param head the end of its origin's stream after it
    public record Delivery<P>(Frame frame, Tagged<P> tagged, Head head) {

        Delivery(Frame frame, Tagged<P> tagged) {
            this(frame, tagged, Head.of(tagged));
        }
    }

    /// A frame that has arrived and is not taken in yet.
    ///
    /// @param before the end of its origin's stream before it; empty if it has not been read
    /// @param read the transaction in it, if `before` is there
    public record Arrival<P>(Frame frame, Optional<Head> before, Optional<Delivery<P>> read) {

        /// A frame that is read when it is taken in.
        public static <P> Arrival<P> unread(Frame frame) {
            return new Arrival<>(frame, Optional.empty(), Optional.empty());
        }
    }

    /// The waiting transactions of one origin, in its order.
    private final class Queue {
        private final Deque<Delivery<P>> deliveries = new ArrayDeque<>();
        private long bytes;

        Tagged<P> first() {
            return deliveries.getFirst().tagged();
        }

        void add(Delivery<P> delivery) {
            deliveries.add(delivery);
            count(delivery.frame().weight());
        }

        Delivery<P> remove() {
            var first = deliveries.remove();
            count(-first.frame().weight());
            return first;
        }

        private void count(long more) {
            bytes += more;
            waitingBytes += more;
        }
    }

    private final Reader<P> reader;
    private final History<P> history;
    private final long limit;

    private VectorClock delivered;

    /// Of each origin, the latest transaction delivered.
    private final Map<ReplicaId, Head> heads = new HashMap<>(); // iterated only to be sorted

    /// Of each origin, the latest transaction taken in, delivered or waiting.
    private final Map<ReplicaId, Head> tails = new HashMap<>(); // never iterated

    /// The waiting transactions by origin; no queue is empty.
    private final Map<ReplicaId, Queue> queues = new TreeMap<>();

    /// The origins whose first waiting transaction lacks events: by the replica of these events,
    /// and the counter that it needs.
    private final Map<ReplicaId, TreeMap<Long, List<ReplicaId>>> lacking =
            new HashMap<>(); // iterated only to take one out of all

    /// The origins whose first waiting transaction lacks nothing.
    private final Deque<ReplicaId> ready = new ArrayDeque<>();

    private BooleanSupplier hasTime = () -> true;
    private final DependencyCache dependencyCache = new DependencyCache();
    private long waitingBytes;
    private String malformed = "";
    private Predicate<Tagged<P>> admits = _ -> true;
    private Predicate<Tagged<P>> passes = _ -> true;

    /// @param heads the end of each origin's stream when this replica stopped
    /// @param limit maximum bytes of waiting transactions
    public CausalBroadcast(
            Map<ReplicaId, Head> heads, Reader<P> reader, History<P> history, long limit) {
        this.history = history;
        this.reader = reader;
        this.limit = limit;
        this.heads.putAll(heads);
        tails.putAll(heads);
        var clock = VectorClock.EMPTY;
        for (var each : heads.entrySet()) {
            clock = clock.with(each.getKey(), each.getValue().counter());
        }
        delivered = clock;
    }

    /// From now on, takes in only those transactions of peers that pass a filter.
    public void admitOnly(Predicate<Tagged<P>> filter) {
        admits = filter;
    }

    /// From now on, transactions of peers must pass a check when they are taken in, and again when
    /// their wait ends.
    public void checkTwice(Predicate<Tagged<P>> check) {
        passes = check;
    }

    /// From now on, delivers waiting transactions only while a condition holds. The others remain
    /// for [#deliverWaiting].
    public void deliverWaitingWhile(BooleanSupplier condition) {
        hasTime = condition;
    }

    /// Whether a waiting transaction lacks nothing.
    public boolean hasDeliverable() {
        return !ready.isEmpty();
    }

    /// Everything delivered here.
    public VectorClock delivered() {
        return delivered;
    }

    public Head head(ReplicaId origin) {
        return heads.getOrDefault(origin, Head.START);
    }

    public NavigableMap<ReplicaId, Head> heads() {
        return new TreeMap<>(heads);
    }

    /// Drops the clock in the head of a retired origin. No frame builds on it any more.
    public void dropDependencies(ReplicaId origin) {
        heads.computeIfPresent(
                origin, (_, head) -> new Head(head.counter(), VectorClock.EMPTY, head.time()));
        tails.computeIfPresent(origin, (_, _) -> head(origin));
    }

    /// Everything taken in here, delivered or waiting.
    public VectorClock taken() {
        var taken = delivered;
        for (var origin : queues.keySet()) {
            taken = taken.with(origin, taken(origin));
        }
        return taken;
    }

    private long taken(ReplicaId origin) {
        return tail(origin).counter();
    }

    /// The latest transaction of `origin` taken in here, delivered or waiting.
    public Head tail(ReplicaId origin) {
        return tails.getOrDefault(origin, Head.START);
    }

    /// The `after` of the transaction that ends at `last`, if it was taken in recently.
    public Optional<VectorClock> past(Dot last) {
        var tail = tail(last.replica());
        return tail.counter() == last.counter()
                ? Optional.of(tail.after())
                : dependencyCache.get(last);
    }

    /// Forgets the dependencies that no future transaction can name.
    public void stabilize(VectorClock stable) {
        dependencyCache.stabilize(stable);
    }

    public long waitingBytes() {
        return waitingBytes;
    }

    /// Whether a transaction of `origin` waits for others.
    public boolean waits(ReplicaId origin) {
        return queues.containsKey(origin);
    }

    /// The waiting transactions of `origin`, in its order.
    public List<Tagged<P>> waitingOf(ReplicaId origin) {
        return waits(origin)
                ? queue(origin).deliveries.stream().map(Delivery::tagged).toList()
                : List.of();
    }

    public int waiting() {
        return queues.values().stream().mapToInt(queue -> queue.deliveries.size()).sum();
    }

    /// The reason why the latest malformed frame was refused.
    public String malformed() {
        return malformed;
    }

    /// Tags a transaction of this replica; [#deliver] it next.
    public Tagged<P> tag(ReplicaId self, int dots, VectorClock seen, HybridTime time, P payload) {
        var first = new Dot(self, delivered.get(self) + 1);
        return new Tagged<>(first, dots, delivered, seen, time, history.nextRuns(self), payload);
    }

    /// Delivers a transaction of this replica, or one from its log. It must be the next of its
    /// origin, and lack nothing.
    public void deliver(Tagged<P> tagged) {
        var origin = tagged.first().replica();
        Invariant.check(
                taken(origin) == tagged.first().counter() - 1,
                "%s would leave a gap after %s",
                tagged.first(),
                taken(origin));
        Invariant.check(
                delivered.covers(tagged.after()),
                "%s needs %s, but only %s was delivered",
                tagged.first(),
                tagged.after(),
                delivered);
        var head = Head.of(tagged);
        takeIn(tagged, head);
        advance(tagged, head);
    }

    private void takeIn(Tagged<P> tagged, Head head) {
        tails.put(tagged.first().replica(), head);
        dependencyCache.add(tagged);
        history.taken(tagged);
    }

    /// Continues from the clock of a merged state, wherever that is further. Waiting transactions
    /// that it covers are dropped; call [#resume] next.
    ///
    /// @param others of each origin, the latest transaction in that state
    public void merge(NavigableMap<ReplicaId, Head> others) {
        others.forEach((origin, head) -> {
            if (head.counter() > delivered.get(origin)) {
                delivered = delivered.with(origin, head.counter());
                heads.put(origin, head);
                dropCovered(origin, head);
                history.moved(origin);
            }
        });
    }

    private void dropCovered(ReplicaId origin, Head head) {
        var queue = queues.getOrDefault(origin, new Queue());
        while (queue.bytes > 0 && queue.first().first().counter() != head.counter() + 1) {
            var _ = queue.remove();
        }
        if (queue.bytes == 0) {
            queues.remove(origin);
            tails.put(origin, head);
        }
    }

    /// Delivers the transactions that became deliverable by a [#merge], in order.
    public void resume(Consumer<Delivery<P>> deliver) {
        lacking.clear();
        ready.clear();
        queues.keySet().forEach(this::wake);
        deliverWaiting(deliver);
    }

    /// Decodes consecutive frames of one origin before [#receive], so that the receiver can fetch
    /// all their objects from memory together.
    public List<Arrival<P>> read(List<Frame> frames) {
        var arrivals = new ArrayList<Arrival<P>>(frames.size());
        var before = frames.isEmpty() ? Head.START : tail(frames.getFirst().first().replica());
        for (var frame : frames) {
            if (frame.first().counter() == before.counter() + 1
                    && reader.read(frame, before) instanceof Decoded.Value<Tagged<P>>(var tagged)) {
                var delivery = new Delivery<>(frame, tagged);
                arrivals.add(new Arrival<>(frame, Optional.of(before), Optional.of(delivery)));
                before = delivery.head();
            } else {
                arrivals.add(Arrival.unread(frame));
            }
        }
        return arrivals;
    }

    /// Takes in a frame from a peer, and delivers all transactions that are then deliverable, in
    /// order.
    ///
    /// @param mayWait maximum bytes of waiting transactions, if that is less than the limit
    public Receipt receive(Arrival<P> arrival, long mayWait, Consumer<Delivery<P>> deliver) {
        var frame = arrival.frame();
        var origin = frame.first().replica();
        var tail = tail(origin);
        if (frame.last() <= tail.counter()) {
            return Receipt.DUPLICATE;
        }
        if (frame.first().counter() > tail.counter() + 1) {
            return Receipt.GAP;
        }
        if (frame.first().counter() <= tail.counter()) {
            malformed =
                    "%s…%d begins inside a transaction that ends at %d"
                            .formatted(frame.first(), frame.last(), tail.counter());
            return Receipt.MALFORMED;
        }
        if (arrival.read().isPresent() && arrival.before().get() == tail) {
            return take(arrival.read().get(), mayWait, deliver);
        }
        return switch (reader.read(frame, tail)) {
            case Decoded.Malformed<Tagged<P>> reason -> {
                malformed = frame.first() + " " + reason;
                yield Receipt.MALFORMED;
            }
            case Decoded.Value<Tagged<P>>(var tagged) ->
                    take(new Delivery<>(frame, tagged), mayWait, deliver);
        };
    }

    /// The highest counter of `origin` that one of `others` had when it issued a transaction that
    /// waits here.
    public long needed(ReplicaId origin, Predicate<ReplicaId> others) {
        var needed = 0L;
        for (var queue : queues.entrySet()) {
            if (others.test(queue.getKey())) {
                var after = queue.getValue().deliveries.getLast().tagged().after();
                needed = Math.max(needed, after.get(origin));
            }
        }
        return needed;
    }

    /// Drops the waiting transactions of `origin`, as if they had never arrived.
    public void drop(ReplicaId origin) {
        var queue = queues.remove(origin);
        if (queue != null) {
            waitingBytes -= queue.bytes;
            lacking.values().forEach(of -> of.values().forEach(waiting -> waiting.remove(origin)));
            ready.remove(origin);
            tails.put(origin, head(origin));
            history.moved(origin);
        }
    }

    private Receipt take(Delivery<P> delivery, long mayWait, Consumer<Delivery<P>> deliver) {
        var tagged = delivery.tagged();
        var origin = tagged.first().replica();
        if (!passes.test(tagged) || !admits.test(tagged)) {
            return Receipt.REFUSED;
        }
        if (!queues.containsKey(origin) && delivered.covers(tagged.after())) {
            if (!hasSeenStable(tagged)) {
                return Receipt.UNSEEN_STABLE;
            }
            if (!history.hasPastOf(tagged)) {
                return Receipt.OTHER_PAST;
            }
            takeIn(tagged, delivery.head());
            advance(tagged, delivery.head());
            deliver.accept(delivery);
            if (!queues.isEmpty()) {
                // Work left by an earlier step must not take the time of new messages.
                var hadDeliverable = hasDeliverable();
                wakeDependents(tagged.last());
                if (!hadDeliverable) {
                    deliverWaiting(deliver);
                }
            }
            return Receipt.DELIVERED;
        }
        var queued = waits(origin) ? queue(origin).bytes : 0;
        var free = Math.min(limit, mayWait) - waitingBytes;
        if (delivery.frame().weight() > free || queued > 3 * free) {
            return Receipt.NO_ROOM;
        }
        takeIn(tagged, delivery.head());
        queues.computeIfAbsent(origin, _ -> new Queue()).add(delivery);
        if (queued == 0) {
            index(origin, tagged.after());
        }
        return Receipt.WAITING;
    }

    private boolean hasSeenStable(Tagged<P> tagged) {
        return tagged.runs() == Tagged.SKIPPED
                || tagged.seen().covers(history.mustHaveSeen(tagged.first().replica()));
    }

    /// Delivers the waiting transactions that lack nothing, and then those that waited for them.
    /// One that does not fit the history is dropped, and refused when it is sent again.
    public void deliverWaiting(Consumer<Delivery<P>> deliver) {
        while (!ready.isEmpty() && hasTime.getAsBoolean()) {
            var origin = ready.remove();
            var queue = queue(origin);
            var first = queue.first();
            if (!passes.test(first) || !hasSeenStable(first) || !history.hasPastOf(first)) {
                drop(origin);
                continue;
            }
            var next = queue.remove();
            Invariant.check(
                    next.tagged().first().counter() == delivered.get(origin) + 1
                            && delivered.covers(next.tagged().after()),
                    "%s is ready, but only %s was delivered",
                    next.tagged(),
                    delivered);
            if (queue.bytes == 0) {
                queues.remove(origin);
            }
            advance(next.tagged(), next.head());
            deliver.accept(next);
            wakeDependents(next.tagged().last());
        }
    }

    private void wakeDependents(Dot last) {
        var waiting = lacking.get(last.replica());
        while (waiting != null && !waiting.isEmpty() && waiting.firstKey() <= last.counter()) {
            waiting.pollFirstEntry().getValue().forEach(this::wake);
        }
        // The next transaction of the same origin waited behind it, and is not indexed.
        if (queues.containsKey(last.replica())) {
            wake(last.replica());
        }
    }

    private Queue queue(ReplicaId origin) {
        return Objects.requireNonNull(queues.get(origin), "none of its transactions waits");
    }

    private void advance(Tagged<P> tagged, Head head) {
        delivered = delivered.with(tagged.first().replica(), head.counter());
        heads.put(tagged.first().replica(), head);
    }

    /// The first waiting transaction of `origin` has received what it lacked. It is ready, or lacks
    /// something else.
    private void wake(ReplicaId origin) {
        var after = queue(origin).first().after();
        if (delivered.covers(after)) {
            ready.add(origin);
        } else {
            index(origin, after);
        }
    }

    private void index(ReplicaId origin, VectorClock after) {
        var lacks = delivered.lacking(after);
        var replica = lacks.replicas().getFirst();
        lacking.computeIfAbsent(replica, _ -> new TreeMap<>())
                .computeIfAbsent(lacks.get(replica), _ -> new ArrayList<>(1))
                .add(origin);
    }

    /// Checks the queues and their index. A transaction that no index names would wait for ever.
    public void audit() {
        var indexed = new HashSet<>(ready); // never iterated
        lacking.values().forEach(of -> of.values().forEach(indexed::addAll));
        var bytes = 0L;
        for (var origin : taken().replicas()) {
            var last = head(origin).counter();
            Invariant.check(
                    last == delivered.get(origin),
                    "the head of %s is at %s, but %s was delivered",
                    origin,
                    last,
                    delivered);
            if (waits(origin)) {
                Invariant.check(
                        indexed.contains(origin), "no delivery would wake the queue of %s", origin);
                for (var each : queue(origin).deliveries) {
                    Invariant.check(
                            each.frame().first().counter() == last + 1,
                            "%s waits behind %s",
                            each.frame().first(),
                            last);
                    last = each.frame().last();
                    bytes += each.frame().weight();
                }
            }
            Invariant.check(
                    last == taken(origin),
                    "the tail of %s is at %s, but its queue ends at %s",
                    origin,
                    taken(origin),
                    last);
        }
        Invariant.check(
                bytes == waitingBytes && bytes <= limit,
                "%s bytes wait, but %s are recorded, and %s allowed",
                bytes,
                waitingBytes,
                limit);
    }
}
