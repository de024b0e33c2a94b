package io.minidote.engine.failover;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.replica.Action;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides when a replica catches up, when new connections wait, and when a stopping replica may
/// go. Without [Input.CatchUp] it only answers its peers.
public final class FailoverHandler {
    /// The time after a change in which new connections wait, in greetings.
    private static final int BARRIER_FOR = 30;

    /// @param needed the events that were delivered at the request
    private record Draining(Input.Drain request, VectorClock needed) {}

    private final ReplicaContext context;
    private final Presence presence;
    private final Barriers barriers;
    private final Absences absences;
    private final LongCatchUp longCatchUp;
    private final List<Draining> drains = new ArrayList<>();
    private @Nullable FailoverSettings settings;
    private @Nullable CatchUpWait catchUp;
    private long latestRound;

    /// Whether the first catch-up is not over.
    private boolean isStarting;

    private boolean isStopping;
    private boolean isTroubled;

    /// As of the latest look: whether this replica was ready, and the members that were.
    private boolean wasReady;

    private List<String> ready = List.of();
    private Instant changed = Instant.EPOCH;
    private Instant nextLook = Instant.MIN;
    private Instant toldUnready = Instant.MIN;
    private Action.@Nullable Admit admitted;

    public FailoverHandler(ReplicaContext context) {
        this.context = context;
        presence = new Presence(context);
        barriers = new Barriers(context, presence, this::nextRound);
        absences = new Absences(context, presence);
        longCatchUp = new LongCatchUp(context, presence, this::nextWait);
        latestRound = Long.MIN_VALUE + (context.settings.freshCluster() >>> 2);
    }

    private ClockRound nextRound() {
        return new ClockRound(context, ++latestRound, presence.now());
    }

    private CatchUpWait nextWait() {
        return new CatchUpWait(context, presence, nextRound());
    }

    /// Whether clients are refused, because the replica has not caught up since its start.
    public boolean isStarting() {
        return isStarting;
    }

    public boolean isIdle() {
        return !context.isCatchingUp
                && longCatchUp.current() == null
                && barriers.isEmpty()
                && drains.isEmpty();
    }

    /// The progress of the replica, in words.
    public String progress() {
        var wait = context.isCatchingUp ? catchUp : longCatchUp.current();
        if (!context.isCatchingUp && wait == null
                || !context.serves()
                || context.stateFetcher.progress().isPresent()) {
            return context.progress();
        }
        return wait == null ? "catching up" : "catching up: " + wait.progress();
    }

    public void handle(Input.OfFailover input) {
        switch (input) {
            case Input.CatchUp(var wanted) -> {
                settings = wanted;
                beginCatchUp();
                isStarting = context.isCatchingUp;
            }
            case Input.Barrier(var id) -> barriers.add(id);
            case Input.Drain drain -> {
                isStopping = true;
                drains.add(new Draining(drain, context.delivered()));
            }
            case Input.Stalled(var isFreeze) -> {
                presence.stalled();
                admitted = null;
                noteChange();
                if (isFreeze) {
                    beginCatchUp();
                }
            }
            case Input.Troubled troubled -> isTroubled = troubled.isTroubled();
        }
    }

    private void beginCatchUp() {
        catchUp = null;
        context.isCatchingUp = settings != null && settings.catchUp().isPositive();
    }

    private void noteChange() {
        changed = presence.now();
        nextLook = Instant.MIN;
    }

    public void tick() {
        if (presence.tick()) {
            noteChange();
        }
    }

    public void connected(String peer) {
        presence.connected(peer);
        toldUnready = Instant.MIN;
        nextLook = Instant.MIN;
    }

    public void disconnected(String peer) {
        presence.disconnected(peer);
        nextLook = Instant.MIN;
    }

    /// Looks at each message of a peer, after the other handlers.
    public void received(ReplicaId from, PeerMessage message) {
        presence.heard(from);
        if (message instanceof PeerMessage.AskForClock(var round)) {
            context.send(
                    from.name(), new PeerMessage.ShownClock(round, context.published().clock()));
        } else if (message instanceof PeerMessage.Ready(var isReady)) {
            presence.told(from, isReady);
            nextLook = Instant.MIN;
        } else {
            barriers.received(from, message, latestRound);
            if (catchUp != null) {
                catchUp.round.received(from, message, latestRound, presence.now());
            }
            var behind = longCatchUp.current();
            if (behind != null) {
                behind.round.received(from, message, latestRound, presence.now());
            }
        }
    }

