package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.link.Link;
import io.minidote.memory.ProcessMemory;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.state.LostWrites;
import io.minidote.state.SavedState;
import io.minidote.storage.NodeStorage;
import io.minidote.storage.StateFiles;
import io.minidote.turn.Mail;
import io.minidote.turn.PendingCall;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/// The components of a running node that outlive a turn: their creation, the change of incarnation,
/// and their end by a stop or a failure.
final class Lifecycle {

    static final String STOPPED = "the node has stopped";

    final RuntimeOptions options;
    final NodeStorage storage;
    final Optional<Link> link;
    final SteadyClock clock;
    final Mailbox mailbox;
    final ClientGateway gateway;
    final FailoverGate failover;
    final Archive archive;
    final LogWriter writer;
    final TransferReader reader;
    final FlightRecorder recorder = new FlightRecorder();
    final SharedEnd ended = new SharedEnd();
    final OpenCalls calls = new OpenCalls();
    private final EmergencyStop emergencyStop;

    /// Of the current incarnation.
    GroupHost strong;

    StateFiles transfers;

    private volatile Incarnation incarnation;
    private volatile @Nullable Throwable failure;
    private volatile boolean closing;

    /// Number of the latest incarnation that has ended.
    private volatile int over;

    Lifecycle(
            RuntimeOptions options,
            NodeStorage storage,
            Optional<Link> link,
            SteadyClock clock,
            Mailbox mailbox,
            FailoverGate failover,
            Incarnation first) {
        this.failover = failover;
        this.options = options;
        this.storage = storage;
        this.link = link;
        this.clock = clock;
        this.mailbox = mailbox;
        this.incarnation = first;
        gateway = new ClientGateway(new ByteBudget(options.queueBytes()));
        archive = new Archive(options, storage.log().isInHeap(), clock, this::failUnlessOver);
        writer =
                new LogWriter(
                        options, clock, archive, gateway, () -> incarnation, this::failUnlessOver);
        reader = new TransferReader(options, mailbox, this::failUnlessOver);
        strong = new GroupHost(this);
        transfers = TransferThreads.files(this);
        emergencyStop = prepareEmergencyStop();
    }

    // --- asked by any thread

    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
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
    void close() {
        closing = true;
        mailbox.close();
    }

    /// Queues an input that no client waits for. It is dropped if the incarnation ends before.
    void tell(Input input) {
        mailbox.put(incarnation.number(), input);
    }

    boolean isClosing() {
        return closing;
    }

    /// Stops the node, unless the failure is of an incarnation that has ended: its files are
    /// closed. Allocates nothing.
    void failUnlessOver(Incarnation incarnation, Throwable failed) {
        if (!isOver(incarnation) && failure == null) {
            failure = failed;
            mailbox.nudge();
        }
    }

    // --- for the thread that takes a turn

    void endIncarnation(String progress, Response answer) throws IOException {
        endWork(progress, answer);
        incarnation.log().close();
    }

    /// Ends the incarnation and forgets its replica, but leaves its log open.
    void endForMerge(String progress) throws IOException {
        endWork(progress, answerAtRestart(progress));
        incarnation = incarnation.withoutData(storage, options);
    }

    /// A strong request that waits may still be carried out. One that waits for copies has been.
    Response answerAtRestart(String why) {
        return gateway.view().strong().isEmpty() && options.copies().isLocal()
                ? new Response.Loading(why)
                : new Response.Stopped(why);
    }

    private void endWork(String progress, Response answer) throws IOException {
        gateway.shut(progress);
        failover.endMergeHold();
        answerAll(answer);
        incarnation.replica().endTransactions(progress);
        over = incarnation.number();
        archive.giveUp();
        transfers.close();
        strong.group().close();
    }

    /// Reads the next incarnation from the disk.
    void recover() throws IOException {
        begin(Incarnation.recover(incarnation.number() + 1, storage, options, LOG::info));
    }

