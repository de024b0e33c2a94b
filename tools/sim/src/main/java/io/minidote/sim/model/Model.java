package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Edit;
import io.minidote.membership.HeldScope;
import io.minidote.state.Location;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The histories of all objects of a run. Its methods throw a [Mismatch].
///
/// A fault needs no rule here: a view is judged by the transactions that its clock covers, and a
/// lost one is covered by none. Replicas also change data by themselves: they reissue, evict, and
/// collect. Such a transaction enters with its logged effects, after [Removals] has judged it.
public final class Model {

    /// A run of a request, and its transaction once it has one.
    private static final class Attempt {
        final String client;
        final Execution execution;
        @Nullable Commit commit;

        Attempt(String client, Execution execution) {
            this.client = client;
            this.execution = execution;
        }
    }

    private static final Bytes RESERVED = Bytes.of("minidote:");

    private final Commits commits = new Commits();
    private final Removals removals = new Removals(commits);
    private final Map<Location, Place> keys = new LinkedHashMap<>();

    private final Map<Dot, List<Attempt>> byDot = new HashMap<>();
    private final Map<Long, List<Attempt>> byRequest = new HashMap<>(); // never iterated

    /// The first dots of the runs in the current step of each replica.
    private final Map<ReplicaId, List<Dot>> ranInStep = new HashMap<>(); // never iterated

    /// The commits of the latest view of each replica.
    private final Map<ReplicaId, BitSet> compared = new HashMap<>(); // never iterated

    public Removals removals() {
        return removals;
    }

    /// A replica has run the operations of a client.
    ///
    /// @param request the number by which it may be [acknowledged][#acknowledged]
    public void ran(String client, OptionalLong request, Execution execution) {
        var attempt = new Attempt(client, execution);

        byDot.computeIfAbsent(execution.first(), _ -> new ArrayList<>()).add(attempt);
        if (!execution.isStrong()) {
            var first = execution.first();
            ranInStep.computeIfAbsent(first.replica(), _ -> new ArrayList<>()).add(first);
        }
        request.ifPresent(it -> byRequest.computeIfAbsent(it, _ -> new ArrayList<>()).add(attempt));
    }

    /// A replica is about to start, or has merged a state.
    public void holds(ReplicaId at, StreamEnds ends) {
        var _ = commits.holds(at, ends);
    }

    public void started(ReplicaId at) {
        stepped(at);
        removals.started(at);
        compared.remove(at);
    }

    /// A replica logs a request in the step in which it runs. It has refused the others, and may
    /// use their dots for anything.
    public void stepped(ReplicaId at) {
        var dots = ranInStep.remove(at);
        if (dots != null) {
            dots.forEach(byDot::remove);
        }
    }

    /// A replica logs a frame, its own or another's.
    public void logged(ReplicaId at, Tagged<Transaction> frame) {
        commits.add(
                at,
                frame,
                (commit, section, isNew) -> {
                    if (isNew) {
                        add(commit, section.payload(), section.seen());
                    }
                });
    }

    private void add(Commit commit, Transaction transaction, VectorClock seen) {
        removals.changeMembers(commit, transaction);
        commit.hasId = transaction.once().isPresent();
        var effects = transaction.effects();
        if (transaction instanceof Transaction.Reissued reissued) {
            commit.author = "the reissue of " + new Dot(reissued.of(), reissued.upTo());
            commit.level = effects.stream().mapToInt(Effect::level).max().orElse(0);
            effects.forEach(effect -> addLogged(commit, effect, false));
            new Reissues(commits).judge(commit, reissued);
        } else if (transaction instanceof Transaction.Changes) {
            byRequest(commit, effects)
                    .forEach((first, own) ->
                            attempt(first, seen, own)
                                    .ifPresentOrElse(
                                            attempt -> addRequest(commit, attempt, own),
                                            () ->
                                                    own.forEach(effect ->
                                                            addLogged(commit, effect, true))));
        }
    }

    /// The effects by the first dots of their requests. Below the format level of sections, several
    /// requests share a transaction without a boundary.
    private Map<Dot, List<Effect<?, ?, ?>>> byRequest(
            Commit commit, List<Effect<?, ?, ?>> effects) {
        var requests = new LinkedHashMap<Dot, List<Effect<?, ?, ?>>>();
        var first = commit.first;
        var offset = 0;
        for (var effect : effects) {
            for (; offset <= effect.offset(); offset++) {
                var dot = commit.first.plus(offset);
                if (byDot.getOrDefault(dot, List.of()).stream()
                        .anyMatch(it -> !it.execution.isStrong())) {
                    first = dot;
                }
            }
            requests.computeIfAbsent(first, _ -> new ArrayList<>()).add(effect);
        }
        return requests;
    }

    /// These events of a replica are listed for an operator.
    public void listed(ReplicaId of, long from, long to) {
        commits.list(of, from, to);
    }

    /// The latest run that fits a transaction. Of the runs of several leaders, the most similar.
    private Optional<Attempt> attempt(Dot first, VectorClock seen, List<Effect<?, ?, ?>> effects) {
        return byDot.getOrDefault(first, List.of()).reversed().stream()
                .filter(it -> !it.execution.isStrong() || it.execution.seen().equals(seen))
                .filter(it -> it.commit == null && it.execution.fits(effects))
                .max(
                        Comparator.comparingLong(it ->
                                it.execution.isStrong() ? it.execution.likeness(effects) : 0));
    }

