package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.Connected;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.doors.redis.pubsub.Invalidations;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The invalidations that one client receives. Runs on the connection's event loop, except for the
/// calls of [Invalidations].
public final class Tracking implements Invalidations.Cache {

    /// The channel for invalidations in RESP2.
    private static final Bytes CHANNEL = Bytes.of("__redis__:invalidate");

    /// A running transaction that changes the mode.
    ///
    /// @param choice the mode after the transaction
    /// @param changed invalidations that are sent after it
    private record Change(TrackingChoice choice, List<Answer> changed) {}

    private final Client client;
    private final ReplyQueue replyQueue;
    private final long id;
    private volatile TrackingChoice choice = TrackingChoice.OFF;
    private volatile Optional<Change> change = Optional.empty();

    /// Whether the connection that receives the invalidations has been closed.
    private volatile boolean broken;

    Tracking(Client client, ReplyQueue replyQueue) {
        this.client = client;
        this.replyQueue = replyQueue;
        id = client.clientInfo().id;
    }

    boolean isOn() {
        return choice.isOn();
    }

    /// For CLIENT LIST: the connection that receives the invalidations, 0 for this one, -1 without
    /// tracking.
    public long target() {
        return choice.mode()
                .map(mode -> mode.target().map(to -> to.clientInfo().id).orElse(0L))
                .orElse(-1L);
    }

    /// Whether the connection that receives the invalidations has closed. One that has moved to
    /// another node has not.
    boolean hasLostTarget() {
        return choice.mode()
                .flatMap(TrackingChoice.Mode::target)
                .filter(to -> to.hasLeft() && !to.clientInfo().isAway)
                .isPresent();
    }

    // --- invalidations; from any thread

    /// Whether the mode passes a test, or the one after a running transaction. It is unknown which
    /// of them will apply.
    private boolean anyMode(Predicate<TrackingChoice.Mode> test) {
        var coming = change;
        return choice.mode().filter(test).isPresent()
                || coming.isPresent() && coming.get().choice().mode().filter(test).isPresent();
    }

    @Override
    public boolean hearsOfPrefixes() {
        return anyMode(TrackingChoice.Mode::broadcasts);
    }

    @Override
    public Collection<Bytes> prefixes() {
        return choice.mode()
                .<Collection<Bytes>>map(TrackingChoice.Mode::prefixes)
                .orElse(List.of());
    }

    @Override
    public boolean ignoresOwn() {
        return anyMode(TrackingChoice.Mode::ignoresOwn) && !anyMode(mode -> !mode.ignoresOwn());
    }

    @Override
    public boolean is(long other) {
        return id == other;
    }

    @Override
    public boolean hearsOfReads() {
        return anyMode(mode -> !mode.broadcasts());
    }

    @Override
    public boolean hearsOf(Bytes key) {
        return anyMode(mode -> mode.hearsOf(key))
                && client.login().now().filter(user -> user.mayRead(key)).isPresent();
    }

    @Override
    public void tell(Answer keys) {
        if (change.isEmpty() || !keep(keys)) {
            choice.mode().ifPresent(mode -> tell(keys, mode));
        }
    }

    @Override
    public void wake() {
        client.wake();
    }

    private synchronized boolean keep(Answer keys) {
        change.ifPresent(until -> until.changed().add(keys));
        return change.isPresent();
    }

    private void tell(Answer keys, TrackingChoice.Mode mode) {
        var self = client.connected();
        var to = mode.target().orElse(self);
        var bytes = weight(keys);
        if (to.hasLeft()) {
            broken = true;
            if (to != self && takesPushes(self)) {
                var said = List.of(Answer.bulk("tracking-redir-broken"), Answer.number(target()));
                self.hear(new Answer.Push(said), bytes, false, () -> takesPushes(self));
            }
        } else if (takesPushes(to)) {
            to.hear(
                    new Answer.Push(List.of(Answer.bulk("invalidate"), keys)),
                    bytes,
                    true,
                    () -> takesPushes(to));
        } else if (to != self && to.clientInfo().hears()) {
            to.hear(
                    new Answer.Push(
                            List.of(Answer.bulk("message"), new Answer.Bulk(CHANNEL), keys)),
                    bytes,
                    false,
                    to.clientInfo()::hears);
        }
    }

    private static boolean takesPushes(Connected to) {
        return to.clientInfo().protocol == RespWriter.RESP3;
    }

    private static long weight(Answer keys) {
        return 64
                + (keys instanceof Answer.Many(var all)
                                && all.getFirst() instanceof Answer.Bulk(var key)
                        ? key.weight()
                        : 0);
    }

    // --- reads

