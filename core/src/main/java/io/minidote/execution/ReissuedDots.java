package io.minidote.execution;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.dots.Stamp;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The dots under which this replica has reissued updates of its forgotten predecessors. A later
/// update of a predecessor that had seen the original has then seen the reissued one.
public final class ReissuedDots {

    private final ReplicaId self;

    /// Counters without gaps, by the first of them: from, to.
    private final TreeMap<Long, Long> counters = new TreeMap<>();

    public ReissuedDots(ReplicaId self) {
        this.self = self;
    }

    /// The last dot of the update that this one repeats, or its own if it repeats none.
    public static Dot original(Tagged<Transaction> update) {
        return update.payload() instanceof Transaction.Reissued(var of, var upTo, _, _, _)
                ? new Dot(of, upTo)
                : update.last();
    }

    public void add(Dot first, Dot last) {
        var before = counters.floorEntry(first.counter());
        var from =
                before != null && before.getValue() + 1 == first.counter()
                        ? before.getKey()
                        : first.counter();
        counters.put(from, last.counter());
    }

    /// Adds the changes of an update of a forgotten replica to a request.
    ///
    /// @return the reasons by the place of each effect that must not be reissued; if there are any,
    ///   the caller must not commit any part of the update
    public SortedMap<Integer, String> reissue(
            Tagged<Transaction> update, TransactionBuilder request) {
        request.strongWrites().forgoGroup();
        var refused = new TreeMap<Integer, String>();
        var effects = update.payload().effects();
        for (var i = 0; i < effects.size(); i++) {
            var place = i;
            reissue(effects.get(i), update, request).ifPresent(why -> refused.put(place, why));
        }
        return refused;
    }

    private <S extends Crdt<S, O, E>, O, E> Optional<String> reissue(
            Effect<S, O, E> effect, Tagged<Transaction> update, TransactionBuilder request) {
        var then =
                new Stamp(
                        update.first().plus(effect.offset()),
                        update.first(),
                        update.seen(),
                        update.time());
        Predicate<Dot> saw = dot -> then.saw(dot) || contains(dot, request.start().first());
        if (Slot.expires(effect.key().type())
                && !request.base.slot(Location.of(effect.key())).get(Deletions.TYPE).allSeen(saw)) {
            return Optional.of("the key was deleted, and the deletion wins");
        }
        var again = request.read(effect.key()).again(effect.effect(), saw, request.time());
        return switch (again) {
            case Prepared.Refused<O>(var why) -> Optional.of(why);
            case Prepared.Nothing<O> _ -> Optional.empty();
            case Prepared.Effect<O>(var operation)
                    when request.strongWrites().note(effect.key(), operation) ->
                    Optional.of("the key is strong");
            case Prepared.Effect<O>(var operation) ->
                    request.update(effect.key(), operation) instanceof Prepared.Refused<E>(var why)
                            ? Optional.of(why)
                            : Optional.empty();
        };
    }

    /// @param next the first dot of the transaction that reissues an update
    private boolean contains(Dot dot, Dot next) {
        if (!dot.replica().equals(self)) {
            return false;
        }
        var at = counters.floorEntry(dot.counter());
        return dot.counter() >= next.counter() || at != null && dot.counter() <= at.getValue();
    }
}
