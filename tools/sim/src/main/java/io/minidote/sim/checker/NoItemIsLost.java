package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.FrameCodec;
import io.minidote.json.JsonValue;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Concurrent additions to a document all stay, once each, even if each replica has created the
/// document itself.
///
/// Looked at: the [Cart] and its receipts in every published view and in the end, until a change of
/// the cart is listed instead of reissued: its receipt is reissued without it.
final class NoItemIsLost extends Checker {

    /// The frames that each replica has issued.
    private final Map<ReplicaId, List<Frame>> issued = new TreeMap<>();

    private boolean isExcused;

    NoItemIsLost() {
        super("no item is lost");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Published(var at, var view) -> look(at, view);
            case Event.Ended(var outcomes, _) ->
                    outcomes.forEach(outcome -> look(outcome.at(), outcome.view()));
            case Event.Persisted(var at, var frame) when frame.first().replica().equals(at) ->
                    issued.computeIfAbsent(at, _ -> new ArrayList<>()).add(frame);
            case Event.PutAside(_, var of, var from, var to) ->
                    isExcused |=
                            issued.getOrDefault(of, List.of()).stream()
                                    .anyMatch(frame -> changesCart(frame, from, to));
            default -> {}
        }
    }

    /// Whether it has a change of the cart with a counter from `from` to `to`.
    private static boolean changesCart(Frame frame, long from, long to) {
        var first = frame.first().counter();
        return first <= to
                && frame.last() >= from
                && FrameCodec.readAlone(frame)
                        instanceof Decoded.Value<Tagged<Transaction>>(var tagged)
                && tagged.payload().effects().stream()
                        .anyMatch(effect ->
                                effect.key().equals(Cart.KEY)
                                        && first + effect.offset() >= from
                                        && first + effect.offset() <= to);
    }

    private void look(ReplicaId at, View view) {
        var cart = view.read(Cart.KEY).root();
        var receipts = view.read(Cart.RECEIPTS);
        if (isExcused || cart == null && !receipts.exists()) {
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
