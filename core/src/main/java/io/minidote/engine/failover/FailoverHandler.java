package io.minidote.engine.failover;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.peers.Availability;
import io.minidote.life.Obstacle;
import io.minidote.life.Work;
import io.minidote.replica.Action;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Decides when a replica catches up, when new connections wait, and when a stopping replica may
/// go. Without [Input.CatchUp] it only answers its peers.
public final class FailoverHandler {
    /// The time after a change in which new connections wait, in greetings.
    private static final int BARRIER_FOR = 30;

    private final ReplicaContext context;
    private final Availability availability;
    private final Barriers barriers;
    private final Absences absences;
    private final LongCatchUp longCatchUp;
    private final Relays relays;
    private final Drains drains;
    private final OverdueUpdates overdue;
    private @Nullable FailoverSettings settings;
    private @Nullable CatchUpWait catchUp;
    private long latestRound;

    /// As of the latest look: whether this replica was ready, and the members that were.
    private boolean wasReady;

    /// Whether new connections wait for another reason than overdue updates.
    private boolean awaitsAllMembers;

    private List<String> ready = List.of();
    private Instant changed = Instant.EPOCH;
    private Instant nextLook = Instant.MIN;
    private Instant toldUnready = Instant.MIN;
    private Action.@Nullable Admit admitted;

    public FailoverHandler(ReplicaContext context) {
        this.context = context;
        availability = context.peers.availability();
        barriers = new Barriers(context, availability, this::nextRound);
        absences = new Absences(context, availability);
        relays = new Relays(context, availability);
        drains = new Drains(context, availability, relays);
        overdue = new OverdueUpdates(context, availability);
        longCatchUp = new LongCatchUp(context, availability, this::nextWait);
        latestRound = Long.MIN_VALUE + (context.settings.freshCluster() >>> 2);
    }

    private ClockRound nextRound() {
        return new ClockRound(context, ++latestRound, availability.now());
    }

    private CatchUpWait nextWait() {
        return new CatchUpWait(context, availability, this::nextRound);
    }

    /// Whether a drain has begun.
    public boolean isStopping() {
        return context.life.permits().has(Obstacle.STOPPING);
    }

    /// Whether new connections wait.
    public boolean hasBarriers() {
        return !barriers.isEmpty();
    }

    public boolean isIdle() {
        return !context.life.isCatchingUp()
                && longCatchUp.current() == null
                && barriers.isEmpty()
                && drains.isEmpty()
                && overdue.isIdle();
    }

    /// The progress of the replica, in words.
    public String progress() {
        var wait = context.life.isCatchingUp() ? catchUp : longCatchUp.current();
        if (!context.life.isCatchingUp() && wait == null
                || !context.may(Work.SERVE)
                || context.stateFetcher.progress().isPresent()) {
            return context.progress();
        }
        return wait == null ? "catching up" : "catching up: " + wait.progress();
    }

    public void handle(Input.OfFailover input) {
        switch (input) {
            case Input.CatchUp(var wanted) -> {
                settings = wanted;
                catchUp = null;
                if (wanted.catchUp().isPositive()) {
                    context.life.beginFirstCatchUp();
                } else {
                    context.life.endCatchUp();
                }
            }
            case Input.Barrier(var id) -> barriers.add(id);
            case Input.Fence _, Input.ClientsHeld _ ->
                    throw new IllegalArgumentException(input + " has another handler");
            case Input.Stalled(var isFreeze) -> {
                availability.stalled();
                admitted = null;
                noteChange();
                if (isFreeze && settings != null && settings.catchUp().isPositive()) {
                    catchUp = null;
                    context.life.beginCatchUp();
                }
            }
            case Input.Connecting(var peers) -> availability.connecting(peers);
            case Input.Troubled(var isTroubled) -> context.life.troubled(isTroubled);
        }
    }

    /// Begins the drain of a stop.
    ///
    /// @param haveRun whether the requests before it have run
    public void stop(Input.Drain drain, BooleanSupplier haveRun) {
        context.life.stop();
        drains.add(
                drain.deadline(),
                haveRun,
                confirming -> context.replyNow(drain.id(), new Response.Acknowledged(confirming)));
    }

    /// Begins the drain of a replica that has paused for a merge in place.
    public void drainForMerge(Instant deadline, Runnable then) {
        drains.add(deadline, () -> true, _ -> then.run());
    }

    /// Whether clients are served that could move to another member.
    public boolean hasMovableClients() {
        return settings != null && context.may(Work.OPEN_DOORS) && !availability.others().isEmpty();
    }

    private void noteChange() {
        changed = availability.now();
        nextLook = Instant.MIN;
    }

    /// This replica has paused for longer than a greeting.
    public void paused() {
        noteChange();
    }

    public void connected() {
        toldUnready = Instant.MIN;
        nextLook = Instant.MIN;
    }

    public void disconnected() {
        nextLook = Instant.MIN;
    }

