package io.minidote.comparison;

import io.minidote.broadcast.ComparisonMessage;
import io.minidote.broadcast.ComparisonMessage.Ask;
import io.minidote.broadcast.ComparisonMessage.Held;
import io.minidote.broadcast.ComparisonMessage.Hold;
import io.minidote.broadcast.ComparisonMessage.Keys;
import io.minidote.broadcast.ComparisonMessage.Unable;
import io.minidote.broadcast.KeyName;
import io.minidote.broadcast.Transit;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Folds;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Answers the requests of coordinators, and holds one view for each of them.
public final class Respondent {

    /// The replica around the participant.
    public interface Host {
        View published();

        /// The keys of the published events that `high` has and `low` lacks, for any thread; empty
        /// if they are no longer remembered.
        Optional<Iterable<KeyName>> changed(VectorClock low, VectorClock high);

        void send(ReplicaId to, ComparisonMessage message);

        void run(HashJob job);

        /// Accepts the keys that a comparison with a coordinator leaves out. Any thread may use it.
        Predicate<KeyName> leftOut(ReplicaId coordinator);
    }

    /// A request of one of this number of earlier rounds was overtaken. Rounds that are further off
    /// belong to another run of the coordinator.
    private static final int OVERTAKEN = 1_000;

    /// A comparison in the background pauses for at least 4 s between two slices. So a slice that
    /// follows within this time is urgent; the messages don't say that.
    private static final Duration WITHOUT_PAUSE = Duration.ofSeconds(1);

    private static final class Holding {
        final Hold hold;
        final Optional<Set<KeyName>> only;
        Instant asked;
        @Nullable View view;

        /// Known after the first answer of the round.
        Optional<Set<KeyName>> skipped = Optional.empty();

        /// The request that waits for its events, or for the job in progress.
        @Nullable Ask waiting;

        @Nullable Ask running;
        HashJob.@Nullable Result latest;

        /// The mark of [Transit] for the latest answer.
        long mark;

        Holding(Hold hold, Optional<Set<KeyName>> only, Instant asked) {
            this.hold = hold;
            this.only = only;
            this.asked = asked;
        }
    }

    private final Host host;
    private final Transit transit;

    private final Duration patience;
    private final Map<ReplicaId, Holding> holdings = new TreeMap<>();

    /// The time up to which the next slice is urgent.
    private Instant urgentUntil = Instant.MIN;

    private boolean isUrgent;

    /// @param patience the time without a request after which a view is dropped
    public Respondent(Host host, Transit transit, Duration patience) {
        this.host = host;
        this.transit = transit;

        this.patience = patience;
    }

    public boolean isBusy() {
        return !holdings.isEmpty();
    }

    /// The keys that were skipped in the current round of a coordinator.
    public Set<KeyName> skipped(ReplicaId coordinator) {
        return Optional.ofNullable(holdings.get(coordinator))
                .flatMap(holding -> holding.skipped)
                .orElse(Collections.emptySet());
    }

    private @Nullable Holding find(ReplicaId coordinator, long round) {
        var holding = holdings.get(coordinator);
        return holding != null && holding.hold.round() == round ? holding : null;
    }

    public void hold(ReplicaId coordinator, Hold hold, Instant now) {
        var before = holdings.get(coordinator);
        if (before != null
                && Long.compareUnsigned(before.hold.round() - hold.round(), OVERTAKEN) < 0) {
            before.asked = now;
            confirm(coordinator, before);
            return;
        }
        var only =
                Optional.ofNullable(find(coordinator, hold.round() - 1))
                        .filter(_ -> hold.onlySkipped())
                        .flatMap(holding -> holding.skipped);
        if (hold.onlySkipped() && only.isEmpty()) {
            host.send(coordinator, new Unable(hold.round()));
        } else {
            isUrgent =
                    hold.onlySkipped()
                            ? isUrgent
                            : hold.range().from() > 0 && now.isBefore(urgentUntil);
            holdings.put(coordinator, new Holding(hold, only, now));
        }
    }

    private void confirm(ReplicaId coordinator, Holding holding) {
        if (holding.view != null) {
            host.send(coordinator, new Held(holding.hold.round(), holding.view.clock()));
        }
    }

    public void ask(ReplicaId coordinator, Ask ask, Instant now) {
        var holding = find(coordinator, ask.round());
        if (holding == null) {
            host.send(coordinator, new Unable(ask.round()));
            return;
        }
        holding.asked = now;
        if (ask.equals(holding.running)) {
            confirm(coordinator, holding);
        } else if (holding.latest != null && holding.latest.ask().equals(ask)) {
            // Other answers are hardly longer than a probe.
            if (holding.latest.answer() instanceof Keys
                    && !transit.mayRepeat(coordinator.name(), holding.mark)) {
                confirm(coordinator, holding);
            } else {
                answer(holding, holding.latest);
            }
        } else {
            holding.waiting = ask;
        }
    }

    public void end(ReplicaId coordinator, long round, Instant now) {
        if (find(coordinator, round) != null) {
            holdings.remove(coordinator);
            urgentUntil = now.plus(WITHOUT_PAUSE);
        }
    }

    public void hashed(HashJob.Result result) {
        var holding = find(result.coordinator(), result.ask().round());
        if (holding != null) {
            holding.running = null;
            holding.latest = result;
            if (result.ask().range().equals(holding.hold.range())) {
                holding.skipped = Optional.of(result.skipped());
            }
            answer(holding, result);
        }
    }

    private void answer(Holding holding, HashJob.Result result) {
        holding.mark = transit.mark();
        host.send(result.coordinator(), result.answer());
    }

    /// Continues with the requests whose events have been published.
    public void step(Instant now) {
        holdings.values().removeIf(holding -> holding.asked.plus(patience).isBefore(now));
        holdings.forEach(this::proceed);
    }

    private void proceed(ReplicaId coordinator, Holding holding) {
        var published = host.published();
        if (holding.view == null && published.clock().covers(holding.hold.atLeast())) {
            holding.view = published;
            confirm(coordinator, holding);
        }
        var ask = holding.waiting;
        var view = holding.view;
        if (ask == null
                || view == null
                || holding.running != null
                || !published.clock().covers(ask.high())) {
            return;
        }
        holding.waiting = null;
        var changed =
                holding.skipped
                        .<Iterable<KeyName>>map(keys -> keys)
                        .or(() -> host.changed(ask.low(), ask.high()));
        // After a restart, a repeated Hold leads to another view than the coordinator knows.
        if (changed.isPresent()
                && view.clock().covers(ask.low())
                && ask.high().covers(view.clock())) {
            holding.running = ask;
            var differs = !ask.range().equals(holding.hold.range());
            host.run(
                    new HashJob(
                            coordinator,
                            ask,
                            view,
                            Folds.of(published.objects().get(Folds.KEY)),
                            changed.get(),
                            holding.only,
                            host.leftOut(coordinator),
                            isUrgent || differs));
        } else {
            host.send(coordinator, new Unable(ask.round()));
        }
    }
}
