package io.minidote.crdt;

import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.Sums;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A counter that is never below zero at any replica, without coordination between replicas: each
/// spends only _rights_ that it holds (Balegas et al., "Extending Eventually Consistent Cloud
/// Databases for Enforcing Numeric Invariants", SRDS 2015).
///
/// An increment gives rights to its replica, a decrement spends some, and a transfer hands them to
/// another replica. A replica's rights are the sum of its increments and of transfers to it, less
/// those spent and transferred. Only the replica itself reduces them, and it knows all its own
/// events. So the rights of a replica are never negative in any causal past, and the sum of all
/// rights is the value.
///
/// A decrement that leaves no rights at any replica _closes_ the counter: it undoes all events that
/// it has seen, and once that is stable nothing is kept of them. Two concurrent closings have seen
/// different pasts, and the union of these is undone. That is correct: rights add up over events,
/// and in both pasts, including the closings, every replica has zero rights. So its rights in the
/// union and those in the intersection add up to zero. Neither is negative, so both are zero.
///
/// @param holdings the rights of each replica for which events are remembered, in the order of
///   replicas
public record BoundedCounter(List<Holding> holdings)
        implements Crdt<BoundedCounter, BoundedCounter.Operation, BoundedCounter.Effect> {

    public static final BoundedCounter EMPTY = new BoundedCounter(List.of());

    public static final DataType<BoundedCounter, Operation, Effect> TYPE = new BoundedCounterType();

    /// Maximum number of other replicas named to a client that wants more than is available here.
    private static final int MOST_NAMED = 8;

    /// @param rights by the replica that gave or took them, never empty
    public record Holding(ReplicaId holder, OriginTotals rights) implements Weighed {
        @Override
        public long weight() {
            return Weighed.object(8) + rights.weight();
        }
    }

    /// The rights given to and taken from one replica, in one causal past.
    public record Account(ReplicaId holder, List<OriginTotals.Base> seen) {
        public Account {
            seen = List.copyOf(seen);
        }
    }

    public sealed interface Operation {

        /// @param n from 1
        record Increment(long n) implements Operation {}

        /// @param n from 1
        record Decrement(long n) implements Operation {}

        /// @param n from 1
        /// @param to another replica: `name#incarnation`, or the name of a member
        record Transfer(long n, String to) implements Operation {}

        /// Spends all rights held here.
        record Reset() implements Operation {}

        /// An automatic transfer between replicas. The rights of an ended replica may be
        /// transferred by another one, always the same one.
        ///
        /// @param n above 0
        record HandOver(ReplicaId from, ReplicaId to, Number n) implements Operation {}
    }

    public sealed interface Effect {

        /// Gives `n` rights to its issuer.
        ///
        /// @param begins whether a frame begins with it: see [OriginTotals]
        record Grant(long n, boolean begins) implements Effect {}

        /// Takes `n` rights from its issuer, and from the sum of all rights.
        ///
        /// @param closes all accounts, if no rights are left at any replica; else empty
        record Spend(Number n, boolean begins, List<Account> closes) implements Effect {
            public Spend {
                closes = List.copyOf(closes);
            }
        }

        /// Moves `n` rights from one replica to another.
        ///
        /// @param begins whether a frame begins with it in the issuer's total for `from`
        /// @param beginsThere whether a frame begins with it in the issuer's total for `to`
        record Move(ReplicaId from, ReplicaId to, Number n, boolean begins, boolean beginsThere)
                implements Effect {}
    }

    public BoundedCounter {
        holdings = List.copyOf(holdings);
    }

    /// @param byHolder may contain empty totals
    static BoundedCounter of(SortedMap<ReplicaId, OriginTotals> byHolder) {
        var holdings = new ArrayList<Holding>(byHolder.size());
        byHolder.forEach((holder, rights) -> {
            if (!rights.isEmpty()) {
                holdings.add(new Holding(holder, rights));
            }
        });
        return holdings.isEmpty() ? EMPTY : new BoundedCounter(holdings);
    }

    /// Number of rights that `replica` may spend: a [Long] if it fits, else a
    /// [java.math.BigInteger].
    public Number rights(ReplicaId replica) {
        return totals(replica).sum();
    }

    /// Number of rights that `replica` may spend in one operation.
    public long spendable(ReplicaId replica) {
        return rights(replica) instanceof Long fits ? fits : Long.MAX_VALUE;
    }

    /// The counter of the latest remembered event of `by` that gave rights to `to` or took some
    /// from it; 0 if there is none. A replica without that event does not know how many rights it
    /// lacks.
    public long lastGiven(ReplicaId to, ReplicaId by) {
        return totals(to).last(by);
    }

    /// The transfers that distribute all rights of `from` among `others`, as evenly as possible.
    ///
    /// @param turn selects the replica that gets the first right of the remainder: its index in
    ///   `others`, modulo their number
    public List<Operation.HandOver> shares(ReplicaId from, List<ReplicaId> others, int turn) {
        var division =
                Sums.wide(rights(from)).divideAndRemainder(BigInteger.valueOf(others.size()));
        var shares = new ArrayList<Operation.HandOver>();
        for (var i = 0; i < others.size(); i++) {
            var more = i < division[1].intValue() ? BigInteger.ONE : BigInteger.ZERO;
            var share = division[0].add(more);
            if (share.signum() > 0) {
                var to = others.get(Math.floorMod(turn + i, others.size()));
                shares.add(new Operation.HandOver(from, to, Sums.of(share)));
            }
        }
        return shares;
    }

    /// The replicas that hold rights, and how many each holds.
    public SortedMap<ReplicaId, Number> rights() {
        var rights = new TreeMap<ReplicaId, Number>();
        for (var holding : holdings) {
            var sum = holding.rights.sum();
            if (!sum.equals(Sums.ZERO)) {
                rights.put(holding.holder, sum);
            }
        }
        return Collections.unmodifiableSortedMap(rights);
    }

    private OriginTotals totals(ReplicaId holder) {
        for (var holding : holdings) {
            if (holding.holder.equals(holder)) {
                return holding.rights;
            }
        }
        return OriginTotals.NONE;
    }

    private TreeMap<ReplicaId, OriginTotals> byHolder() {
        var byHolder = new TreeMap<ReplicaId, OriginTotals>();
        holdings.forEach(holding -> byHolder.put(holding.holder, holding.rights));
        return byHolder;
    }

    @Override
    public Prepared<Effect> prepare(Operation operation, ReplicaId self) {
        return switch (operation) {
            case Operation.Increment(var n) ->
                    n < 1
                            ? Prepared.refused(notAnAmount("increment", n))
                            : Prepared.as(new Effect.Grant(n, totals(self).begins(self)));
            case Operation.Decrement(var n) ->
                    n < 1 ? Prepared.refused(notAnAmount("decrement", n)) : spend(n, self);
            case Operation.Transfer(var n, var to) ->
                    n < 1
                            ? Prepared.refused(notAnAmount("transfer", n))
                            : ReplicaId.parse(to)
                                    .map(replica -> handOn(n, replica, self))
                                    .orElseGet(() ->
                                            Prepared.refused(
                                                    "rights go to a replica, such as %s, not to '%s'"
                                                            .formatted(self, to)));
            case Operation.HandOver(_, _, var n) when !isAmount(n) ->
                    Prepared.refused("a handover takes a Long or BigInteger from 0, not " + n);
            case Operation.HandOver(var from, var to, var n) ->
                    from.equals(to) ? Prepared.nothing() : move(from, to, n, self);
            case Operation.Reset() -> {
                var left = rights(self);
                var nothing = left.equals(Sums.ZERO) && (exists() || accounts().isEmpty());
                yield nothing || isNegative(left) ? Prepared.nothing() : spend(left, self);
            }
        };
    }

    private static boolean isAmount(Number n) {
        return (n instanceof Long || n instanceof BigInteger) && !isNegative(n);
    }

    private static String notAnAmount(String operation, long n) {
        return "%s takes an integer from 1 to %d, not %d".formatted(operation, Long.MAX_VALUE, n);
    }

    private Prepared<Effect> spend(Number n, ReplicaId self) {
        return lacks(n, self)
                ? Prepared.refused(lacking(n, self))
                : Prepared.as(
                        new Effect.Spend(
                                n,
                                totals(self).begins(self),
                                n.equals(value()) ? accounts() : List.of()));
    }

    private Prepared<Effect> handOn(long n, ReplicaId to, ReplicaId self) {
        return to.equals(self)
                ? Prepared.refused("%s has these rights already: name another".formatted(self))
                : move(self, to, n, self);
    }

    private Prepared<Effect> move(ReplicaId from, ReplicaId to, Number n, ReplicaId self) {
        return lacks(n, from)
                ? Prepared.refused(lacking(n, from))
                : Prepared.as(
                        new Effect.Move(
                                from, to, n, totals(from).begins(self), totals(to).begins(self)));
    }

    private boolean lacks(Number n, ReplicaId holder) {
        return isNegative(Sums.minus(rights(holder), n));
    }

    private static boolean isNegative(Number sum) {
        return sum.doubleValue() < 0;
    }

    /// The refusal for a client that tries to spend more than `holder` has.
    private String lacking(Number n, ReplicaId holder) {
        var others = new TreeMap<>(rights());
        others.remove(holder);
        var named =
                others.entrySet().stream()
                        .limit(MOST_NAMED)
                        .map(each -> each.getKey() + " " + each.getValue())
                        .collect(Collectors.joining(", "));
        return "%s is more than the %s that %s may spend; %s"
                .formatted(
                        n,
                        rights(holder),
                        holder,
                        others.isEmpty()
                                ? "others may spend nothing"
                                : others.size() > MOST_NAMED
                                        ? "others may spend: %s and %d more replicas something"
                                                .formatted(named, others.size() - MOST_NAMED)
                                        : "others may spend: " + named);
    }

    /// The newest rights must allow the effect, too, not only those in the transaction's view.
    @Override
    public Prepared<Effect> confirm(Effect effect, ReplicaId self) {
        return switch (effect) {
            case Effect.Grant(var n, _) ->
                    Prepared.as(new Effect.Grant(n, totals(self).begins(self)));
            case Effect.Move(var from, var to, var n, _, _) -> move(from, to, n, self);
            case Effect.Spend(var n, _, var closes) -> confirm(n, closes, self);
        };
    }

    /// Events that arrived after the preparation are not undone. If there are any, the decrement
    /// closes nothing.
    private Prepared<Effect> confirm(Number n, List<Account> closes, ReplicaId self) {
        if (lacks(n, self)) {
            return Prepared.refused(lacking(n, self));
        }
        var still = closes.equals(accounts()) ? closes : List.<Account>of();
        return n.equals(Sums.ZERO) && still.isEmpty()
                ? Prepared.nothing()
                : Prepared.as(new Effect.Spend(n, totals(self).begins(self), still));
    }

    /// All accounts, which a closing decrement undoes.
    List<Account> accounts() {
        var accounts = new ArrayList<Account>(holdings.size());
        for (var holding : holdings) {
            var bases = holding.rights.bases();
            if (!bases.isEmpty()) {
                accounts.add(new Account(holding.holder, bases));
            }
        }
        return accounts;
    }

    @Override
    public BoundedCounter apply(Effect effect, Stamp stamp) {
        var dot = stamp.dot();
        var byHolder = byHolder();
        switch (effect) {
            case Effect.Grant(var n, var begins) -> add(byHolder, dot.replica(), n, begins, dot);
            case Effect.Spend(var n, var begins, var closes) -> {
                for (var account : closes) {
                    byHolder.computeIfPresent(
                            account.holder, (_, rights) -> rights.without(account.seen, dot));
                }
                if (closes.isEmpty()) {
                    add(byHolder, dot.replica(), Sums.minus(Sums.ZERO, n), begins, dot);
                }
            }
            case Effect.Move(var from, var to, var n, var begins, var beginsThere) -> {
                add(byHolder, from, Sums.minus(Sums.ZERO, n), begins, dot);
                add(byHolder, to, n, beginsThere, dot);
            }
        }
        return of(byHolder);
    }

    private static void add(
            TreeMap<ReplicaId, OriginTotals> byHolder,
            ReplicaId holder,
            Number n,
            boolean begins,
            Dot dot) {
        var before = byHolder.getOrDefault(holder, OriginTotals.NONE);
        byHolder.put(holder, before.plus(n, begins, dot));
    }

    @Override
    public Prepared<Effect> again(Effect effect, Original original) {
        return switch (effect) {
            case Effect.Grant(var n, _) -> prepare(new Operation.Increment(n), original.self());
            case Effect.Spend _ -> Prepared.refused("it spends rights of the forgotten replica");
            case Effect.Move _ -> Prepared.refused("it transfers rights");
        };
    }

    @Override
    public BoundedCounter merge(VectorClock mine, BoundedCounter other, VectorClock theirs) {
        var merged = byHolder();
        for (var holding : other.holdings) {
            merged.putIfAbsent(holding.holder, OriginTotals.NONE);
        }
        merged.replaceAll((holder, rights) -> rights.merge(mine, other.totals(holder), theirs));
        return of(merged);
    }

    /// A [Long] if the sum fits, else a [java.math.BigInteger].
    @Override
    public Number value() {
        var sum = Sums.ZERO;
        for (var holding : holdings) {
            sum = Sums.plus(sum, holding.rights.sum());
        }
        return sum;
    }

    @Override
    public long weight() {
        return Weighed.object(4) + Weighed.list(holdings);
    }

    /// A counter at zero equals one that was never updated.
    @Override
    public boolean exists() {
        return !value().equals(Sums.ZERO);
    }

    @Override
    public BoundedCounter stabilize(VectorClock stable) {
        var changed = byHolder();
        changed.replaceAll((_, rights) -> rights.stabilize(stable));
        var after = of(changed);
        return after.equals(this) ? this : after;
    }

    @Override
    public DotSet awaitsStability() {
        var awaited = DotSet.EMPTY;
        for (var holding : holdings) {
            awaited = awaited.with(holding.rights.awaitsStability());
        }
        return awaited.firsts();
    }
}
