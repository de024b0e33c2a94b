package io.minidote.sim.edge;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.Shops;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The messages of a [Liar] change only its writable keys, and end no hub. After its expulsion the
/// rest converges.
///
/// Looked at: in each view outside its site, the other counters of the [Shops] against the
/// transactions that their origins have logged; the keys of its updates there; the last views.
public final class LiarIsConfined extends Checker {

    private final Sales sales = new Sales();
    private final Set<String> edges = new HashSet<>(); // never iterated
    private Event.@Nullable BeganToLie liar;

    public LiarIsConfined() {
        super("liar is confined");
    }

    @Override
    public boolean judgesFaultyMembers() {
        return true;
    }

    @Override
    public void on(Event event) {
        sales.on(event);
        if (event instanceof Event.EdgeAdded(var node)) {
            edges.add(node);
        } else if (event instanceof Event.BeganToLie began) {
            liar = began;
        } else if (liar != null) {
            on(event, liar);
        }
    }

    private void on(Event event, Event.BeganToLie liar) {
        switch (event) {
            case Event.Published(var at, var view) when !liar.site().contains(at.name()) ->
                    look(at, view, liar);
            case Event.Appended(var at, var tagged)
                    when !edges.contains(at.name())
                            && tagged.first().replica().equals(liar.edge()) -> {
                for (var effect : tagged.payload().effects()) {
                    var key = Location.of(effect.key());
                    check(
                            key.isReserved() || liar.scope().writes(key.bucket(), key.key()),
                            "%s has applied %s, which changes %s",
                            at,
                            tagged.first(),
                            key);
                }
            }
            case Event.SetAside(var at, _) ->
                    check(edges.contains(at.name()), "the hub %s has dropped its data", at);
            case Event.Expelled(var others) -> {
                var first = others.getFirst();
                for (var other : others) {
                    var view = other.view();
                    check(
                            view.membership().retired().containsKey(liar.edge())
                                    && view.membership().remains(other.at())
                                    && view.clock().equals(first.view().clock()),
                            "after the expulsion of %s, %s has %s and %s, and %s has %s",
                            liar.edge(),
                            other.at(),
                            view.clock(),
                            view.membership(),
                            first.at(),
                            first.view().clock());
                }
            }
            default -> {}
        }
    }

    private void look(ReplicaId at, View view, Event.BeganToLie liar) {
        var scope = Shops.scope(view);
        Predicate<Bytes> isForeign = name -> !liar.scope().writes(Shops.BUCKET, name);
        var expected = sales.expected(view, isForeign.and(it -> scope.reads(Shops.BUCKET, it)));
        var found = Sales.found(view, isForeign);
        check(
                found.equals(expected),
                "%s shows %s at %s, not %s",
                at,
                found,
                view.clock(),
                expected);
    }
}
