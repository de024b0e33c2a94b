package io.minidote.transaction;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.RecursiveResetMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Maps the dots of a node's forgotten replicas to those under which its successors have reissued
/// them. Later updates name list elements by the former, and have seen the latter.
///
/// A reissued transaction takes as many dots as its original, and each effect keeps its place. So
/// the map follows from the successors' logs, also after a crash.
///
/// The reader of the archive owns it, and leaves it to the replica while a request is unanswered.
///
/// A transaction that depends on a pruned reissue is listed.
public final class ReissuedDots {

    /// Consecutive dots that were reissued under consecutive dots.
    ///
    /// @param original the last dot before the reissue
    /// @param reissued the last dot after it
    public record Span(Dot original, Dot reissued, long count) {}

    /// The spans of one successor, by their last dots.
    private static final class Successor {
        final TreeMap<Dot, Span> byOriginal = new TreeMap<>();
        final TreeMap<Dot, Span> byReissued = new TreeMap<>();

        /// The first counter of each stretch without other events, by its last counter.
        final TreeMap<Long, Long> stretches = new TreeMap<>();

        /// The number of its events that its log no longer has.
        long pruned;

        void extend(long last, long count) {
            var first = stretches.remove(last - count);
            stretches.put(last, first == null ? last - count + 1 : first);
        }
    }

    private final Map<ReplicaId, Successor> successors = new TreeMap<>();

    /// The copied replica, by the name under which the updates of its copy are reissued.
    private final Map<ReplicaId, ReplicaId> copies = new TreeMap<>();

    /// The last dot of the update that this one repeats, or its own if it repeats none.
    public static Dot original(Tagged<Transaction> update) {
        return update.payload() instanceof Transaction.Reissued(var of, var upTo, _, _, _)
                ? new Dot(of, upTo)
                : update.last();
    }

    /// The time of the update that this one repeats, or its own if it repeats none.
    public static HybridTime originalTime(Tagged<Transaction> update) {
        return update.payload() instanceof Transaction.Reissued reissued
                ? reissued.time()
                : update.time();
    }

    /// Takes the next transaction from the log of a successor.
    public void add(Tagged<Transaction> logged) {
        if (logged.payload() instanceof Transaction.Reissued reissued) {
            var count = Math.min(logged.dots(), reissued.upTo());
            add(new Span(original(logged), logged.last(), count));
        } else if (logged.dots() == 1
                && logged.payload().effects().size() == 1
                && leavesLife(logged.payload().effects().getFirst().effect())) {
            addLostLife(logged.last());
        }
    }

    private static boolean leavesLife(Object effect) {
        return effect instanceof RecursiveResetMap.Effect.Update(var inField)
                ? inField.effect() instanceof Expiry.Operation.Leave
                : effect instanceof Expiry.Operation.Leave;
    }

    /// Takes an event that only leaves a life for the next reissue. It has no content, so it does
    /// not interrupt a stretch of reissues.
    public void addLostLife(Dot event) {
        successor(event.replica()).extend(event.counter(), 1);
    }

    public void add(Span span) {
        var successor = successor(span.reissued().replica());
        successor.extend(span.reissued().counter(), span.count());
        var joined = span;
        var before = successor.byReissued.lowerEntry(span.reissued());
        if (before != null
                && before.getKey().plus(span.count()).equals(span.reissued())
                && before.getValue().original().plus(span.count()).equals(span.original())) {
            successor.byReissued.remove(before.getKey());
            successor.byOriginal.remove(before.getValue().original());
            joined =
                    new Span(
                            span.original(),
                            span.reissued(),
                            before.getValue().count() + span.count());
        }
        successor.byReissued.put(joined.reissued(), joined);
        successor.byOriginal.put(joined.original(), joined);
    }

    /// Notes that the log of a successor lacks its first events, which may have been reissues.
    public void pruned(ReplicaId successor, long events) {
        successor(successor).pruned = events;
    }

    /// Notes that updates of `copy` call their own replica `of`.
    public void copied(ReplicaId of, ReplicaId copy) {
        copies.put(copy, of);
    }

    private Successor successor(ReplicaId replica) {
        return successors.computeIfAbsent(replica, _ -> new Successor());
    }

    /// The name that the effects of a replica use for it.
    public ReplicaId nameInEffects(ReplicaId replica) {
        return copies.getOrDefault(replica, replica);
    }

    public boolean isSuccessor(ReplicaId replica) {
        return successors.containsKey(replica);
    }

    /// Whether it is unknown if an event is a reissue.
    public boolean isPruned(Dot dot) {
        var successor = successors.get(dot.replica());
        return successor != null && dot.counter() <= successor.pruned;
    }

    public boolean isComplete() {
        return successors.values().stream().allMatch(successor -> successor.pruned == 0);
    }

    /// Whether all events of a successor from `first` to `last` are reissues.
    public boolean areReissues(ReplicaId replica, long first, long last) {
        var successor = successors.get(replica);
        var stretch = successor == null ? null : successor.stretches.ceilingEntry(last);
        return stretch != null && stretch.getValue() <= first;
    }

    /// All dots of the event that has this one: the original first, then its reissues.
    public List<Dot> names(Dot dot) {
        var own = successors.get(dot.replica());
        var original = own == null ? dot : map(dot, own.byReissued, false).orElse(dot);
        var names = new ArrayList<Dot>(2);
        names.add(original);
        for (var successor : successors.values()) {
            map(original, successor.byOriginal, true).ifPresent(names::add);
        }
        return names;
    }

    private static Optional<Dot> map(Dot dot, NavigableMap<Dot, Span> spans, boolean isForward) {
        var next = spans.ceilingEntry(dot);
        if (next == null || !next.getKey().replica().equals(dot.replica())) {
            return Optional.empty();
        }
        var span = next.getValue();
        var distance = next.getKey().counter() - dot.counter();
        return distance < span.count()
                ? Optional.of((isForward ? span.reissued() : span.original()).plus(-distance))
                : Optional.empty();
    }
}
