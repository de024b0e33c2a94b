package io.minidote.server.data;

import static java.util.Objects.requireNonNull;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import io.minidote.broadcast.OwnFrame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.GrowingFrame;
import io.minidote.crdt.dots.Stamp;
import io.minidote.execution.Surroundings;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.CallId;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.server.knowledge.Known;
import io.minidote.server.time.Time;
import io.minidote.state.View;
import io.minidote.transaction.RequestRecord;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The open transaction of this replica, which the requests of a step share.
///
/// Much of what a small update costs is its transaction: clocks, a frame in the log and in the
/// messages to peers, an entry in the history of changes. So requests share one, each with a
/// [section][io.minidote.transaction.Sections] in which it has the result that it has alone. All
/// become visible together, as a step is published as a whole anyway.
///
/// The clock of a reply covers no later change of its keys, so such a change begins the next
/// transaction. The updates of a batch have one reply, and may follow each other at one key.
///
/// [#add] applies a request to the working state at once. The broadcast learns of the transaction
/// only in [#end], so code that reads the delivered clock calls that first.
final class SharedTransaction implements TransactionBuilder.Sharing {

    /// Only a single request makes it longer.
    private static final int MOST_BYTES = 64 << 10;

    /// From this length on it is committed: a large message would delay others to the same peer.
    private static final int ENOUGH_BYTES = 32 << 10;

    /// It is also committed with this number of keys.
    private static final int ENOUGH_KEYS = 700;

    /// A frame is encoded up to this length beyond its limit, so that a refusal can name its
    /// length.
    private static final int BEYOND = 1 << 10;

    /// @param now decides what has expired
    /// @param unopposed see [TransactionBuilder#markUnopposed]; empty if there may be concurrent
    ///   events
    private record Open(
            GrowingFrame frame, HybridTime now, VectorClock unopposed, List<Answer> answers) {}

    private record Answer(CallId to, Function<VectorClock, Response> response) {}

    private final ReplicaId self;
    private final Settings settings;
    private final Time time;
    private final Known knowledge;
    private final Data data;
    private final ReplicaOutput output;
    private final Writer writer;
    private final Surroundings surroundings;
    private @Nullable Open open;
    private final UsedKeys used = new UsedKeys(ENOUGH_KEYS);

    /// The bytes of its frame so far.
    private CausalWriter out = new CausalWriter();

    /// Whether [#out] has grown too large to be kept.
    private boolean isLarge;

    SharedTransaction(
            ReplicaId self,
            Settings settings,
            Time time,
            Known knowledge,
            Data data,
            ReplicaOutput output,
            Writer writer,
            Surroundings surroundings) {
        this.self = self;
        this.settings = settings;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.output = output;
        this.writer = writer;
        this.surroundings = surroundings;
    }

    /// Begins a request.
    ///
    /// @param view that of an interactive transaction; no transaction may be open then
    TransactionBuilder draft(@Nullable View view) {
        var isShared = open != null;
        var at = open == null ? begin(view) : open;
        var builder =
                new TransactionBuilder(
                        data.state, surroundings, view, at.frame().next(), at.now(), time.latest());
        builder.markUnopposed(at.unopposed());
        builder.markNewValues(settings.expiring().mayLackLives(knowledge.time(), at.now()));
        if (isShared) {
            builder.share(this, at.frame().dots());
        }
        return builder;
    }

    private Open begin(@Nullable View view) {
        var first = data.nextDot();
        var after = data.delivered();
        var start = new Stamp(first, first, view == null ? after : view.clock(), time.next());
        if (view != null) {
            Invariant.check(
                    after.covers(view.clock()) && view.clock().covers(knowledge.stable()),
                    "a transaction has seen %s, which must lie between the stable %s and %s",
                    view.clock(),
                    knowledge.stable(),
                    after);
        }
        // A clock may have been corrected since: what the view hides stays hidden.
        var expiry = data.followExpiry();
        var now = view == null ? expiry : expiry.max(view.time());
        var isUnopposed = view == null && !data.hasOldView() && data.isAlone();
        var runs = data.originRuns().nextRuns(self);
        out.limit(settings.limits().transactionBytes() + BEYOND);
        open =
                new Open(
                        new GrowingFrame(start, after, runs, data.head(self), true, out),
                        now,
                        isUnopposed ? after.with(self, Long.MAX_VALUE) : VectorClock.EMPTY,
                        new ArrayList<>());
        return open;
    }

