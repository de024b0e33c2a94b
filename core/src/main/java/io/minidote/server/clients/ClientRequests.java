package io.minidote.server.clients;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.server.data.Data;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.Resources;
import io.minidote.server.data.WriteCopies;
import io.minidote.server.data.Writer;
import io.minidote.server.failover.FailoverHandler;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Obstacle;
import io.minidote.server.life.Work;
import io.minidote.server.time.Times;
import io.minidote.state.Objects;
import io.minidote.state.View;
import io.minidote.strong.StrongHandler;
import io.minidote.watch.BlockedUpdates;
import io.minidote.watch.Watches;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The requests of clients: each waits, without holding up others, until what its session has seen
/// is here, and some then for an object to come. Also the interactive transactions, each with the
/// view it keeps.
public final class ClientRequests {

    private record OpenTransaction(View view, Instant since) {}

    /// A transaction that is younger has hardly any old versions to itself.
    private static final Duration YOUNG = Duration.ofSeconds(1);

    /// Until then the garbage collector will have found out what is no longer in use.
    private static final Duration COLLECTED = Duration.ofSeconds(15);

    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Times time;
    private final Data data;
    private final ReplicaOutput output;
    private final Resources resources;
    private final WriteCopies copies;
    private final Watches watches;
    private final BlockedUpdates blockedUpdates;
    private final StrongHandler strong;
    private final Writer writer;
    private final MoveHandler move;
    private final FailoverHandler failover;
    private final ClockWaiters waitingForDelivered = new ClockWaiters();
    private final ClockWaiters waitingForPublished = new ClockWaiters();
    private final Map<Long, OpenTransaction> open = new TreeMap<>();

    /// Covers the clocks of the requests in both, while there are any.
    private VectorClock awaited = VectorClock.EMPTY;

    /// Requests that wait until this replica may continue under its identity, and has caught up.
    private final Deque<Input.SessionRequest> undecided = new ArrayDeque<>();

    /// A transaction that is still open from before this start, in the same process, must not match
    /// a new one.
    private long nextTransaction;

    /// When old versions are looked at again.
    private Instant nextLook = Instant.MIN;

    /// The views of transactions past their timeout. Their clients may read on while there is room.
    private final List<WeakReference<Objects>> lapsed = new ArrayList<>();

    public ClientRequests(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Times time,
            Data data,
            ReplicaOutput output,
            Resources resources,
            WriteCopies copies,
            Watches watches,
            BlockedUpdates blockedUpdates,
            Writer writer,
            StrongHandler strong,
            FailoverHandler failover) {
        this.failover = failover;
        this.strong = strong;
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.time = time;
        this.data = data;
        this.output = output;
        this.resources = resources;
        this.copies = copies;
        this.watches = watches;
        this.blockedUpdates = blockedUpdates;
        this.writer = writer;
        move =
                new MoveHandler(
                        self,
                        time,
                        data,
                        output,
                        copies,
                        blockedUpdates,
                        writer,
                        writer.roomQueue,
                        strong);
        nextTransaction = settings.freshCluster();
    }

    public int waiting() {
        return waitingForDelivered.size()
                + waitingForPublished.size()
                + undecided.size()
                + move.held();
    }

    /// True if no request is to be answered within `soon` because its time is over.
    public boolean isIdle(Duration soon) {
        return waiting() == 0 && !blockedUpdates.isDue(time.steady().plus(soon));
    }

    /// Covers the clocks that requests wait for.
    public VectorClock awaited() {
        return waitingForDelivered.size() + waitingForPublished.size() == 0
                ? VectorClock.EMPTY
                : awaited;
    }

    public int open() {
        return open.size();
    }

    /// @param update one or several
    public void update(Input.SessionRequest update) {
        if (!takesUpdates() && life.may(Work.TAKE_REQUESTS)) {
            hold(update);
        } else {
            run(update);
        }
    }

