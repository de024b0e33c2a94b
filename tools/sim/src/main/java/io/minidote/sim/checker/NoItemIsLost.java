package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.FrameCodec;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.json.JsonValue;
import io.minidote.sim.workload.Cart;
import io.minidote.state.View;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Concurrent additions to a document all stay, once each, even if each replica has created the
/// document itself.
///
/// Looked at: the [Cart] and its receipts in every published view and in the end. An item is
/// excused if a part of its request is listed instead of reissued. After such a listing the cart
/// may be missing, so an item is also excused if its insertion is noted. The same holds for the
/// insertions of a cluster that was lost with all its data.
final class NoItemIsLost extends Checker {

    /// The frames that each replica has issued.
    private final Map<ReplicaId, List<Frame>> issued = new TreeMap<>();

    private final Set<Bytes> excused = new TreeSet<>();

    /// The replicas that had issued frames when the cluster was founded again without its data.
    private final Set<ReplicaId> ofLostCluster = new TreeSet<>();

    /// The last counter of each retired replica that the members have, or that was reissued.
    private final Map<ReplicaId, Long> passed = new TreeMap<>();

    /// The notes from before any excuse. That of a reissue precedes the gap which the reissue
    /// shows.
    private final List<Dot> notedEarly = new ArrayList<>();

    NoItemIsLost() {
        super("no item is lost");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Published(var at, var view) -> look(at, view);
            case Event.Ended(var outcomes) ->
                    outcomes.forEach(outcome -> look(outcome.at(), outcome.view()));
            case Event.Persisted(var at, var frame) when frame.first().replica().equals(at) ->
                    issued.computeIfAbsent(at, _ -> new ArrayList<>()).add(frame);
            case Event.PutAside(_, var of, var from, var to) -> excuse(of, from, to, _ -> true);
            case Event.Appended(var at, var tagged)
                    when tagged.payload() instanceof Transaction.Founded
                            && tagged.first().replica().equals(at)
                            && tagged.after().isEmpty() ->
                    ofLostCluster.addAll(issued.keySet());
            case Event.Appended(_, var tagged)
                    when tagged.payload() instanceof Transaction.Retired(var replica, var cut) ->
                    passed.merge(replica, cut, Math::max);
            case Event.Appended(_, var tagged)
                    when tagged.payload() instanceof Transaction.Reissued reissued ->
                    excusePruned(reissued, tagged.dots());
            case Event.Noted(Dot(var of, var counter))
                    when ofLostCluster.contains(of) || !excused.isEmpty() ->
                    excuse(of, counter, counter, NoItemIsLost::inserts);
            case Event.Noted(var change) -> notedEarly.add(change);
            default -> {}
        }
    }

    /// Pruned updates are listed only after the later ones are reissued. `P10Identity` requires
    /// that listing.
    private void excusePruned(Transaction.Reissued reissued, int dots) {
        var before = passed.get(reissued.of());
        if (before != null && before < reissued.upTo()) {
            excuse(reissued.of(), before + 1, reissued.upTo() - dots, _ -> true);
            passed.put(reissued.of(), reissued.upTo());
            for (var noted : notedEarly) {
                if (!excused.isEmpty() && noted.replica().equals(reissued.of())) {
                    excuse(
                            noted.replica(),
                            noted.counter(),
                            noted.counter(),
                            NoItemIsLost::inserts);
                }
            }
        }
    }

    private static boolean inserts(Object effect) {
        return effect instanceof JsonEffect json
                && json.changes().stream().anyMatch(JsonEffect.Insert.class::isInstance);
    }

    /// Excuses the items of the requests that change the cart with a counter from `from` to `to`.
    ///
    /// @param counts the effects that count as such a change
    private void excuse(ReplicaId of, long from, long to, Predicate<Object> counts) {
        issued.getOrDefault(of, List.of()).forEach(frame -> excuse(frame, from, to, counts));
    }

    private void excuse(Frame frame, long from, long to, Predicate<Object> counts) {
        if (frame.first().counter() > to
                || frame.last() < from
                || !(FrameCodec.readAlone(frame)
                        instanceof Decoded.Value<Tagged<Transaction>>(var tagged))) {
            return;
        }
        for (var request : Sections.split(tagged)) {
            var items = new ArrayList<Bytes>();
            var isListed = false;
            for (var effect : request.payload().effects()) {
                var counter = request.first().counter() + effect.offset();
                isListed |=
                        effect.key().equals(Cart.KEY)
                                && from <= counter
                                && counter <= to
                                && counts.test(effect.effect());
                if (effect.key().equals(Cart.RECEIPTS)
                        && effect.effect() instanceof AddWinsSet.Operation.Add(var added)) {
                    items.addAll(added);
                }
            }
            if (isListed) {
                excused.addAll(items);
            }
        }
    }

    private void look(ReplicaId at, View view) {
        var cart = view.read(Cart.KEY).root();
        var expected = new ArrayList<>(view.read(Cart.RECEIPTS).value());
        expected.removeAll(excused);
        if (cart == null && expected.isEmpty()) {
            return;
        }
        var items = Cart.ITEMS.in(cart);
        var names = Cart.NAMES.in(cart);
        var count = Cart.COUNT.in(cart);
        check(
                items != null
                        && names != null
                        && count != null
                        && sorted(items).equals(expected)
                        && sorted(names).equals(expected)
                        && count.number().longValue() >= expected.size()
                        && count.number().longValue() <= expected.size() + excused.size(),
                "%s has the receipts %s beside the excused %s, but shows the cart %s",
                at,
                expected,
                excused,
                cart == null ? "as missing" : cart);
    }

    /// The items without the excused ones, which must not repeat either.
    private List<Bytes> sorted(JsonValue container) {
        var strings = new ArrayList<Bytes>();
        for (var each = container.children(); each.next(); ) {
            strings.add(each.value().string());
        }
        excused.forEach(strings::remove);
        strings.sort(null);
        return strings;
    }
}
