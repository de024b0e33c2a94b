package io.minidote.runtime;

import io.minidote.broadcast.Frame;
import io.minidote.link.Link;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.replica.WatchEvent;
import io.minidote.state.View;
import io.minidote.storage.OperationLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Steps the replica, one turn after the other, and carries out the actions that it returns.
///
/// ```
/// mailbox ─► step ─► append, sync ─► step(persisted) ─► publish, reply, send
/// ```
///
/// Turns have a thread of their own. A few brief requests, or small messages of a peer, are carried
/// out by the thread that has read them ([#turnHere]): waking another thread costs more than an
/// update, and clients at other replicas see it later. [#turnLock] keeps turns apart.
///
/// Each turn takes what has come, at most as much as the log has room for, and writes and syncs it
/// once: under load, many requests share one sync. Other threads read the log ([TransferReader]),
/// write snapshots ([Archive]), make room and sync by the second ([LogWriter]), and report back
/// through the mailbox.
public final class Loop implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger("io.minidote.node.Node");
    private static final int MOST_INPUTS = 512;

    private static final Duration TICK = Duration.ofMillis(20);

    /// The same while nothing is due in the replica.
    private static final Duration REST = Duration.ofMillis(250);

    /// A thread that reads requests takes a turn itself only if syncs are faster than this:
    /// meanwhile it answers no reads.
    private static final long QUICK_SYNC_NANOS = 2_000_000;

    /// The maximum number of turns that it takes in a row.
    private static final int MOST_TURNS_HERE = 4;

    /// Time for which a replica that starts with data waits for the other members if it hears none.
    /// They need as long to notice that an earlier process of this node is silent.
    private static final Duration IDENTITY_CHECK = Duration.ofSeconds(3);

    private static final String STOPPED = "the node has stopped";

    private final RuntimeOptions options;
    private final NodeStorage storage;
    private final Optional<Link> link;
    private final SteadyClock clock;
    private final Mailbox mailbox;

    /// Is told that data has been set aside.
    private final Runnable onSetAside;

    private final FlightRecorder recorder = new FlightRecorder();
    private final Archive archive;
    private final LogWriter writer;
    private final TransferReader reader;
    private final StatusReader statusReader;
    private final PeerCapacities capacities;
    private final PeerSender sender;
    private final Gathering gathering = new Gathering(System.nanoTime(), Gathering::yieldProcessor);
    private final Pacing pacing = new Pacing(System.nanoTime(), gathering);
    private final MessageQuota quota = new MessageQuota();
    private final LongTurns longTurns = new LongTurns(LOG::warn);

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private final ClientGateway gateway;

    private volatile Incarnation incarnation;
    private volatile Optional<Throwable> failure = Optional.empty();
    private volatile boolean closing;

    /// How far the cluster's time is ahead of this machine's clock.
    private volatile Duration correction = Duration.ZERO;

    /// Number of the latest incarnation that has ended.
    private volatile int over;

    /// Held by the thread that takes a turn. The loop's own thread releases it only while it waits.
    private final ReentrantLock turnLock = new ReentrantLock();

    /// Whether a thread other than the loop's holds it.
    private volatile boolean helped;

    /// The begin of the latest turn, by [System#nanoTime].
    private volatile long turnBegan = System.nanoTime();

    // Only the thread that takes a turn uses the rest.

    private Optional<String> renewing = Optional.empty();
    private Optional<Action.StartOver> startingOver = Optional.empty();

    /// Whether the loop's own thread sleeps for [#REST].
    private boolean resting;

    /// The latest pause of [#pacing] that the replica has been told.
    private long toldPause;

    public Loop(
            RuntimeOptions options,
            NodeStorage storage,
            Optional<Link> link,
            SteadyClock clock,
            Mailbox mailbox,
            Incarnation first,
            Runnable onSetAside) {
        this.options = options;
        this.storage = storage;
        this.link = link;
        this.clock = clock;
        this.mailbox = mailbox;
        this.incarnation = first;
        this.onSetAside = onSetAside;
        gateway = new ClientGateway(new ByteBudget(options.queueBytes()));
        archive = new Archive(options, clock, this::failUnlessOver);
        writer =
                new LogWriter(
                        options, clock, archive, gateway, () -> incarnation, this::failUnlessOver);
        reader = new TransferReader(options, mailbox, this::failUnlessOver);
        statusReader = new StatusReader(clock, gateway, this::inspected);
        capacities = new PeerCapacities(link);
        sender = new PeerSender(link, clock);
    }

    // --- asked by any thread

    public ClientGateway gateway() {
        return gateway;
    }

    public Optional<Status> status() {
        return statusReader.status();
    }

    public Optional<Throwable> failure() {
        return failure;
    }

    public CompletableFuture<Void> ended() {
        return ended;
    }

    /// The time of day, as the cluster has it.
    public Instant timeOfDay() {
        return Instant.now().plus(correction);
    }

    public Archive archive() {
        return archive;
    }

    public LogWriter writer() {
        return writer;
    }

    public StatusReader statusReader() {
        return statusReader;
    }

    public PeerCapacities capacities() {
        return capacities;
    }

    public OperationLog log() {
        return incarnation.log();
    }

    /// The node's current incarnation.
    Incarnation incarnation() {
        return incarnation;
    }

    /// True once an incarnation has ended: its files may be closed.
    boolean isOver(Incarnation incarnation) {
        return incarnation.number() <= over;
    }

    /// Begins to stop.
    public void close() {
        closing = true;
        mailbox.close();
    }

    /// Queues an input that no client waits for. It is dropped if the incarnation ends before.
    public void tell(Input input) {
        mailbox.put(incarnation.number(), input);
    }

    // --- the thread

    @Override
    public void run() {
        turnLock.lock();
        try {
            writer.startHousekeeping();
            begin();
            tellFound();
            while (!closing) {
                awaitMail();
                for (var yields = 0; gather(yields); yields++) {}
                turn();
            }
            finish();
            gateway.served().completeExceptionally(new CancellationException(STOPPED));
            ended.complete(null);
        } catch (Throwable broken) { // whatever it is, nobody must wait for an answer for ever
            fail(broken);
        } finally {
            turnLock.unlock();
        }
    }

    /// Waits for mail, or until no thread has begun a turn for a while. Each turn tells the replica
    /// the time; a further one would only take the next requests from the thread that has read
    /// them.
    private void awaitMail() throws InterruptedException {
        resting = mayRest();
        var pause = (resting ? REST : TICK).toNanos();
        turnLock.unlock();
        try {
            var left = pause;
            while (left > 0 && !mailbox.await(left)) {
                left = turnBegan + pause - System.nanoTime();
            }
        } finally {
            turnLock.lock();
        }
    }

    /// Lets further requests come before a turn, if that saves turns: see [Gathering].
    ///
    /// @param yields the number of earlier calls before this turn
    /// @return whether it has yielded
    public boolean gather(int yields) {
        return gathering.mayYield(yields) && gathering.yieldsWith(mailbox.mailed());
    }

    /// Takes a turn on the caller's thread if the mailbox has only a few brief inputs, and one of
    /// them is urgent. Wakes the loop's thread instead if that is taking a turn, if there is more
    /// to do, or if syncs are slow.
    public void turnHere() {
        if (!pacing.isUrgent(mailbox, System.nanoTime())) {
            return;
        }
        for (var turns = 0; turns < MOST_TURNS_HERE && mayTurnHere(); turns++) {
            if (!turnLock.tryLock()) {
                if (!helped) {
                    break;
                }
                return; // the thread that has the lock checks the mailbox afterwards
            }
            try {
                helped = true;
                if (closing || failure.isPresent()) {
                    break;
                }
                turn(writer.room(), mailbox.takeFewAndBrief());
                endRest();
            } catch (Throwable broken) { // the loop's thread ends the node
                failUnlessOver(incarnation, broken);
            } finally {
                helped = false;
                turnLock.unlock();
            }
            if (!pacing.isUrgent(mailbox, System.nanoTime())) {
                return;
            }
        }
        mailbox.nudge();
    }

    /// The same for messages of a peer, unless they can join the next turn of clients. If that does
    /// not come, they wait for a [#TICK].
    public void turnForPeer() {
        if (!pacing.expectsClients(System.nanoTime())) {
            turnHere();
        }
    }

    private boolean mayRest() {
        return !pacing.expectsClients(System.nanoTime()) && incarnation.replica().isIdle(REST);
    }

    /// Another thread's turn may have begun something that takes time.
    private void endRest() {
        if (resting && !mayRest()) {
            resting = false;
            mailbox.nudge();
        }
    }

    private boolean mayTurnHere() {
        return writer.syncNanos() < QUICK_SYNC_NANOS
                && !turnLock.isHeldByCurrentThread()
                && mailbox.hasOnlyFewAndBrief();
    }

    private void tellFound() {
        if (options.founds()) {
            tell(new Input.FoundCluster());
        }
    }

    /// The first step of an incarnation. Room comes first: a lone replica founds at once.
    private void begin() throws IOException {
        archive.begin(incarnation, writer.appendedBytes());
        toldPause = 0;
        var inputs = new ArrayList<Input>();
        inputs.add(new Input.Room(incarnation.log().room()));
        inputs.add(new Input.Tick(clock.now(), Instant.now()));
        inputs.add(new Input.Notify(gateway.isNoticing()));
        if (link.isPresent()) {
            inputs.add(new Input.CheckIdentity(IDENTITY_CHECK));
        }
        perform(step(inputs));
    }

    private void turn() throws IOException {
        if (failure.isPresent()) {
            throw new IOException("a part of the node failed", failure.get());
        }
        var room = writer.room();
        turn(room, mailbox.take(MOST_INPUTS, Math.min(room / 4, quota.bytes())));
    }

    private void turn(long room, List<Mailbox.Mail> mails) throws IOException {
        var began = System.nanoTime();
        turnBegan = began;
        var now = clock.now();
        var inputs = new ArrayList<Input>(mails.size() + 4);
        inputs.add(new Input.Tick(now, Instant.now()));
        inputs.add(writer.roomInput(room));
        if (pacing.pauseNanos() != toldPause) {
            toldPause = pacing.pauseNanos();
            inputs.add(new Input.Pace(Duration.ofNanos(toldPause)));
        }
        if (link.isPresent() && !incarnation.replica().serves()) {
            inputs.add(new Input.NameInUse(link.get().isNameInUse()));
        }
        for (var mail : mails) {
            switch (mail) {
                case Mailbox.Mail.Request(var request, _, _) -> inputs.add(admit(request));
                case Mailbox.Mail.Message message -> inputs.add(message.now());
                case Mailbox.Mail.Event(var number, var input) -> {
                    // the request that is given up may have reached a later incarnation
                    if (number == incarnation.number() || input instanceof Input.GiveUp) {
                        inputs.add(input);
                    }
                }
            }
        }
        statusReader.inspect(now, inputs);
        if (archive.due(writer.appendedBytes(), now)) {
            inputs.add(new Input.Capture());
        }
        var actions = step(inputs);
        var stepped = System.nanoTime();
        quota.stepped(mails, stepped - began);
        perform(actions);
        gateway.endTurn();
        var finished = System.nanoTime();
        pacing.count(began, finished, mails);
        longTurns.count(began, stepped, finished, actions);
        if (renewing.isPresent()) {
            renew();
        } else if (startingOver.isPresent()) {
            startOver();
        }
    }

    private List<Action> step(List<Input> inputs) {
        recorder.record(inputs);
        var actions = incarnation.replica().step(inputs);
        correction = incarnation.replica().correction();
        return actions;
    }

    private Input admit(Input.Request request) {
        if (request.id() instanceof PendingCall call) {
            gateway.add(call);
        }
        return request;
    }

    private void inspected(Status seen) {
        writer.noteMemory(seen.memory().used());
        capacities.tell(
                clock.now(),
                storage.replica(),
                gateway.view(),
                () -> archive.capacity(incarnation.log(), seen.memory().max()));
        if (gateway.serving() instanceof Serving.NotYet || !incarnation.replica().isReadable()) {
            showServing(seen.progress());
        }
    }

    /// Carries out actions. If they appended anything, steps the replica again, which then releases
    /// replies and messages.
    private void perform(List<Action> wanted) throws IOException {
        var actions = wanted;
        while (!actions.isEmpty()) {
            var frames = new ArrayList<Frame>();
            var adopted = false;
            gateway.beginAnswers(actions);
            for (var action : actions) {
                if (action instanceof Action.Adopt(var saved)) {
                    writer.append(frames);
                    frames.clear();
                    if (!archive.adopt(incarnation, saved, writer.appendedBytes())) {
                        startAgain();
                        return;
                    }
                    adopted = true;
                } else {
                    perform(action, frames);
                }
            }
            if (frames.isEmpty() && !adopted) {
                return;
            }
            writer.append(frames);
            var persisted = new Input.Persisted(incarnation.log().persisted());
            actions = step(List.of(persisted, writer.roomInput(writer.room())));
        }
    }

    private void perform(Action action, List<Frame> frames) {
        switch (action) {
            case Action.Append(var frame) -> frames.add(frame);
            case Action.Publish(var newest) -> publish(newest);
            case Action.Send(var peer, var envelope) -> sender.send(peer, envelope);
            case Action.Reply(PendingCall to, var response) -> gateway.answer(to, response);
            case Action.Reply(var to, var response) ->
                    throw new IllegalStateException(to + " asked for nothing: " + response);
            case Action.Tell(var watch, var event) -> tell(watch, event);
            case Action.Announce(var announcements) -> announcements.forEach(gateway::announce);
            case Action.Notify(var notices) -> notices.forEach(gateway::noticed);
            case Action.Fetch(var fetch) -> reader.fetch(incarnation, fetch);
            case Action.ReadState read -> reader.readState(incarnation, read);
            case Action.EndState(var transfer) -> reader.endState(transfer);
            case Action.Save(var saved) -> archive.save(incarnation, saved, writer.appendedBytes());
            case Action.Note(var text) -> note(text);
            case Action.Renew(var why) -> renewing = Optional.of(why);
            case Action.Adopt adopt ->
                    throw new IllegalStateException(adopt + " must not overtake what is appended");
            case Action.StartOver startOver -> startingOver = Optional.of(startOver);
        }
    }

    private void tell(long watch, WatchEvent event) {
        if (!gateway.tell(watch, event)) {
            tell(new Input.Unwatch(watch));
        }
    }

    private void publish(View newest) {
        if (newest.membership().isForgotten(storage.replica())) {
            // Its clock may have an event that no member will get. Readers take no lock, so
            // shutting them out is not enough.
            gateway.shut("leaving the cluster");
            return;
        }
        gateway.show(newest);
        if (gateway.serving() instanceof Serving.NotYet(var progress)) {
            showServing(progress);
        }
    }

    private void showServing(String progress) {
        var complete = gateway.view().membership().remains(storage.replica()) && renewing.isEmpty();
        if (complete && incarnation.replica().isReadable() && !closing) {
            gateway.open();
        } else {
            gateway.shut(progress);
        }
    }

    private static void note(String text) {
        LOG.info(text);
    }

    /// Stops the node, unless the failure is of an incarnation that has ended: its files are
    /// closed.
    private void failUnlessOver(Incarnation incarnation, Throwable failed) {
        if (!isOver(incarnation) && failure.isEmpty()) {
            failure = Optional.of(failed);
            mailbox.nudge();
        }
    }

    // --- a new incarnation

    /// Goes on as a new replica on the same data, inside the same node: doors stay open.
    private void renew() throws IOException {
        LOG.warn("{}: going on as a new replica", renewing.orElse(""));
        var progress = "starting again as a new replica";
        endIncarnation(progress, new Response.Loading(progress));
        storage.renew(Incarnation.nonZero());
        beginIncarnation();
    }

    /// Sets the data aside and goes on as a new replica that has nothing yet.
    private void startOver() throws IOException {
        var ending = startingOver.orElseThrow();
        var ended = storage.replica();
        LOG.warn("{}: its data is set aside, and it starts over", ending.why());
        var progress = "starting over as a new replica";
        endIncarnation(progress, new Response.Loading(progress));
        storage.setAside(Incarnation.nonZero());
        if (ending.common().isPresent()) {
            Divergence.write(storage.notesOn(ended), ending.common().getAsLong());
        }
        onSetAside.run();
        beginIncarnation();
    }

    /// Continues from what is on disk: a merged state for which there was no room has not happened.
    /// Callers of updates that came with it got no answer, and the updates may have happened.
    private void startAgain() throws IOException {
        var why = "starting again: the disk has no room for the state of another node";
        LOG.warn(why);
        sender.postponeStates();
        endIncarnation(why, new Response.Stopped(why));
        beginIncarnation();
    }

    private void endIncarnation(String progress, Response answer) throws IOException {
        gateway.shut(progress);
        answerAll(answer);
        over = incarnation.number();
        archive.giveUp();
        reader.endStates();
        incarnation.log().close();
    }

    private void beginIncarnation() throws IOException {
        incarnation = Incarnation.recover(incarnation.number() + 1, storage, options, Loop::note);
        renewing = Optional.empty();
        startingOver = Optional.empty();
        begin();
        tellFound();
        link.ifPresent(here ->
                here.status()
                        .peers()
                        .forEach((peer, hint) -> {
                            if (hint.connected()) {
                                tell(new Input.Connected(peer));
                            }
                        }));
    }

    // --- the end

    private void finish() throws IOException, InterruptedException {
        var until = clock.now().plus(options.shutdownTimeout());
        while (mailbox.requests() > 0 && clock.now().isBefore(until)) {
            turn();
        }
        perform(step(List.of(new Input.Pace(Duration.ZERO))));
        // A turn answers all that it takes; the remaining requests wait for their clocks.
        gateway.shut(STOPPED);
        answerAll(new Response.Stopped(STOPPED));
        link.ifPresent(Link::close);
        archive.await(Duration.between(clock.now(), until));
        if (storage.folder().isPresent() && archive.lacks(writer.appendedBytes())) {
            perform(step(List.of(new Input.Capture())));
            archive.await(Duration.between(clock.now(), until));
        }
        over = incarnation.number();
        endThreads();
        writer.awaitEnd();
        incarnation.log().close();
        if (incarnation.log().failure().isPresent()) {
            throw incarnation.log().failure().get();
        }
        storage.stoppedCleanly();
        storage.close();
    }

    /// Answers all waiting callers.
    private void answerAll(Response response) {
        for (var mail : mailbox.drain()) {
            if (mail instanceof Mailbox.Mail.Request(var request, _, _)
                    && request.id() instanceof PendingCall call) {
                gateway.add(call);
            }
        }
        gateway.answerAll(response);
    }

    private void fail(Throwable broken) {
        var cause = failure.orElse(broken);
        failure = Optional.of(cause);
        over = incarnation.number();
        mailbox.close();
        LOG.error("the node stops: {}", cause.getMessage(), cause);
        if (!(cause instanceof IOException)) {
            quietly(() -> {
                if (storage.folder().isPresent()) {
                    LOG.error("see {}", recorder.write(storage.folder().get(), cause));
                }
            });
        }
        var why = "the node has stopped: " + cause.getMessage();
        gateway.shut(why);
        answerAll(new Response.Stopped(why));
        link.ifPresent(Link::close);
        archive.giveUp();
        endThreads();
        quietly(incarnation.log()::close);
        quietly(storage::close);
        gateway.served().completeExceptionally(cause);
        ended.completeExceptionally(cause);
    }

    /// Threads are never interrupted: an interrupted sync closes its file and leaves unknown what
    /// is on disk.
    private void endThreads() {
        writer.close();
        reader.close();
        archive.close();
    }

    private interface Closing {
        void run() throws IOException;
    }

    private static void quietly(Closing closing) {
        try {
            closing.run();
        } catch (IOException | RuntimeException another) {
            LOG.warn("on the way out: {}", another.getMessage());
        }
    }
}
