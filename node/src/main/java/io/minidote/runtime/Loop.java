package io.minidote.runtime;

import io.minidote.link.Link;
import io.minidote.link.repeats.RepeatWriter;
import io.minidote.reissue.ArchivedWrites;
import io.minidote.replica.Input;
import io.minidote.replica.Status;
import io.minidote.storage.NodeStorage;
import io.minidote.storage.OperationLog;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/// Decides when the next of the [Turns] begins, and on which thread.
///
/// Turns have a thread of their own. A few brief requests, or small messages of a peer, are carried
/// out by the thread that has read them ([#turnHere]): waking another thread costs more than an
/// update, and clients at other replicas see it later. [#turnLock] keeps turns apart.
///
/// The loop's thread takes over for many requests, scripts, large messages and slow syncs, because
/// the reading thread can't serve other clients meanwhile.
public final class Loop implements Runnable {

    private static final Duration TICK = Duration.ofMillis(20);

    /// The same while own transactions are collected: only a turn sends the last ones.
    private static final Duration SHORT_TICK = Duration.ofMillis(10);

    /// The same while nothing is due in the replica.
    private static final Duration REST = Duration.ofMillis(250);

    /// A thread that reads requests takes a turn itself only if syncs are faster than this:
    /// meanwhile it answers no reads.
    private static final long QUICK_SYNC_NANOS = 2_000_000;

    /// The maximum number of turns that it takes in a row.
    private static final int MOST_TURNS_HERE = 4;

    private final Lifecycle node;
    private final Turns turns;

    private final Pacing pacing = new Pacing(System.nanoTime());

    /// Held by the thread that takes a turn. The loop's own thread releases it only while it waits.
    private final ReentrantLock turnLock = new ReentrantLock();

    /// Whether a thread other than the loop's holds it.
    private volatile boolean helped;

    /// Whether the loop's own thread sleeps for [#REST].
    private boolean resting;

    public Loop(
            RuntimeOptions options,
            NodeStorage storage,
            Optional<Link> link,
            SteadyClock clock,
            Mailbox mailbox,
            FailoverGate failover,
            Incarnation first,
            ArchivedWrites.Reissuer reissuer) {
        node = new Lifecycle(options, storage, link, clock, mailbox, failover, first);
        turns = new Turns(node, pacing, reissuer);
    }

    // --- asked by any thread

    public ClientGateway gateway() {
        return node.gateway;
    }

    public OpenCalls calls() {
        return node.calls;
    }

    /// Stops the node, because one of its threads has died.
    void fail(Throwable broken) {
        node.failUnlessOver(node.incarnation(), broken);
    }

    public Optional<Status> status() {
        return turns.statusReader.status();
    }

    public Optional<Throwable> failure() {
        return node.failure();
    }

    public CompletableFuture<Void> ended() {
        return node.ended;
    }

    /// The time of day, as the cluster has it.
    public Instant timeOfDay() {
        return turns.timeOfDay();
    }

    /// The time since the latest turn has begun. An idle loop takes several turns a second.
    public Duration sinceTurnBegan() {
        return Duration.ofNanos(System.nanoTime() - turns.latestBegin());
    }

    public Archive archive() {
        return node.archive;
    }

    /// See [Archive#request].
    public CompletableFuture<Void> save() {
        var done = node.archive.request();
        node.mailbox.nudge();
        return done;
    }

    public LogWriter writer() {
        return node.writer;
    }

    public StatusReader statusReader() {
        return turns.statusReader;
    }

    public PeerCapacities capacities() {
        return turns.capacities;
    }

    public ResourceReports resources() {
        return turns.resources;
    }

    /// Empty without a link.
    public Optional<RepeatWriter> repeats() {
        return turns.sender.repeats;
    }

    public OperationLog log() {
        return node.incarnation().log();
    }

    /// The node's current incarnation.
    Incarnation incarnation() {
        return node.incarnation();
    }

    /// True once an incarnation has ended: its files may be closed.
    boolean isOver(Incarnation incarnation) {
        return node.isOver(incarnation);
    }

    /// Begins to stop.
    public void close() {
        node.close();
    }

    /// Queues an input that no client waits for. It is dropped if the incarnation ends before.
    public void tell(Input input) {
        node.tell(input);
    }

    // --- the thread

    @Override
    public void run() {
        turnLock.lock();
        try {
            node.writer.startHousekeeping();
            turns.begin();
            while (!node.isClosing()) {
                awaitMail();
                turns.turn();
            }
            turns.finish();
        } catch (Throwable broken) { // whatever it is, nobody must wait for an answer for ever
            node.fail(broken);
        } finally {
            turns.memory.close();
            turnLock.unlock();
        }
    }

    /// Waits for mail, or until no thread has begun a turn for a while. Each turn tells the replica
    /// the time; a further one would only take the next requests from the thread that has read
    /// them.
    private void awaitMail() throws InterruptedException {
        resting = mayRest();
        var pause = (resting ? REST : pacing.collectsUpdates() ? SHORT_TICK : TICK).toNanos();
        turnLock.unlock();
        try {
            var left = pause;
            while (left > 0 && !node.mailbox.await(left)) {
                left = turns.latestBegin() + pause - System.nanoTime();
            }
        } finally {
            turnLock.lock();
        }
    }

    /// Takes a turn on the caller's thread if the mailbox has only a few brief inputs, and one of
    /// them is urgent. Wakes the loop's thread instead if that is taking a turn, if there is more
    /// to do, or if syncs are slow.
    public void turnHere() {
        if (!pacing.isUrgent(node.mailbox, System.nanoTime())) {
            return;
        }
        for (var taken = 0; taken < MOST_TURNS_HERE && mayTurnHere(); taken++) {
            if (!turnLock.tryLock()) {
                if (!helped) {
                    break;
                }
                return; // the thread that has the lock checks the mailbox afterwards
            }
            try {
                helped = true;
                if (node.isClosing()
                        || node.failure().isPresent()
                        || node.incarnation().replica().hasStrongCalls()
                        || node.incarnation().replica().hasExpiryBacklog()
                        || node.incarnation().replica().hasDeliverable()) {
                    break;
                }
                turns.turn(node.writer.room(), node.mailbox.takeFewAndBrief());
                endRest();
            } catch (Throwable broken) { // the loop's thread ends the node
                node.failUnlessOver(node.incarnation(), broken);
            } finally {
                helped = false;
                turnLock.unlock();
            }
            if (!pacing.isUrgent(node.mailbox, System.nanoTime())) {
                return;
            }
        }
        node.mailbox.nudge();
    }

    /// The same for messages of a peer, unless they can join the next turn of clients. If that does
    /// not come, they wait for a [#TICK].
    public void turnForPeer() {
        if (!pacing.expectsClients(System.nanoTime())) {
            turnHere();
        }
    }

    private boolean mayRest() {
        return !pacing.defersMessages(System.nanoTime())
                && !node.strong.group().isRunning()
                && turns.memory.mayRest()
                && node.incarnation().replica().isIdle(REST);
    }

    /// Another thread's turn may have begun something that takes time.
    private void endRest() {
        if (resting && !mayRest()) {
            resting = false;
            node.mailbox.nudge();
        }
    }

    private boolean mayTurnHere() {
        return node.writer.syncNanos() < QUICK_SYNC_NANOS
                && !turnLock.isHeldByCurrentThread()
                && node.mailbox.hasOnlyFewAndBrief();
    }

    /// Gives the function for forwarded commands to this incarnation and all later ones.
    public void evaluateWith(Input.Evaluate evaluation) {
        gateway().evaluation = Optional.of(evaluation);
        tell(evaluation);
    }
}