    /// Looks at each message of a peer, after the other handlers.
    public void received(ReplicaId from, PeerMessage message) {

        if (message instanceof PeerMessage.AskForClock(var round)) {
            context.send(
                    from.name(), new PeerMessage.ShownClock(round, context.published().clock()));
        } else if (message instanceof PeerMessage.Ready(var isReady)) {
            availability.told(from, isReady);
            nextLook = Instant.MIN;
        } else if (message instanceof PeerMessage.AskForReach ask) {
            relays.received(from, ask);
        } else if (message instanceof PeerMessage.Reach reach) {
            relays.received(from, reach);
        } else {
            if (message instanceof PeerMessage.Delivered report
                            && !context.delivered().covers(report.clock())
                    || message instanceof PeerMessage.Overdue
                    || message instanceof PeerMessage.Updates updates
                            && updates.isForwarded()
                            && !overdue.isEmpty()) {
                nextLook = Instant.MIN;
            } else if (message instanceof PeerMessage.ShownClock(_, var clock)) {
                context.antiEntropy().learnt(from, clock);
            }
            barriers.received(from, message, latestRound);
            if (catchUp != null) {
                catchUp.received(from, message, latestRound);
            }
            var behind = longCatchUp.current();
            if (behind != null) {
                behind.received(from, message, latestRound);
            }
        }
    }

    /// Ends the waits that are over, after the view of a step has been published.
    public void step() {
        var wanted = settings;
        if (wanted != null) {
            if (context.life.isCatchingUp() && context.may(Work.SERVE)) {
                stepCatchUp(wanted);
            }
            if (wanted.reportsBacklog()) {
                longCatchUp.step(wanted.catchUp());
            }
            if (isReady() != wasReady || !availability.now().isBefore(nextLook)) {
                look(wanted);
            }
        }
        if (!barriers.isEmpty() && (catchUp == null || !context.may(Work.SERVE))) {
            overdue.pull();
            barriers.step(awaitsAllMembers ? Collections.emptySet() : overdue.suspects());
        }
        if (!drains.isEmpty()) {
            drains.step();
        }
    }

    private void stepCatchUp(FailoverSettings wanted) {
        if (catchUp == null) {
            catchUp = nextWait();
        }
        switch (catchUp.step()) {
            case COMPLETE -> noteUnreachable();
            case STUCK -> {
                context.outbox.emit(
                        new Action.CatchUpExpired("there is no progress; " + catchUp.progress()));
                longCatchUp.followTransferWithin(wanted.catchUp());
            }
            case ADVANCING -> {
                if (availability.now().isBefore(catchUp.began.plus(wanted.catchUp()))) {
                    return;
                }
                context.outbox.emit(
                        new Action.CatchUpExpired(
                                "start.catch-up has passed; " + catchUp.progress()));
                if (wanted.reportsBacklog()) {
                    longCatchUp.follow(catchUp);
                }
            }
        }
        catchUp = null;
        context.life.endCatchUp();
        noteChange();
    }

    /// A catch-up covers only the reachable members.
    private void noteUnreachable() {
        var reachable = availability.reachable();
        var names =
                availability.others().stream()
                        .filter(member -> !reachable.contains(member))
                        .map(ReplicaId::name)
                        .distinct()
                        .toList();
        if (!names.isEmpty()) {
            context.note(
                    "serving clients without having caught up with %s: not reachable"
                            .formatted(String.join(", ", names)));
        }
    }

    private boolean isReady() {
        return context.may(Work.BE_READY);
    }

    /// Looks for changes that make clients move.
    private void look(FailoverSettings wanted) {
        var others = availability.others();
        var readyNow = others.stream().filter(availability::isReady).map(ReplicaId::name).toList();
        if (!readyNow.equals(ready) || isReady() != wasReady) {
            changed = availability.now();
        }
        if (isReady() != wasReady || !isReady() && availability.isOlder(toldUnready, 1)) {
            tellReadiness();
        }
        ready = readyNow;
        wasReady = isReady();
        nextLook = availability.now().plus(context.settings.limits().reportEvery());
        if (wanted.handsBack() && context.may(Work.READ) && !isStopping()) {
            absences.step(ready);
        }
        awaitsAllMembers =
                switch (wanted.barrier()) {
                    case CHANGES ->
                            context.life.isCatchingUp()
                                    || !others.isEmpty()
                                            && !availability.isOlder(changed, BARRIER_FOR);
                    case ALWAYS -> context.life.isCatchingUp() || !others.isEmpty();
                    case OFF -> false;
                };
        if (wanted.barrier() != FailoverSettings.BarrierMode.OFF) {
            overdue.look(others);
        }
        var hasBarrier = awaitsAllMembers || !overdue.isEmpty();
        var admit = new Action.Admit(hasBarrier, longCatchUp.current() != null);
        if (!admit.equals(admitted)) {
            admitted = admit;
            context.outbox.emit(admit);
        }
    }

    private void tellReadiness() {
        toldUnready = availability.now();
        for (var member : availability.connected()) {
            context.send(member.name(), new PeerMessage.Ready(isReady()));
        }
    }
}
