package io.minidote.sim.edge;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.Shops;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The transactions that add one to counters of the [Shops], as their origins have logged them.
final class Sales {

    /// The counters of each transaction, by its last dot.
    private final NavigableMap<Dot, List<Bytes>> sales = new TreeMap<>();

    void on(Event event) {
        if (event instanceof Event.Appended(var at, var tagged)
                && tagged.first().replica().equals(at)) {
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
                sales.put(tagged.last(), counters);
            }
        }
    }

    /// The values that some counters have at the clock of a view.
    Map<Bytes, Long> expected(View view, Predicate<Bytes> counters) {
        var expected = new TreeMap<Bytes, Long>();
        sales.forEach((last, names) -> {
            if (view.clock().contains(last)) {
                names.stream().filter(counters).forEach(it -> expected.merge(it, 1L, Long::sum));
            }
        });
        return expected;
    }

    /// The values that the view shows.
    static Map<Bytes, Long> found(View view, Predicate<Bytes> counters) {
        var found = new TreeMap<Bytes, Long>();
        view.forEachKey(
                Shops.BUCKET,
                name -> {
                    if (counters.test(name)) {
                        found.put(name, view.read(Shops.counter(name.text())).value().longValue());
                    }
                });
        return found;
    }
}