    /// Ends the waits that are over, after the view of a step has been published.
    public void step() {
        var wanted = settings;
        if (wanted != null) {
            if (context.isCatchingUp && context.serves()) {
                stepCatchUp(wanted);
            }
            if (wanted.reportsBacklog()) {
                longCatchUp.step(wanted.catchUp());
            }
            if (isReady() != wasReady || !presence.now().isBefore(nextLook)) {
                look(wanted);
            }
        }
        if (!barriers.isEmpty() && (catchUp == null || !context.serves())) {
            barriers.step();
        }
        if (!drains.isEmpty()) {
            drains.removeIf(this::answer);
        }
    }

    private void stepCatchUp(FailoverSettings wanted) {
        if (catchUp == null) {
            catchUp = nextWait();
        }
        switch (catchUp.step()) {
            case COMPLETE -> {}
            case STUCK ->
                    context.outbox.emit(
                            new Action.CatchUpExpired(
                                    "there is no progress; " + catchUp.progress()));
            case ADVANCING -> {
                if (presence.now().isBefore(catchUp.round.began.plus(wanted.catchUp()))) {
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
        context.isCatchingUp = false;
        isStarting = false;
        noteChange();
    }

    private boolean isReady() {
        return context.isReadable()
                && !context.isCatchingUp
                && context.leave.isEmpty()
                && !isStopping
                && !isTroubled;
    }

    /// Looks for changes that make clients move.
    private void look(FailoverSettings wanted) {
        var others = presence.others();
        var readyNow = others.stream().filter(presence::isReady).map(ReplicaId::name).toList();
        if (!readyNow.equals(ready) || isReady() != wasReady) {
            changed = presence.now();
        }
        if (isReady() != wasReady || !isReady() && presence.isOlder(toldUnready, 1)) {
            tellReadiness();
        }
        ready = readyNow;
        wasReady = isReady();
        nextLook = presence.now().plus(context.settings.limits().reportEvery());
        if (wanted.handsBack() && context.isReadable() && !context.isCatchingUp && !isStopping) {
            absences.step(ready);
        }
        var hasBarrier =
                switch (wanted.barrier()) {
                    case CHANGES ->
                            context.isCatchingUp
                                    || !others.isEmpty() && !presence.isOlder(changed, BARRIER_FOR);
                    case ALWAYS -> context.isCatchingUp || !others.isEmpty();
                    case OFF -> false;
                };
        var admit =
                new Action.Admit(hasBarrier, context.isCatchingUp, longCatchUp.current() != null);
        if (!admit.equals(admitted)) {
            admitted = admit;
            context.outbox.emit(admit);
        }
    }

    private void tellReadiness() {
        toldUnready = presence.now();
        for (var member : presence.connected()) {
            if (context.accepts(member, PeerMessage.OfFailover.LEVEL)) {
                context.send(member.name(), new PeerMessage.Ready(isReady()));
            }
        }
    }

    /// @return whether the drain is over
    private boolean answer(Draining drain) {
        var members = context.isReadable() ? presence.answering() : List.<ReplicaId>of();
        var behind = new ArrayList<String>();
        for (var member : members) {
            var has = context.membership().completed(context.antiEntropy().reported(member));
            var lacks = drain.needed().total() - has.meet(drain.needed()).total();
            if (lacks > 0) {
                behind.add("%s lacks %d updates".formatted(member.name(), lacks));
            }
        }
        if (!behind.isEmpty()) {
            if (drain.request().deadline().isAfter(context.now)) {
                return false;
            }
            context.outbox.emit(new Action.DrainExpired(String.join(", ", behind)));
        }
        var response = new Response.Acknowledged(members.size() - behind.size());
        context.outbox.emit(new Action.Reply(drain.request().id(), response));
        return true;
    }
}
