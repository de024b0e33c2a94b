package io.minidote.server.failover;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Action;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.Life;
import io.minidote.server.life.Obstacle;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Availability;
import io.minidote.server.peers.Peers;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Decides when a replica catches up, when new connections wait, and when a stopping replica may
/// go. Without [Input.CatchUp] it only answers its peers.
public final class FailoverHandler {
    /// The time after a change in which new connections wait, in greetings.
    private static final int BARRIER_FOR = 30;

    private final Settings settings;
    private final Life life;
    private final Times time;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final Availability availability;
    private final Barriers barriers;
    private final Absences absences;
    private final LongCatchUp longCatchUp;
    private final Relays relays;
    private final Drains drains;
    private final OverdueUpdates overdue;
    private @Nullable FailoverSettings configured;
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

    public FailoverHandler(
            ReplicaId self,
            Settings settings,
            Life life,
            Peers peers,
            Times time,
            Known knowledge,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            OwnHistory history) {
        this.settings = settings;
        this.life = life;
        this.time = time;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        availability = peers.availability();
        barriers = new Barriers(data, output, availability, this::nextRound);
        absences = new Absences(time, output, availability);
        relays = new Relays(self, settings, knowledge, output, availability);
        drains =
                new Drains(
                        self, life, time, knowledge, data, output, history, availability, relays);
        overdue = new OverdueUpdates(knowledge, data, exchange, availability);
        longCatchUp = new LongCatchUp(life, exchange, availability, this::nextWait);
        latestRound = Long.MIN_VALUE + (settings.freshCluster() >>> 2);
    }

    private ClockRound nextRound() {
        return new ClockRound(time, data, output, ++latestRound, availability.now());
    }

    private CatchUpWait nextWait() {
        return new CatchUpWait(data, exchange, availability, this::nextRound);
    }

    /// Whether a drain has begun.
    public boolean isStopping() {
        return life.permits().has(Obstacle.STOPPING);
    }

    /// Whether new connections wait.
    public boolean hasBarriers() {
        return !barriers.isEmpty();
    }

    public boolean isIdle() {
        return !life.isCatchingUp()
                && longCatchUp.current() == null
                && barriers.isEmpty()
                && drains.isEmpty()
                && overdue.isIdle();
    }

    /// The progress of the replica, in words.
    public String progress() {
        var wait = life.isCatchingUp() ? catchUp : longCatchUp.current();
        if (!life.isCatchingUp() && wait == null
                || !life.may(Work.SERVE)
                || exchange.fetchProgress().isPresent()) {
            return life.progress();
        }
        return wait == null ? "catching up" : "catching up: " + wait.progress();
    }

    public void handle(Input.OfFailover input) {
        switch (input) {
            case Input.CatchUp(var wanted) -> {
                configured = wanted;
                catchUp = null;
                if (wanted.catchUp().isPositive()) {
                    life.beginFirstCatchUp();
                } else {
                    life.endCatchUp();
                }
            }
            case Input.Barrier(var id) -> barriers.add(id);
            case Input.Fence _, Input.ClientsHeld _ ->
                    throw new IllegalArgumentException(input + " has another handler");
            case Input.Stalled(var isFreeze) -> {
                availability.stalled();
                admitted = null;
                noteChange();
                if (isFreeze && configured != null && configured.catchUp().isPositive()) {
                    catchUp = null;
                    life.beginCatchUp();
                }
            }
            case Input.Connecting(var names) -> availability.connecting(names);
            case Input.Troubled(var isTroubled) -> life.troubled(isTroubled);
        }
    }

    /// Begins the drain of a stop.
    ///
    /// @param haveRun whether the requests before it have run
    public void stop(Input.Drain drain, BooleanSupplier haveRun) {
        life.stop();
        drains.add(
                drain.deadline(),
                haveRun,
                confirming -> output.replyNow(drain.id(), new Response.Acknowledged(confirming)));
    }

    /// Begins the drain of a replica that has paused for a merge in place.
    public void drainForMerge(Instant deadline, Runnable then) {
        drains.add(deadline, () -> true, _ -> then.run());
    }

    /// Whether clients are served that could move to another member.
    public boolean hasMovableClients() {
        return configured != null && life.may(Work.OPEN_DOORS) && !availability.others().isEmpty();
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
            output.send(from.name(), new PeerMessage.ShownClock(round, data.published().clock()));
        } else if (message instanceof PeerMessage.Ready(var isReady)) {
            availability.told(from, isReady);
            nextLook = Instant.MIN;
        } else if (message instanceof PeerMessage.AskForReach ask) {
            relays.received(from, ask);
        } else if (message instanceof PeerMessage.Reach reach) {
            relays.received(from, reach);
        } else {
            if (message instanceof PeerMessage.Delivered report
                            && !data.delivered().covers(report.clock())
                    || message instanceof PeerMessage.Overdue
                    || message instanceof PeerMessage.Updates updates
                            && updates.isForwarded()
                            && !overdue.isEmpty()) {
                nextLook = Instant.MIN;
            } else if (message instanceof PeerMessage.ShownClock(_, var clock)) {
                exchange.feeds().learnt(from, clock);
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
        var wanted = configured;
        if (wanted != null) {
            if (life.isCatchingUp() && life.may(Work.SERVE)) {
                stepCatchUp(wanted);
            }
            if (wanted.reportsBacklog()) {
                longCatchUp.step(wanted.catchUp());
            }
            if (isReady() != wasReady || !availability.now().isBefore(nextLook)) {
                look(wanted);
            }
        }
        if (!barriers.isEmpty() && (catchUp == null || !life.may(Work.SERVE))) {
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
                output.emit(
                        new Action.CatchUpExpired("there is no progress; " + catchUp.progress()));
                longCatchUp.followTransferWithin(wanted.catchUp());
            }
            case ADVANCING -> {
                if (availability.now().isBefore(catchUp.began.plus(wanted.catchUp()))) {
                    return;
                }
                output.emit(
                        new Action.CatchUpExpired(
                                "start.catch-up has passed; " + catchUp.progress()));
                if (wanted.reportsBacklog()) {
                    longCatchUp.follow(catchUp);
                }
            }
        }
        catchUp = null;
        life.endCatchUp();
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
            output.note(
                    "serving clients without having caught up with %s: not reachable"
                            .formatted(String.join(", ", names)));
        }
    }

    private boolean isReady() {
        return life.may(Work.BE_READY);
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
        nextLook = availability.now().plus(settings.limits().reportEvery());
        if (wanted.handsBack() && life.may(Work.READ) && !isStopping()) {
            absences.step(ready);
        }
        awaitsAllMembers =
                switch (wanted.barrier()) {
                    case CHANGES ->
                            life.isCatchingUp()
                                    || !others.isEmpty()
                                            && !availability.isOlder(changed, BARRIER_FOR);
                    case ALWAYS -> life.isCatchingUp() || !others.isEmpty();
                    case OFF -> false;
                };
        if (wanted.barrier() != FailoverSettings.BarrierMode.OFF) {
            overdue.look(others);
        }
        var hasBarrier = awaitsAllMembers || !overdue.isEmpty();
        var admit = new Action.Admit(hasBarrier, longCatchUp.current() != null);
        if (!admit.equals(admitted)) {
            admitted = admit;
            output.emit(admit);
        }
    }

    private void tellReadiness() {
        toldUnready = availability.now();
        for (var member : availability.connected()) {
            output.send(member.name(), new PeerMessage.Ready(isReady()));
        }
    }
}
