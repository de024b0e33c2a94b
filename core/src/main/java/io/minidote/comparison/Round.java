package io.minidote.comparison;

import io.minidote.broadcast.ComparisonMessage;
import io.minidote.broadcast.ComparisonMessage.Answer;
import io.minidote.broadcast.ComparisonMessage.Ask;
import io.minidote.broadcast.ComparisonMessage.Held;
import io.minidote.broadcast.ComparisonMessage.Hold;
import io.minidote.broadcast.ComparisonMessage.Keys;
import io.minidote.broadcast.ComparisonMessage.Range;
import io.minidote.broadcast.ComparisonMessage.Sums;
import io.minidote.broadcast.ComparisonMessage.Unable;
import io.minidote.broadcast.Findings.Difference;
import io.minidote.broadcast.KeyName;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The comparison of one range on one view of each participant, at the coordinator. One request is
/// open at a time.
final class Round {
    /// A subrange that probably has at most this number of keys is compared key by key.
    private static final int FEW_KEYS = 64;

    /// The effect of an answer.
    enum Progress {
        NONE,
        /// A participant is still computing.
        WORKING,
        /// There is a new [Round#request].
        NEXT,
        DONE,
        FAILED
    }

    private record Differing(Ask ask, Difference difference) {}

    final Hold hold;

    private final SortedSet<ReplicaId> participants;
    private final Differences differences;
    private final SortedMap<ReplicaId, VectorClock> clocks = new TreeMap<>();
    private final SortedMap<ReplicaId, Sums> sums = new TreeMap<>();
    private final SortedMap<ReplicaId, Keys> keys = new TreeMap<>();
    private final SortedSet<ReplicaId> awaited;
    private final Deque<Differing> differing = new ArrayDeque<>();
    private ComparisonMessage request;
    private long compared;

    Round(Hold hold, SortedSet<ReplicaId> participants, Differences differences) {
        this.hold = hold;
        this.participants = new TreeSet<>(participants);
        this.differences = differences;
        awaited = new TreeSet<>(participants);
        request = hold;
    }

    ComparisonMessage request() {
        return request;
    }

    /// The participants that have not answered the request.
    SortedSet<ReplicaId> awaited() {
        return awaited;
    }

    /// The number of compared keys.
    long compared() {
        return compared;
    }

    Progress answered(ReplicaId by, Answer answer) {
        if (answer.round() != hold.round() || !awaited.contains(by)) {
            return Progress.NONE;
        }
        switch (answer) {
            case Held held when request instanceof Hold -> clocks.put(by, held.clock());
            case Sums each when asks(each.range(), false) -> sums.put(by, each);
            case Keys each when asks(each.range(), true) -> keys.put(by, each);
            case Held _ -> {
                return Progress.WORKING;
            }
            case Unable _ -> {
                return Progress.FAILED;
            }
            case Sums _, Keys _ -> {
                return Progress.NONE;
            }
        }
        awaited.remove(by);
        return awaited.isEmpty() ? evaluate() : Progress.NONE;
    }

    private boolean asks(Range range, boolean namesKeys) {
        return request instanceof Ask ask
                && ask.range().equals(range)
                && ask.namesKeys() == namesKeys;
    }

    private Progress evaluate() {
        if (!(request instanceof Ask ask)) {
            var high = clocks.values().stream().reduce(VectorClock.EMPTY, VectorClock::join);
            return next(
                    new Ask(
                            hold.round(),
                            VectorClock.meet(clocks.values()),
                            high,
                            hold.range(),
                            false));
        }
        if (ask.namesKeys()) {
            compareKeys();
        } else {
            compareSubranges(ask);
        }
        while (!differing.isEmpty()) {
            var subrange = differing.pop();
            if (differences.admits(subrange.difference())) {
                return next(subrange.ask());
            }
        }
        return Progress.DONE;
    }

    private Progress next(Ask ask) {
        request = ask;
        awaited.addAll(participants);
        return Progress.NEXT;
    }

    private void compareSubranges(Ask ask) {
        var count = sums.values().stream().mapToLong(Sums::keys).max().orElseThrow();
        compared = Math.max(compared, count);
        for (var i = 0; i < Range.SUBRANGES; i++) {
            var index = i;
            var difference = differences.judge(sums, each -> each.subranges().get(index));
            if (difference.isPresent()) {
                var subrange = ask.range().subrange(index, Range.SUBRANGE_BITS);
                var namesKeys =
                        count / Range.SUBRANGES <= FEW_KEYS
                                || subrange.bits() < Range.SUBRANGE_BITS;
                differing.push(
                        new Differing(
                                new Ask(ask.round(), ask.low(), ask.high(), subrange, namesKeys),
                                difference.get()));
            }
        }
    }

    private void compareKeys() {
        var names = new TreeSet<KeyName>();
        keys.values().forEach(each -> names.addAll(each.keys().keySet()));
        for (var name : names) {
            differences
                    .judge(keys, each -> each.keys().getOrDefault(name, 0L))
                    .ifPresent(difference -> differences.add(name, difference));
        }
    }
}
