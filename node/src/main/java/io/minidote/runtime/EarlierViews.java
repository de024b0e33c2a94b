package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.budget.Claim;
import io.minidote.clock.VectorClock;
import io.minidote.memory.ProcessMemory;
import io.minidote.replica.Response;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import io.minidote.state.View;
import io.minidote.storage.TimeTravel;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Makes views of earlier moments, each on a thread of its own: other requests don't wait.
///
/// A view is kept for a short time, for further requests. At most `limit.earlier-views` exist or
/// are in preparation, and none takes more memory than `limit.earlier-view`.
public final class EarlierViews {

    private static final Duration KEPT = Duration.ofSeconds(30);

    private record Kept(int incarnation, PointInTime then, Scope scope, View view) {}

    private final String thread;
    private final int most;
    private final long maxWeight;
    private final String maxWeightText;
    private final Loop loop;
    private final Executor later =
            CompletableFuture.delayedExecutor(
                    KEPT.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);

    /// The oldest first.
    private final Deque<Kept> kept = new ArrayDeque<>();

    /// Number of views in preparation.
    private int making;

    public EarlierViews(RuntimeOptions options, Loop loop) {
        this.loop = loop;
        thread = options.thread("earlier");
        most = options.earlierViews();
        maxWeight = options.earlierView();
        maxWeightText = Readable.bytes(maxWeight);
    }

    /// Answers [Response.Covered] with the view, or the reason why there is none, at once or on
    /// another thread.
    ///
    /// @param then a moment whose events are all published here
    public void make(PointInTime then, Scope scope, Consumer<Response> answer) {
        var incarnation = loop.incarnation();
        var known = find(incarnation, then, scope);
        if (known.isPresent()) {
            answer.accept(new Response.Covered(known.get()));
        } else if (begin()) {
            Thread.ofPlatform()
                    .daemon()
                    .name(thread)
                    .uncaughtExceptionHandler((_, broken) -> loop.fail(broken))
                    .start(() -> {
                        Optional<Kept> made = Optional.empty();
                        Response response;
                        try {
                            response = make(incarnation, then, scope);
                            if (response instanceof Response.Covered(var view)) {
                                made =
                                        Optional.of(
                                                new Kept(incarnation.number(), then, scope, view));
                            }
                        } catch (Throwable failed) { // the caller must get an answer in any case
                            response = explain(incarnation, failed);
                        }
                        end(made);
                        ClientGateway.callBack(answer, response);
                    });
        } else {
            answer.accept(
                    new Response.Busy(
                            "limit.earlier-views",
                            most + " views of earlier moments are already being made"));
        }
    }

    private Response make(Incarnation incarnation, PointInTime then, Scope scope)
            throws IOException {
        var room = new ViewRoom();
        return switch (TimeTravel.to(
                then,
                scope,
                incarnation.log(),
                incarnation.snapshots(),
                incarnation.marks().times(),
                room::fits)) {
            case TimeTravel.Found.Seen(var view) -> new Response.Covered(view);
            case TimeTravel.Found.TooEarly(var oldest, var since) ->
                    new Response.TooEarly(abridged(oldest), since);
            case TimeTravel.Found.Never(var why) -> new Response.Refused(why);
            case TimeTravel.Found.TooLarge() when room.isMissing ->
                    new Response.Busy(
                            "limit.earlier-view",
                            "the earlier data has no room beside the present data: ask for fewer keys, or raise memory.total");
            case TimeTravel.Found.TooLarge() ->
                    new Response.Busy(
                            "limit.earlier-view",
                            "what there was then takes more than %s of memory: ask for fewer keys, or raise the limit"
                                    .formatted(maxWeightText));
        };
    }

    /// Checks a growing view against its limit, and against the free memory at each step.
    private final class ViewRoom {
        private static final long STEP = 4 << 20;

        private long granted = STEP;
        boolean isMissing;

        boolean fits(long weight) {
            if (weight > granted && weight <= maxWeight) {
                granted = weight + STEP;
                isMissing = !ProcessMemory.BUDGET.fits(Claim.REQUEST, 2 * STEP);
            }
            return weight <= maxWeight && !isMissing;
        }
    }

    private VectorClock abridged(VectorClock clock) {
        return loop.gateway().view().membership().abridged(clock);
    }

    /// Damage in old files does not affect readers of the present.
    private Response explain(Incarnation incarnation, Throwable failed) {
        if (loop.isOver(incarnation)) {
            return new Response.Stopped("the node has stopped, or goes on as a new replica");
        }
        LOG.warn("an earlier moment cannot be seen", failed);
        return new Response.Refused("what was then cannot be read: " + failed.getMessage());
    }

    private synchronized Optional<View> find(
            Incarnation incarnation, PointInTime then, Scope scope) {
        return kept.stream()
                .filter(each ->
                        each.incarnation() == incarnation.number()
                                && each.then().equals(then)
                                && each.scope().covers(scope))
                .map(Kept::view)
                .findFirst();
    }

    /// Reserves a place, if necessary that of a finished view.
    private synchronized boolean begin() {
        if (making == most) {
            return false;
        }
        making++;
        if (making + kept.size() > most) {
            kept.remove();
        }
        return true;
    }

    private synchronized void end(Optional<Kept> made) {
        making--;
        made.ifPresent(each -> {
            kept.add(each);
            var weak = new WeakReference<>(each); // a later view may take its place
            later.execute(() -> forget(weak));
        });
    }

    private synchronized void forget(WeakReference<Kept> old) {
        kept.removeIf(old::refersTo);
    }
}