    private void run(Input.SessionRequest request) {
        var isRead =
                request instanceof Input.Await
                        || request instanceof Input.Open
                        || request instanceof Input.Watch;
        var clock = isRead ? data.published().clock() : data.delivered();
        if (admit(request)
                && cover(request, clock, isRead ? waitingForPublished : waitingForDelivered)) {
            proceed(request);
        }
    }

    private boolean takesUpdates() {
        return life.may(Work.WRITE) && !copies.isStarting();
    }

    /// The members are comparing what they have of this replica or have yet to connect, or it
    /// catches up.
    private void hold(Input.SessionRequest request) {
        if (waiting() < settings.waitingRequests()) {
            undecided.add(request);
        } else if (life.may(Work.WRITE)) {
            copies.endStart();
            decide();
            run(request);
        } else {
            output.reply(request.id(), new Response.Loading(failover.progress()));
        }
    }

    /// Takes the requests that were held, in their order.
    private void decide() {
        while (!undecided.isEmpty() && takesUpdates()) {
            run(undecided.remove());
        }
    }

    /// A request that is about what readers see.
    public void await(Input.SessionRequest request) {
        if (life.isCatchingUp() && life.may(Work.TAKE_REQUESTS)) {
            hold(request);
        } else {
            run(request);
        }
    }

    /// Begins an interactive transaction when its view will have all unopposed events.
    public void begin(Input.Open request) {
        data.keepOldView(true);
        var unopposed = Math.max(data.unopposedUpTo(), request.atLeast().get(self));
        await(
                unopposed == 0
                        ? request
                        : new Input.Open(
                                request.id(),
                                request.atLeast().with(self, unopposed),
                                request.deadline()));
    }

    /// Whether a request makes sense here and now; if not, it is answered.
    private boolean admit(Input.SessionRequest request) {
        var issued = data.delivered().get(self);
        var own = request.atLeast().get(self);
        if (!life.may(Work.TAKE_REQUESTS) || !life.may(Work.SERVE) && own > issued) {
            output.reply(request.id(), life.loading());
        } else if (own > issued) {
            // No clock handed out here has this entry, so waiting for it would never end.
            output.reply(
                    request.id(),
                    new Response.Refused(
                            "the clock names %s:%d, but this replica has given out only %d"
                                    .formatted(self, own, issued)));
        } else if (cutOff(request.atLeast()).isPresent()) {
            output.reply(
                    request.id(),
                    new Response.Refused(
                            "the clock names %s, which was forgotten and is in no member"
                                    .formatted(cutOff(request.atLeast()).get())));
        } else {
            return true;
        }
        return false;
    }

    /// An event that only a forgotten replica had, of this cluster or of one that has moved here.
    private Optional<Dot> cutOff(VectorClock clock) {
        var own = data.membership().cutOff(clock);
        return own.isPresent() ? own : data.move().cutOff(clock);
    }

    /// Whether `clock` covers what the request asks for; if not, it waits.
    private boolean cover(Input.SessionRequest request, VectorClock clock, ClockWaiters waiting) {
        if (clock.covers(request.atLeast())) {
            return true;
        }
        var most = settings.waitingRequests();
        if (!request.deadline().isAfter(time.now())) {
            output.reply(request.id(), new Response.Late(clock.lacking(request.atLeast())));
        } else if (waiting() >= most) {
            output.reply(
                    request.id(),
                    new Response.Busy(
                            "limit.waiting-requests",
                            most + " requests already wait for their clocks"));
        } else {
            awaited = awaited().join(request.atLeast());
            waiting.add(request, clock);
        }
        return false;
    }