    private void addRequest(Commit commit, Attempt attempt, List<Effect<?, ?, ?>> effects) {
        attempt.commit = commit;
        commit.author = attempt.client;
        commit.level = attempt.execution.level();
        var logged = byKey(effects, effect -> Location.of(effect.key()));
        byKey(
                        attempt.execution.steps().stream()
                                .filter(step -> !isReserved(step.key().bucket()))
                                .toList(),
                        Execution.Step::location)
                .forEach((location, steps) ->
                        new Request(attempt.execution, commit, key(location), removals)
                                .add(steps, logged.getOrDefault(location, List.of())));
    }

    private static <T> Map<Location, List<T>> byKey(List<T> some, Function<T, Location> key) {
        return some.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }

    /// @param isUnasked whether no client has ever asked for it
    private void addLogged(Commit commit, Effect<?, ?, ?> effect, boolean isUnasked) {
        if (isReserved(effect.key().bucket())) {
            return;
        }
        if (isUnasked && !Removals.needsNoClient(effect)) {
            throw new Mismatch("no client has asked for %s of %s", Reader.brief(effect), commit);
        }
        var reader = new Reader(commit.past, Reader.BEFORE_ALL);
        Effects.read(
                key(Location.of(effect.key())),
                effect,
                commit.first,
                (place, type, operation) -> {
                    if (isUnasked && type != BoundedCounter.TYPE) {
                        removals.judge(commit, place, type);
                    }
                    var decided =
                            operation instanceof Edit edit
                                    ? Strings.ranked(edit, commit, reader.history(place, type))
                                    : operation;
                    place.add(type, commit.update(decided, null));
                });
    }

    /// The replicas keep their own records in such buckets.
    static boolean isReserved(Bytes bucket) {
        return bucket.startsWith(RESERVED);
    }

    private Place key(Location location) {
        return keys.computeIfAbsent(location, Place::new);
    }

    /// A client was told that its request is done. If that has no transaction, its operations must
    /// change nothing.
    ///
    /// @param clock of the answer. It covers no later change of the request's keys
    public void acknowledged(ReplicaId at, long request, VectorClock clock) {
        var attempts = Objects.requireNonNullElse(byRequest.remove(request), List.<Attempt>of());
        if (attempts.isEmpty() || attempts.getLast().execution.isStrong()) {
            return; // any of several runs may be the one that the group has decided
        }
        var attempt = attempts.getLast();
        var covered = commits.covered(at, clock);
        if (attempt.commit != null && !covered.get(attempt.commit.number)) {
            throw new Mismatch(
                    "%s is acknowledged with the clock %s, which lacks it", attempt.commit, clock);
        } else if (attempt.commit == null && !attempt.execution.isInteractive()) {
            requireNoChange(attempt, covered);
        }
    }

    private void requireNoChange(Attempt attempt, BitSet seen) {
        var execution = attempt.execution;
        var time = HybridTime.at(Instant.ofEpochMilli(execution.now()));
        var commit = commits.imagined(execution.first(), time, seen);
        addRequest(commit, attempt, List.of());
        var before = new Reader(commit.before(), execution.now());
        var after = new Reader(commit.past, execution.now());
        commit.keys().forEach(key -> requireSame(key, before, after, commit));
    }

    private static void requireSame(Place place, Reader before, Reader after, Commit commit) {
        for (var type : place.types()) {
            place.fields(type).values().forEach(field -> requireSame(field, before, after, commit));
            if (!Fields.isMap(type)) {
                var expected = after.value(place, type);
                var found = before.value(place, type);
                if (found.isExact()
                        && expected.isExact()
                        && !found.value().equals(expected.value())) {
                    throw new Mismatch(
                            "%s is acknowledged, but no log has its change of the %s at %s%n  expected: %s%n  found:    %s%n%s",
                            commit,
                            type.name(),
                            place,
                            Reader.brief(expected.value()),
                            Reader.brief(found.value()),
                            after.describe(place, type));
                }
            }
        }
    }

    /// Compares every key of a view, and every key that the view lacks.
    ///
    /// @return the number of keys
    public int compareAll(ReplicaId at, View view) {
        for (var bucket : view.objects().buckets()) {
            if (!isReserved(bucket)) {
                view.forEachKey(bucket, name -> key(new Location(bucket, name)));
            }
        }
        return compare(at, view, commits.covered(at, view.clock()), keys.values());
    }

    /// Compares the keys that have changed since the last call for this replica.
    ///
    /// @return their number
    public int compareChanged(ReplicaId at, View view) {
        var covered = commits.covered(at, view.clock());
        var added = (BitSet) covered.clone();
        added.andNot(Objects.requireNonNullElseGet(compared.put(at, covered), BitSet::new));
        var changed = new LinkedHashSet<Place>();
        for (var number = added.nextSetBit(0); number >= 0; number = added.nextSetBit(number + 1)) {
            commits.get(number).changes.forEach(change -> changed.add(change.place().key()));
        }
        return compare(at, view, covered, changed);
    }

    private int compare(ReplicaId at, View view, BitSet covered, Collection<Place> some) {
        removals.judgeView(at, view.time().millis(), covered);
        var scope = HeldScope.of(view.objects().get(HeldScope.KEY));
        var comparison =
                new Comparison(at, view, new Reader(covered, view.time().millis()), removals);
        for (var key : some) {
            if (scope.reads(key.location.bucket(), key.location.key())) {
                comparison.of(key);
            }
        }
        return some.size();
    }
}
