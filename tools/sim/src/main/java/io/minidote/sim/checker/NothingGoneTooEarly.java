package io.minidote.sim.checker;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.sim.workload.Mortal;
import io.minidote.state.StrongFact;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Expired content is not removed while a member may have extended its life before it expired.
///
/// Looked at, for keys and for fields of a map: the replica that takes away what has expired has
/// heard everything that members said before that on how long it lives, unless they did not know
/// it: a silent member that puts something at the same key by itself speaks of that.
///
/// Also looked at: the times that replicas tell. Every later event of a replica has a later time. A
/// replica whose time was set back, or that starts again with such a clock, may break that: what it
/// says before the time it had told does not count. Nor does what a replica says that was no member
/// for the one that took the data away. Of the clocks of a cluster that has forgotten a replica it
/// cannot be told what that one had said: from then on nothing is looked at.
final class NothingGoneTooEarly extends Checker {

    /// An object received an expiry.
    private record Word(
            Mortal what,
            Dot dot,
            Expiry.Operation operation,
            VectorClock seen,
            HybridTime time,
            boolean counts) {

        boolean saw(Word other) {
            return seen.contains(other.dot);
        }

        /// Of equal times, that of the greater replica is newer, as for assignments.
        boolean isOlderThan(Content value) {
            var order = time.compareTo(value.time());
            return order < 0 || order == 0 && dot.replica().compareTo(value.dot().replica()) < 0;
        }
    }

    /// Something was put there, or taken away.
    private record Content(
            Mortal what, Dot dot, VectorClock seen, HybridTime time, boolean there) {}

    /// Expired content was removed.
    ///
    /// @param due when it had, in milliseconds since 1970
    private record Taken(Mortal what, Dot dot, VectorClock seen, long due) {}

    /// The changes of a transaction to the content of an object.
    private static final class Done {
        private boolean adds;
        private boolean removes;
    }

    private final List<Word> words = new ArrayList<>();
    private final List<Taken> taken = new ArrayList<>();
    private final List<Content> contents = new ArrayList<>();

    /// The latest time each replica has told, since it started and before.
    private final Map<ReplicaId, HybridTime> told = new HashMap<>();

    private final Map<ReplicaId, HybridTime> toldBefore = new HashMap<>();

    /// What made each replica a member.
    private final Map<ReplicaId, Set<Dot>> joins = new HashMap<>();

    private boolean forgotten;

    /// Whether a clock has been changed.
    private boolean changed;

