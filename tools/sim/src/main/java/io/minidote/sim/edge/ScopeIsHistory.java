package io.minidote.sim.edge;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.limit.Limit;
import io.minidote.membership.HeldScope;
import io.minidote.membership.Upgrade;
import io.minidote.scope.EdgeScope;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.Shops;
import io.minidote.state.Digest;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/// A scoped edge equals its scope's part of the history, with all causes.
///
/// Looked at: in each view of such an edge, the counters of the [Shops] against the transactions
/// that its clock covers, and the dependencies of these. After the faults, all its keys against
/// those of a hub.
public final class ScopeIsHistory extends Checker {

    /// A transaction that adds one to each of some counters.
    private record Sale(VectorClock after, List<Bytes> counters) {}

    /// By their last dots.
    private final NavigableMap<Dot, Sale> sales = new TreeMap<>();

    private final Map<ReplicaId, VectorClock> looked = new HashMap<>(); // never iterated

    public ScopeIsHistory() {
        super("scope is history");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Appended(var at, var tagged) when tagged.first().replica().equals(at) -> {
                // A crash may have taken other transactions with these dots.
                sales.subMap(tagged.first(), true, tagged.last(), true).clear();
                var counters =
                        tagged.payload().effects().stream()
                                .map(Effect::key)
                                .filter(key -> key.bucket().equals(Shops.BUCKET))
                                .filter(key -> key.type() == ResettableCounter.TYPE)
                                .map(Key::key)
                                .toList();
                if (!counters.isEmpty()) {
                    sales.put(tagged.last(), new Sale(tagged.after(), counters));
                }
            }
            case Event.Published(var at, var view) when Shops.isScoped(view) -> {
                if (!view.clock().equals(looked.put(at, view.clock()))) {
                    look(at, view);
                }
            }
            case Event.Healed(var outcomes) -> compare(outcomes);
            case Event.Ended(var outcomes) -> compare(outcomes);
            default -> {}
        }
    }

    private static EdgeScope scope(View view) {
        return HeldScope.of(view.objects().get(HeldScope.KEY));
    }

    private void look(ReplicaId at, View view) {
        var scope = scope(view);
        var expected = new TreeMap<Bytes, Long>();
        sales.forEach((last, sale) -> {
            for (var name : sale.counters()) {
                if (view.clock().contains(last) && scope.reads(Shops.BUCKET, name)) {
                    expected.merge(name, 1L, Long::sum);
                    require(
                            view.clock().covers(sale.after()),
                            "%s shows %s at %s, without its causes %s",
                            at,
                            last,
                            view.clock(),
                            sale.after());
                }
            }
        });
        var found = new TreeMap<Bytes, Long>();
        view.forEachKey(
                Shops.BUCKET,
                name -> found.put(name, view.read(Shops.counter(name.text())).value().longValue()));
        check(
                found.equals(expected),
                "%s shows %s at %s, not %s",
                at,
                found,
                view.clock(),
                expected);
    }

    private void compare(List<Event.Outcome> outcomes) {
        for (var edge : outcomes) {
            outcomes.stream()
                    .filter(hub -> Shops.isScoped(edge.view()) && !Shops.isScoped(hub.view()))
                    .filter(hub -> hub.view().clock().equals(edge.view().clock()))
                    .findFirst()
                    .ifPresent(hub -> {
                        var stable = hub.view().stable().join(edge.view().stable());
                        var mine = commonBuckets(edge.view(), stable);
                        var theirs = commonBuckets(hub.view(), stable);
                        var differing = new TreeSet<>(mine.keySet());
                        differing.addAll(theirs.keySet());
                        differing.removeIf(it -> Objects.equals(mine.get(it), theirs.get(it)));
                        check(
                                differing.isEmpty(),
                                "%s and %s differ in the buckets %s",
                                edge.at(),
                                hub.at(),
                                differing);
                    });
        }
    }

    private static Map<Bytes, String> commonBuckets(View view, VectorClock stable) {
        var digests = Digest.of(view, stable);
        digests.keySet().removeAll(List.of(Shops.BUCKET, Upgrade.BUCKET, Limit.BUCKET));
        return digests;
    }
}
