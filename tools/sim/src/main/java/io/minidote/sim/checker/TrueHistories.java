package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.replica.Faults;
import io.minidote.sim.model.Mismatch;
import io.minidote.sim.model.Pasts;
import io.minidote.state.Digest;
import io.minidote.state.StrongFact;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// No replica applies a false history, and two disks that have written under one id leave no
/// difference behind.
///
/// Looked at: each transaction in a log has seen the stable events of that replica, and has the
/// time that its origin gave it. A frame behind another disk's frame has not, because it holds only
/// the difference. The replica has the very transactions that it depends on ([Pasts]). After a fork
/// all nodes are members, have equal data and report nothing. They have each acknowledged write of
/// a surviving disk once, unless it is listed.
public final class TrueHistories extends Checker {

    private static final Bytes BUCKET = Bytes.of("forks");

    /// Each write during a fork adds an element, and counts it.
    public static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> WRITES =
            new Key<>(BUCKET, Bytes.of("writes"), AddWinsSet.TYPE);

    public static final Key<
                    ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            COUNT = new Key<>(BUCKET, Bytes.of("count"), ResettableCounter.TYPE);

    private record Version(Dot first, HybridTime time) {
        Version(Tagged<?> tagged) {
            this(tagged.first(), tagged.time());
        }
    }

    private final Pasts pasts = new Pasts();

    /// The replicas that have run. A group has no log of its own: its members log what it decides.
    private final Set<ReplicaId> authors = new HashSet<>();

    private final Set<Version> written = new HashSet<>();
    private final Map<ReplicaId, VectorClock> stable = new HashMap<>();
    private final Map<ReplicaId, Faults> findings = new HashMap<>();

    /// The dots of the transactions that have added or reissued each element.
    private final Map<Bytes, List<Dot>> added = new HashMap<>();

    private final List<Event.PutAside> listed = new ArrayList<>();
    private boolean hasFork;

    TrueHistories() {
        super("no false history");
    }

    @Override
    public boolean judgesForks() {
        return true;
    }

    @Override
    public void on(Event event) {
        try {
            judge(event);
        } catch (Mismatch mismatch) {
            check(false, "%s", String.valueOf(mismatch.getMessage()));
        }
    }

    private void judge(Event event) {
        switch (event) {
            case Event.Started started -> {
                if (!started.at().name().equals(StrongFact.GROUP_NAME)) {
                    authors.add(started.at());
                }
                stable.remove(started.at());
            }
            case Event.Published(var at, var view) -> stable.put(at, view.stable());
            case Event.Appended(var at, var tagged) -> appended(at, tagged);
            case Event.Holds(var at, var ends) -> pasts.holds(at, ends);
            case Event.Measured measured -> findings.put(measured.at(), measured.status().faults());
            case Event.PutAside entry -> listed.add(entry);
            case Event.Cloned _ -> hasFork = true;
            case Event.AwaitedQuiet(var after, var obstacle) when hasFork ->
                    check(obstacle.isEmpty(), "long after %s: %s", after, obstacle.orElse(""));
            case Event.ForkEnded ended -> ended.outcomes().forEach(it -> judge(it, ended));
            default -> {}
        }
    }

    private void appended(ReplicaId at, Tagged<Transaction> tagged) {
        var origin = tagged.first().replica();
        var events = stable.getOrDefault(at, VectorClock.EMPTY);
        check(
                tagged.seen().covers(events),
                "%s has applied %s, which has seen %s, although %s was stable there",
                at,
                tagged.first(),
                tagged.seen(),
                events);
        if (origin.equals(at)) {
            written.add(new Version(tagged));
            remember(tagged);
        } else {
            require(
                    !authors.contains(origin) || written.contains(new Version(tagged)),
                    "%s has applied %s behind other events than its origin had",
                    at,
                    tagged.first());
        }
        pasts.logged(at, tagged);
    }

    private void remember(Tagged<Transaction> tagged) {
        for (var effect : tagged.payload().effects()) {
            if (effect.key().equals(WRITES)
                    && effect.effect() instanceof AddWinsSet.Operation.Add(var elements)) {
                var dot = tagged.first().plus(effect.offset());
                elements.forEach(it -> added.computeIfAbsent(it, _ -> new ArrayList<>()).add(dot));
            }
        }
    }

    private void judge(Event.Outcome outcome, Event.ForkEnded ended) {
        var at = outcome.at();
        var view = outcome.view();
        var first = ended.outcomes().getFirst();
        var events = view.stable().join(first.view().stable());
        check(
                Digest.of(view, events).equals(Digest.of(first.view(), events)),
                "%s and %s differ after a fork: %s",
                at,
                first.at(),
                Difference.between(view, first.view(), events));
        var faults = findings.get(at);
        check(
                faults != null && faults.forks().isEmpty() && faults.held().isEmpty(),
                "%s still reports %s after the operator has followed its advice",
                at,
                String.valueOf(faults));
        var elements = new HashSet<>(view.read(WRITES).value());
        check(
                view.read(COUNT).value().longValue() == elements.size(),
                "%s has %d writes of the fork, and has counted %s",
                at,
                elements.size(),
                view.read(COUNT).value());
        for (var element : ended.acknowledged()) {
            var dots = added.getOrDefault(element, List.of());
            check(
                    elements.contains(element) || dots.stream().anyMatch(this::isListed),
                    "'%s' was acknowledged as %s, and is neither at %s nor listed",
                    element,
                    dots,
                    at);
        }
    }

    private boolean isListed(Dot dot) {
        return listed.stream()
                .anyMatch(entry ->
                        entry.of().equals(dot.replica())
                                && entry.from() <= dot.counter()
                                && dot.counter() <= entry.to());
    }
}
