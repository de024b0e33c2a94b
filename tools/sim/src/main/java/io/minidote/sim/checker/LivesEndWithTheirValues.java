package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.sim.workload.Mayfly;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;

/// The newest value is there, with the time to live that its writer gave it, or for ever if there
/// was none: another writer's time to live is not about it.
///
/// Looked at: the strings of [Mayfly] in every published view, which say themselves how long they
/// live. The updates of a forgotten replica may be reissued in another order: from then on nothing
/// is looked at.
final class LivesEndWithTheirValues extends Checker {

    private record Written(HybridTime time, Dot dot, Bytes value) implements Comparable<Written> {

        private static final Comparator<Written> NEWEST_FIRST =
                Comparator.comparing(Written::time).thenComparing(Written::dot).reversed();

        @Override
        public int compareTo(Written other) {
            return NEWEST_FIRST.compare(this, other);
        }

        OptionalLong due() {
            var words = value.text().split(" ");
            return words.length < 2
                    ? OptionalLong.empty()
                    : OptionalLong.of(Long.parseLong(words[1]));
        }
    }

    private final Map<Mayfly, TreeSet<Written>> written = new EnumMap<>(Mayfly.class);
    private boolean forgotten;

    /// The latest time of a transaction: what has expired by then may have been taken away, though
    /// some clocks are behind.
    private HybridTime latest = HybridTime.ZERO;

    LivesEndWithTheirValues() {
        super("lives end with their values");
        Mayfly.VALUES.forEach(each -> written.put(each, new TreeSet<>()));
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Started(var at, _, var recovered, _) -> lose(at, recovered);
            case Event.SectionAppended(var at, var tagged) -> {
                if (tagged.first().replica().equals(at)) {
                    issued(tagged);
                }
            }
            // a value may have been gone before its time
            case Event.ClockChanged() -> forgotten = true;
            case Event.Published(var at, var view) -> look(at, view);
            default -> {}
        }
    }

    private void lose(ReplicaId at, VectorClock recovered) {
        written.values()
                .forEach(all ->
                        all.removeIf(each ->
                                each.dot().replica().equals(at)
                                        && !recovered.contains(each.dot())));
    }

    private void issued(Tagged<Transaction> tagged) {
        latest = latest.max(tagged.time());
        forgotten |= tagged.payload() instanceof Transaction.Forgotten;
        for (var effect : tagged.payload().effects()) {
            var dot = tagged.first().plus(effect.offset());
            written.forEach((mayfly, all) -> {
                var value = mayfly.assigned(effect.key(), effect.effect());
                if (value.length() > 0) {
                    all.add(new Written(tagged.time(), dot, value));
                }
            });
        }
    }

    private void look(ReplicaId at, View view) {
        if (forgotten) {
            return;
        }
        written.forEach((mayfly, all) -> {
            for (var newest : all) {
                if (view.clock().contains(newest.dot())) {
                    look(at, view, mayfly, newest);
                    return;
                }
            }
        });
    }

    private void look(ReplicaId at, View view, Mayfly mayfly, Written newest) {
        var due = newest.due();
        if (due.isPresent() && due.getAsLong() <= view.time().max(latest).millis()) {
            return;
        }
        check(
                mayfly.value(view).equals(newest.value()) && mayfly.due(view).equals(due),
                "%s shows '%s' until %s as %s at %s, and '%s' is the newest, of %s",
                at,
                mayfly.value(view),
                mayfly.due(view),
                mayfly,
                view.time(),
                newest.value(),
                newest.dot());
    }
}