    /// Continues with a request whose clock is covered: by what has been delivered if it is an
    /// update, otherwise by the published view, which shows nothing unpersisted.
    private void proceed(Input.SessionRequest request) {
        switch (request) {
            case Input.Update _, Input.Updates _, Input.Strong _ when move.stops(request) -> {}
            case Input.Update update -> writer.update(update);
            case Input.Updates updates -> writer.update(updates);
            case Input.Strong calls -> writer.inOrder(() -> strong.run(calls));
            case Input.Await await ->
                    output.replyNow(await.id(), new Response.Covered(data.published()));
            case Input.Open begin -> open(begin);
            case Input.Watch watch -> watch(watch);
        }
    }

    private void watch(Input.Watch watch) {
        if (watches.isFull()) {
            output.reply(
                    watch.id(),
                    new Response.Busy(
                            "limit.watches", watches.size() + " already watch objects here"));
        } else {
            watches.add(watch, data.published().membership(), output::emit);
        }
    }

    private void open(Input.Open begin) {
        var most = settings.openTransactions();
        if (open.size() >= most) {
            output.reply(
                    begin.id(),
                    new Response.Busy(
                            "limit.open-transactions",
                            most + " interactive transactions are already open"));
            return;
        }
        var transaction = nextTransaction++;
        var view = data.published().lend();
        open.put(transaction, new OpenTransaction(view, time.steady()));
        output.replyNow(
                begin.id(), new Response.Opened(transaction, self, view, settings.openFor()));
    }

    public void commit(Input.Commit commit) {
        if (move.stops(commit)) {
            return;
        }
        var transaction = open.remove(commit.transaction());
        if (!life.may(Work.SERVE) || transaction == null && !life.may(Work.TAKE_REQUESTS)) {
            output.reply(commit.id(), life.loading());
        } else if (transaction != null) {
            writer.commit(commit, transaction.view());
            if (resources.stepLimit().isPostponed(commit.id())) {
                open.put(commit.transaction(), transaction);
            }
        } else if (!writer.ids.answerAgain(commit.id(), commit.intent())) {
            output.reply(commit.id(), new Response.Refused(notOpen(commit.transaction())));
        }
    }

    public void abort(Input.Abort abort) {
        output.reply(
                abort.id(),
                open.remove(abort.transaction()) == null
                        ? new Response.Refused(notOpen(abort.transaction()))
                        : new Response.Aborted());
    }

    private String notOpen(long transaction) {
        return "transaction %d is not open: it ended, was open for longer than transaction.timeout (%d s), or was ended by limit.old-versions"
                .formatted(transaction, settings.openFor().toSeconds());
    }

    /// What `clock` has in common with every view that an open transaction rests on.
    public VectorClock floor(VectorClock clock) {
        var floor = clock;
        for (var transaction : open.values()) {
            floor = floor.meet(transaction.view().clock());
        }
        return floor;
    }

    /// Continues the requests whose clock the working state covers by now.
    public void afterDelivery() {
        if (life.hasEnded()) {
            return; // not one more dot of this identity; whoever waits is answered by its successor
        }
        waitingForDelivered.ready(data.delivered()).forEach(this::proceed);
    }

    /// Continues the requests whose clock the published view covers by now.
    public void afterPublish() {
        if (!life.hasEnded() && !life.hasAnnouncedLeave()) {
            waitingForPublished.ready(data.published().clock()).forEach(this::proceed);
        }
        data.keepOldView(!open.isEmpty() || waitingForPublished.size() > 0 || !undecided.isEmpty());
    }

    /// Something may have happened that updates wait for.
    public void serve() {
        decide();
        writer.serveBlocked();
    }

    /// Acts on the phase of a move, at the end of a step.
    public void stepMove() {
        move.step(held -> {
            if (held instanceof Input.Commit commit) {
                writer.inOrder(() -> commit(commit));
            } else {
                update((Input.SessionRequest) held);
            }
        });
    }

    /// Adds the requests that wait for a catch-up, the check of identity, or the end of a hold.
    void addHeldTo(Set<CallId> ids) {
        undecided.forEach(request -> ids.add(request.id()));
        move.addHeldTo(ids);
    }

