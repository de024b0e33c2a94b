package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.json.JsonValue;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;

/// Concurrent additions to a document all stay, once each, even if each replica has created the
/// document itself.
///
/// Looked at: the [Cart] and its receipts in every published view and in the end.
final class NoItemIsLost extends Checker {

    NoItemIsLost() {
        super("no item is lost");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Published(var at, var view) -> look(at, view);
            case Event.Ended(var outcomes, _) ->
                    outcomes.forEach(outcome -> look(outcome.at(), outcome.view()));
            default -> {}
        }
    }

    private void look(ReplicaId at, View view) {
        var cart = view.read(Cart.KEY).root();
        var receipts = view.read(Cart.RECEIPTS);
        if (cart == null && !receipts.exists()) {
            return;
        }
        var expected = List.copyOf(receipts.value());
        var items = Cart.ITEMS.in(cart);
        var names = Cart.NAMES.in(cart);
        var count = Cart.COUNT.in(cart);
        check(
                items != null
                        && names != null
                        && count != null
                        && sorted(items).equals(expected)
                        && sorted(names).equals(expected)
                        && count.number().longValue() == expected.size(),
                "%s has the receipts %s, but shows the cart %s",
                at,
                expected,
                String.valueOf(cart));
    }

    private static List<Bytes> sorted(JsonValue container) {
        var strings = new ArrayList<Bytes>();
        for (var each = container.children(); each.next(); ) {
            strings.add(each.value().string());
        }
        strings.sort(null);
        return strings;
    }
}