    /// The id of this client if the keys of the next command are to be remembered.
    long reader() {
        return reader(choice);
    }

    private long reader(TrackingChoice at) {
        return at.remembersReads() ? id : Request.NOBODY;
    }

    /// CLIENT CACHING applies to one command, or to one transaction from MULTI to its end.
    void began(Command command, boolean inTransaction) {
        if (hasChosen()) {
            var ends =
                    command.has(Trait.RUNS_TRANSACTION) || command.has(Trait.DISCARDS_TRANSACTION);
            choose(command.has(Trait.KEEPS_CACHING) || inTransaction && !ends);
        }
    }

    /// Whether CLIENT CACHING applies to the next command.
    boolean hasChosen() {
        return choice.caching();
    }

    /// Sets or clears the effect of CLIENT CACHING.
    void choose(boolean caching) {
        choice = choice.withCaching(caching);
    }

    /// Whether the next command may read. If the client tracks keys, the table of invalidations
    /// must be ready.
    boolean isReady() {
        return !isOn() && change.isEmpty() || client.door().invalidations().isReady();
    }

    /// Invalidates the keys of a read of an earlier moment at once, because they may have changed
    /// since.
    void readEarlier(Command command, Request request) {
        if (request.reader() != Request.NOBODY) {
            command.keys()
                    .in(request.from(0))
                    .filter(keys -> !keys.isEmpty())
                    .ifPresent(keys -> tell(new Answer.Many(Answer.bytes(keys))));
        }
    }

    // --- settings

    /// The approximate memory of the prefixes.
    long weight() {
        return choice.mode()
                .map(mode -> mode.prefixes().stream().mapToLong(Bytes::weight).sum())
                .orElse(0L);
    }

    void end() {
        if (isOn() || change.isPresent()) {
            choice = TrackingChoice.OFF;
            applyChange();
        }
    }

    /// CLIENT TRACKING.
    public Answer choose(Request request) {
        var result = choice.track(client, request);
        if (result.answer() == Answer.OK) {
            choice = result.choice();
            broken = false;
            if (change.isEmpty()) {
                applyChange();
                replyQueue.hold(this::isReady, () -> {});
            }
        }
        return result.answer();
    }

    /// The words of a CLIENT TRACKING that gives the present mode; none without tracking.
    List<Bytes> request() {
        return choice.mode().map(TrackingChoice.Mode::request).orElse(List.of());
    }

    /// Continues the tracking of a session that comes from another node. Its reads are unknown
    /// here, so all keys are invalidated.
    ///
    /// @return false if the connection that gets the invalidations is not here
    boolean resume(Request request) {
        var isResumed = choose(request) == Answer.OK;
        if (isResumed) {
            tell(Invalidations.EVERYTHING);
        }
        return isResumed;
    }

    /// CLIENT CACHING.
    public Answer chooseNext(Request request) {
        var result = choice.cache(request);
        choice = result.choice();
        return result.answer();
    }

    /// CLIENT TRACKINGINFO.
    public Answer describe() {
        return choice.describe(target(), broken);
    }

    // --- transactions

    /// Begins a transaction, which may change the mode. Its keys are remembered before they are
    /// read, and their invalidations are sent after its end.
    ///
    /// @param caching whether CLIENT CACHING preceded MULTI
    /// @return the same requests, each with the reader for which its keys are remembered
    List<Request> beginTransaction(List<Request> requests, boolean caching) {
        var next = choice.withCaching(caching);
        var changes = false;
        var read = new ArrayList<Request>(requests.size());
        for (var request : requests) {
            read.add(request.readBy(reader(next)));
            var command = request.command();
            if (command.has(Trait.CHOOSES_TRACKING)) {
                next = next.track(client, request).choice();
                changes = true;
            } else if (command.has(Trait.CHOOSES_CACHING)) {
                next = next.cache(request).choice();
            }
        }
        if (changes) {
            change = Optional.of(new Change(next, new ArrayList<>()));
            if (next.isOn()) {
                client.door().invalidations().enter(id, this);
            }
        }
        return read;
    }

    /// Called when the transaction has run or was refused.
    void endTransaction() {
        if (change.isPresent()) {
            applyChange();
        }
    }

    private void applyChange() {
        var invalidations = client.door().invalidations();
        if (isOn()) {
            choice.mode()
                    .flatMap(TrackingChoice.Mode::target)
                    .ifPresent(to -> to.clientInfo().getsInvalidations = true);
            invalidations.enter(id, this);
        } else {
            invalidations.leave(id);
        }
        endChange().forEach(this::tell);
    }

    private synchronized List<Answer> endChange() {
        var changed = change.map(Change::changed).orElse(List.of());
        change = Optional.empty();
        return changed;
    }
}