    /// Refuses these requests, because the node stops.
    void refuseHeld() {
        var refusal = new Response.Loading(Input.Drain.REFUSAL);
        undecided.forEach(request -> output.reply(request.id(), refusal));
        undecided.clear();
        move.refuseHeld(refusal);
    }

    public void giveUp(CallId id) {
        if (undecided.removeIf(request -> request.id().equals(id))) {
            output.reply(id, new Response.Late(VectorClock.EMPTY));
        }
        move.giveUp(id);
        strong.giveUp(id);
        blockedUpdates.remove(id).ifPresent(writer::giveUp);
        waitingForDelivered.remove(id).ifPresent(request -> late(request, data.delivered()));
    }

    /// Ends the hold of the requests whose deadline has passed. After a freeze they are delayed but
    /// not refused, and so keep their order.
    private void endLateHolds() {
        var now = time.now();
        while (!undecided.isEmpty()
                && hasStarted()
                && !undecided.element().deadline().isAfter(now)) {
            run(undecided.remove());
        }
        if (hasStarted()) {
            return;
        }
        var late = undecided.stream().filter(each -> !each.deadline().isAfter(now)).toList();
        undecided.removeIf(each -> !each.deadline().isAfter(now));
        late.forEach(each -> output.reply(each.id(), new Response.Loading(failover.progress())));
    }

    private boolean hasStarted() {
        return life.may(Work.SERVE) && !life.permits().has(Obstacle.STARTING);
    }

    public void tick() {
        if (!undecided.isEmpty()) {
            endLateHolds();
        }
        data.reportExpired();
        blockedUpdates.late(time.steady()).forEach(writer::timeOut);
        waitingForDelivered.late(time.now()).forEach(late -> late(late, data.delivered()));
        waitingForPublished.late(time.now()).forEach(late -> late(late, data.published().clock()));
        var timeout = settings.openFor();
        for (var each = open.values().iterator(); each.hasNext(); ) {
            var transaction = each.next();
            if (transaction.since().plus(timeout).isBefore(time.steady())) {
                each.remove();
                lapsed.removeIf(objects -> objects.refersTo(null));
                lapsed.add(new WeakReference<>(transaction.view().objects()));
            }
        }
        if (!lapsed.isEmpty()
                && (resources.isShortOfMemory()
                        || settings.eviction().isProcessFull()
                        || data.oldBytes() > settings.memory().old())) {
            takeBackLapsed(
                    "it was open for longer than transaction.timeout, and its memory is needed");
        }
        endOld();
    }

    /// Ends the transactions that keep old versions of the data, if these take too much memory.
    private void endOld() {
        var most = settings.memory().old();
        var old = data.oldBytes();
        if (old <= most || open.isEmpty() || time.steady().isBefore(nextLook)) {
            return;
        }
        nextLook = time.steady().plus(COLLECTED);
        var why =
                "old versions of the data took %d bytes, limit.old-versions is %d"
                        .formatted(old, most);
        var before = open.size();
        open.values()
                .removeIf(each -> {
                    var isOld = each.since().plus(YOUNG).isBefore(time.steady());
                    if (isOld) {
                        each.view().objects().takeBack(why);
                    }
                    return isOld;
                });
        output.note(
                "%d interactive transactions were ended: %s".formatted(before - open.size(), why));
    }

    /// Ends all interactive transactions, so that their clients hold no data.
    public void endOpen(String why) {
        open.values().forEach(each -> each.view().objects().takeBack(why));
        open.clear();
        takeBackLapsed(why);
    }

    private void takeBackLapsed(String why) {
        for (var each : lapsed) {
            var objects = each.get();
            if (objects != null) {
                objects.takeBack(why);
            }
        }
        lapsed.clear();
    }

    private void late(Input.SessionRequest request, VectorClock clock) {
        output.reply(request.id(), new Response.Late(clock.lacking(request.atLeast())));
    }
}