    @Override
    public boolean isClosed(Bytes key) {
        return used.isClosed(key);
    }

    @Override
    public Stamp next() {
        end();
        return begin(null).frame().next();
    }

    /// Adds a request that has ended to the frame and applies it, unless its frame would be longer
    /// than `most` bytes.
    ///
    /// @return the length of the frame with the request
    int add(TransactionBuilder request, Optional<RequestRecord> once, long most) {
        var frame = requireNonNull(open).frame();
        var first = frame.first();
        var limit = frame.isEmpty() ? most : Math.min(most, MOST_BYTES);
        var length = frame.add(request.effects(), once, request.announced(), limit);
        isLarge |= length > MOST_BYTES;
        if (length > limit) {
            return frame.isEmpty() ? length : Integer.MAX_VALUE;
        }
        apply(request, first);
        return length;
    }

    /// Applies a request whose parts are in the log, and logs the transaction that assembles them.
    void addAssembled(TransactionBuilder request, Tagged<Transaction> whole, OwnFrame own) {
        apply(request, whole.first());
        commit(whole, own, !data.hasOldView() && data.isAlone());
    }

    private void commit(Tagged<Transaction> tagged, OwnFrame own, boolean isUnopposed) {
        data.broadcast.deliver(tagged);
        data.state.remember(tagged);
        time.committed(tagged.time());
        data.applied(tagged, own);
        if (isUnopposed) {
            data.unopposed(own.whole().last(), tagged.after());
        }
    }

    private void apply(TransactionBuilder request, Dot first) {
        var effects = request.effects();
        for (var i = 0; i < effects.size(); i++) {
            var effect = effects.get(i);
            if (!request.hides(effect)) {
                data.changedObjects.add(effect.key(), request.leavesAsItIs(effect));
            }
        }
        data.keyChangeFeed.before();
        request.install(data.state);
        data.keyChangeFeed.after(first, request);
        data.blockedUpdates.delivered(effects);
    }

    /// Whether earlier requests have changes in it.
    boolean hasChanges() {
        return open != null && !open.frame().isEmpty();
    }

    int length() {
        return open == null ? 0 : open.frame().length();
    }

    /// Notes the keys of a request, and commits the transaction if no other can follow in it.
    ///
    /// @param isAnswered whether a reply ends with it. Then keys count that it has only read
    void use(TransactionBuilder request, boolean isAnswered) {
        if (open == null) {
            return;
        }
        for (var key = request.firstKey(); key != null && !used.isFull(); key = key.next()) {
            if (isAnswered || key.isChanged()) {
                used.add(key.location().key());
            }
        }
        if (isAnswered) {
            used.close();
        }
        if (used.isFull() || length() >= ENOUGH_BYTES || !request.mayBeFollowed()) {
            end();
        }
    }

    /// Answers a request, after the commit of the open transaction.
    ///
    /// @param response made from the clock of the reply
    void answer(CallId id, Function<VectorClock, Response> response) {
        if (open == null) {
            output.reply(id, response.apply(data.replyClock()));
        } else {
            used.close();
            open.answers().add(new Answer(id, response));
        }
    }

    void updated(CallId id, Object result) {
        if (id instanceof BatchItem item) {
            item.done(result);
        } else {
            answer(id, clock -> new Response.Updated(clock, result));
        }
    }

    /// Commits the open transaction, if any, and answers its requests.
    void end() {
        var at = open;
        if (at == null) {
            return;
        }
        open = null;
        used.clear();
        if (!at.frame().isEmpty()) {
            var tagged = at.frame().transaction();
            commit(
                    tagged,
                    writer.frames.own(tagged, at.frame().end(tagged)),
                    !at.unopposed().isEmpty());
        }
        if (isLarge) {
            isLarge = false;
            out = new CausalWriter();
        }
        if (!at.answers().isEmpty()) {
            var clock = data.replyClock();
            for (var answer : at.answers()) {
                output.reply(answer.to(), answer.response().apply(clock));
            }
        }
    }
}