    /// Recovers after [#endIncarnation], and first frees the data if it may not fit twice. No
    /// caller may hold a view or an action of that incarnation.
    void reload() throws IOException {
        incarnation = incarnation.withoutData(storage, options);
        // Long values take up to twice their weight.
        if (ProcessMemory.fitsBeside(2 * gateway.view().objects().weight())) {
            recover();
            return;
        }
        options.memory().reportMerge(true);
        try {
            new DataRelease(this, gateway.view()).run("reading the data directory");
            recover();
        } finally {
            options.memory().reportMerge(false);
        }
    }

    /// Begins the next incarnation with the content of the newest snapshot, which is in memory.
    void continueWith(SavedState newest) throws IOException {
        begin(
                Incarnation.from(
                        newest,
                        LostWrites.Saved.NONE, // the merge reports them all
                        incarnation.snapshots(),
                        incarnation.number() + 1,
                        storage,
                        storage::replica,
                        options,
                        LOG::info));
    }

    private void begin(Incarnation next) {
        incarnation = next;
        strong = new GroupHost(this);
        transfers = TransferThreads.files(this);
    }

    /// Begins a clean stop: answers all waiting callers, and leaves the peers.
    void disconnect() {
        gateway.shut(STOPPED);
        answerAll(new Response.Stopped(STOPPED));
        link.ifPresent(Link::close);
    }

    /// Completes a clean stop.
    void finish() throws IOException, InterruptedException {
        over = incarnation.number();
        endThreads();
        writer.awaitEnd();
        strong.group().close();
        incarnation.log().close();
        if (incarnation.log().failure().isPresent()) {
            throw incarnation.log().failure().get();
        }
        storage.stoppedCleanly();
        storage.eraseIfLeft();
        storage.close();
        gateway.endWaits(new CancellationException(STOPPED));
        ended.succeed();
    }

    /// Answers the requests for which a stop has no time left, and returns their number.
    int refuseQueued() {
        var count = mailbox.requests();
        for (var mail : mailbox.drainRequests()) {
            if (mail instanceof Mail.Request(var request, _, _)
                    && request.id() instanceof PendingCall call) {
                gateway.unanswered().giveBack(call.bytes());
                gateway.answer(call, new Response.Stopped(STOPPED));
            }
        }
        return count;
    }

    /// Answers all waiting callers.
    private void answerAll(Response response) {
        for (var mail : mailbox.drain()) {
            if (mail instanceof Mail.Request(var request, _, _)
                    && request.id() instanceof PendingCall call) {
                gateway.add(call);
            }
        }
        gateway.answerAll(response);
    }

    void fail(Throwable broken) {
        if (failure == null) {
            failure = broken;
        }
        over = incarnation.number();
        if (failure instanceof OutOfMemoryError || broken instanceof OutOfMemoryError) {
            ProcessMemory.releaseLastRoom();
        }
        emergencyStop.run();
    }

    private EmergencyStop prepareEmergencyStop() {
        return new EmergencyStop()
                .then(mailbox::close)
                .ifPossible(() -> LOG.error("the node stops: {}", cause().getMessage(), cause()))
                .ifPossible(this::writeRecording)
                .then(() -> gateway.shut(whyStopped()))
                .then(() -> answerAll(new Response.Stopped(whyStopped())))
                .then(() -> calls.answerAll(new Response.Stopped(whyStopped())))
                .then(() -> link.ifPresent(Link::close))
                .then(archive::giveUp)
                .then(this::endThreads)
                .then(() -> strong.group().close())
                .then(() -> incarnation.log().close())
                .then(storage::close)
                .then(() -> gateway.endWaits(cause()))
                .then(() -> ended.fail(cause()));
    }

    private Throwable cause() {
        return Objects.requireNonNull(failure);
    }

    private String whyStopped() {
        return STOPPED + ": " + cause().getMessage();
    }

    private void writeRecording() throws IOException {
        if (!(cause() instanceof IOException) && storage.folder().isPresent()) {
            LOG.error("see {}", recorder.write(storage.folder().get(), cause()));
        }
    }

    /// Threads are never interrupted: an interrupted sync closes its file and leaves unknown what
    /// is on disk.
    private void endThreads() {
        failover.end();
        writer.close();
        reader.close();
        try {
            transfers.close();
        } catch (IOException | RuntimeException another) {
            LOG.warn("on the way out: {}", another.getMessage());
        }
        archive.close();
    }
}