    NothingGoneTooEarly() {
        super("nothing gone too early");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Started(var at, _, var recovered, _) -> {
                words.removeIf(word -> isLost(word.dot(), at, recovered));
                taken.removeIf(each -> isLost(each.dot(), at, recovered));
                contents.removeIf(each -> isLost(each.dot(), at, recovered));
                toldBefore.merge(at, told.getOrDefault(at, HybridTime.ZERO), HybridTime::max);
                told.remove(at);
            }
            case Event.ClockChanged() -> changed = true;
            case Event.Sent(var at, var envelope) -> {
                if (envelope.message() instanceof PeerMessage.Delivered delivered) {
                    told.merge(at, delivered.time(), HybridTime::max);
                } else if (envelope.message() instanceof PeerMessage.Report report) {
                    told.merge(at, report.time(), HybridTime::max);
                }
            }
            case Event.SectionAppended(var at, var tagged) -> {
                if (tagged.first().replica().equals(at)) {
                    issued(at, tagged);
                }
            }
            default -> {}
        }
    }

    private static boolean isLost(Dot dot, ReplicaId at, VectorClock recovered) {
        return dot.replica().equals(at) && !recovered.contains(dot);
    }

    private void issued(ReplicaId at, Tagged<Transaction> tagged) {
        var promised = told.getOrDefault(at, HybridTime.ZERO);
        check(
                changed || tagged.time().compareTo(promised) > 0,
                "%s is of %s, and %s had told that what it does is later than %s",
                tagged.first(),
                tagged.time(),
                at,
                promised);
        switch (tagged.payload()) {
            case Transaction.Founded _ -> joined(at, tagged.first());
            case Transaction.Joined(var replica, _, _) -> joined(replica, tagged.first());
            case Transaction.Forgotten _ -> forgotten = true;
            case Transaction.Changes changes -> changed(tagged, changes);
            case Transaction.Reissued _,
                    Transaction.Destroyed _,
                    Transaction.Assembled _,
                    Transaction.Ceased _,
                    Transaction.Retired _ -> {}
        }
    }

    private void joined(ReplicaId replica, Dot by) {
        joins.computeIfAbsent(replica, _ -> new HashSet<>()).add(by);
    }

    private void changed(Tagged<Transaction> tagged, Transaction.Changes changes) {
        var done = new LinkedHashMap<Mortal, Done>();
        for (var effect : changes.effects()) {
            var dot = tagged.first().plus(effect.offset());
            if (effect.effect() instanceof RecursiveResetMap.Effect change) {
                for (var each : inMap(change)) {
                    Mortal.of(effect.key(), Optional.of(each.field().key()))
                            .ifPresent(what -> did(what, dot, each.effect(), tagged, done));
                }
            } else {
                Mortal.of(effect.key(), Optional.empty())
                        .ifPresent(what -> did(what, dot, effect.effect(), tagged, done));
            }
        }
        done.forEach((what, each) -> done(what, each, tagged));
    }

    private void did(
            Mortal what,
            Dot dot,
            Object effect,
            Tagged<Transaction> tagged,
            Map<Mortal, Done> done) {
        if (effect instanceof Expiry.Operation life) {
            said(what, dot, life, tagged);
            return;
        }
        var adds =
                effect instanceof AddWinsSet.Operation.Add
                        || effect instanceof StringValue.Effect.Assign;
        var each = done.computeIfAbsent(what, _ -> new Done());
        each.adds |= adds;
        each.removes |= !adds;
        contents.add(new Content(what, dot, tagged.seen(), tagged.time(), adds));
    }

    private static List<Field.Effect<?, ?, ?>> inMap(RecursiveResetMap.Effect effect) {
        return switch (effect) {
            case RecursiveResetMap.Effect.Update(var update) -> List.of(update);
            case RecursiveResetMap.Effect.Assign(var all) -> all;
            case RecursiveResetMap.Effect.Remove(var resets) -> resets;
            case RecursiveResetMap.Effect.Clear(var resets) -> resets;
            case RecursiveResetMap.Effect.ClearWithLives(var resets) -> resets;
        };
    }

    private void said(Mortal what, Dot dot, Expiry.Operation life, Tagged<Transaction> tagged) {
        var before = toldBefore.getOrDefault(dot.replica(), HybridTime.ZERO);
        if (changed) {
            before = before.max(told.getOrDefault(dot.replica(), HybridTime.ZERO));
        }
        var word =
                new Word(
                        what,
                        dot,
                        life,
                        tagged.seen(),
                        tagged.time(),
                        tagged.time().compareTo(before) > 0);
        words.add(word);
        taken.forEach(each -> compare(each, word));
    }

    private void done(Mortal what, Done done, Tagged<Transaction> tagged) {
        if (done.removes && !done.adds) {
            var gone = new Taken(what, tagged.first(), tagged.seen(), due(what, tagged.seen()));
            check(
                    forgotten || gone.due() <= tagged.time().millis(),
                    "%s of %s took away a %s that expires at %d",
                    gone.dot(),
                    tagged.time(),
                    what,
                    gone.due());
            taken.add(gone);
            words.forEach(word -> compare(gone, word));
        }
    }

    /// When it expired, for a replica that has seen so much.
    private long due(Mortal what, VectorClock seen) {
        var known =
                words.stream()
                        .filter(word -> word.what().equals(what) && seen.contains(word.dot()))
                        .toList();
        var shown = shown(what, seen).filter(_ -> what.kind() == Mortal.Kind.FIELD);
        return known.stream()
                .filter(word -> known.stream().noneMatch(other -> other.saw(word)))
                .mapToLong(word ->
                        switch (word.operation()) {
                            case Expiry.Operation.ExpireAt(var millis) -> millis;
                            case Expiry.Operation.Persist() -> Long.MAX_VALUE;
                            case Expiry.Operation.Give(var until, _) ->
                                    shown.filter(word::isOlderThan).isPresent() ? 0 : until;
                            case Expiry.Operation.Reset _,
                                    Expiry.Operation.Free _,
                                    Expiry.Operation.Leave _ ->
                                    0;
                        })
                .max()
                .orElse(0);
    }

    /// The assignment that wins in the field: an older life is not about it.
    private Optional<Content> shown(Mortal what, VectorClock seen) {
        var known =
                contents.stream()
                        .filter(value -> value.what().equals(what) && seen.contains(value.dot()))
                        .toList();
        return known.stream()
                .filter(Content::there)
                .filter(value ->
                        known.stream().noneMatch(other -> other.seen().contains(value.dot())))
                .max(Comparator.comparing(Content::time).thenComparing(Content::dot));
    }

    private void compare(Taken what, Word word) {
        if (forgotten
                || !word.what().equals(what.what())
                || word.operation() instanceof Expiry.Operation.Reset
                || word.operation() instanceof Expiry.Operation.Free
                || word.operation() instanceof Expiry.Operation.Leave
                || !word.counts()
                || what.seen().contains(word.dot())
                || word.seen().contains(what.dot())
                || !isMember(word.dot().replica(), what)
                || !isKnown(what, word.seen())) {
            return;
        }
        check(
                word.time().millis() >= what.due(),
                "%s took away a %s that expired at %d and had not seen %s, of %s: %s",
                what.dot(),
                what.what(),
                what.due(),
                word.dot(),
                word.time(),
                word.operation());
    }

    /// Whether a replica that has seen so much knew what was taken away: some of it, and of what
    /// was there before under that name, since nothing was.
    private boolean isKnown(Taken what, VectorClock seen) {
        return contents.stream()
                .filter(each -> each.there() && each.what().equals(what.what()))
                .filter(each -> what.seen().contains(each.dot()) && seen.contains(each.dot()))
                .anyMatch(each -> taken.stream().noneMatch(before -> isGone(each, before, what)));
    }

    private static boolean isGone(Content added, Taken before, Taken what) {
        return before.what().equals(what.what())
                && what.seen().contains(before.dot())
                && before.seen().contains(added.dot());
    }

    private boolean isMember(ReplicaId replica, Taken what) {
        return replica.name().equals(StrongFact.GROUP_NAME)
                || joins.getOrDefault(replica, Set.of()).stream().anyMatch(what.seen()::contains);
    }
}
