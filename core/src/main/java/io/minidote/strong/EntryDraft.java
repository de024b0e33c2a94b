package io.minidote.strong;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.budget.Shortage.Fate;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.codec.GrowingFrame;
import io.minidote.crdt.dots.Stamp;
import io.minidote.execution.DraftedState;
import io.minidote.execution.Expired;
import io.minidote.execution.Surroundings;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.Intent;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.replica.StrongStatus;
import io.minidote.server.data.EdgeRights;
import io.minidote.server.data.GroupLag;
import io.minidote.state.StrongFact;
import io.minidote.state.StrongRule;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The next entry while its calls run. Each call that changes something is a transaction of the
/// group, and sees those before it. A last transaction has the [Answers] and the [CallProgress] of
/// each asking node. The working state is not changed.
final class EntryDraft {
    /// An entry of this length takes no further call.
    private static final int ENOUGH_BYTES = 256 << 10;

    /// The length of the progress of one node and of the frame around its answers, at most.
    private static final int ASKER_BYTES = 200;

    private final Host host;
    private final ReplicaId group;
    private final DraftedState state;
    private final VectorClock after;

    /// The time from which times to live count, for the whole entry.
    private final HybridTime now;

    /// The [GroupTime], which decides which keys have expired.
    private final HybridTime groupTime;

    private final List<Frame> frames = new ArrayList<>();
    private final List<Effect<?, ?, ?>> notes = new ArrayList<>();
    private final List<Announcement> answers = new ArrayList<>();
    private final Set<RequestId> ids = new TreeSet<>();
    private final List<StrongStatus.Rule> unconfirmed;
    private final List<Expired> collected = new ArrayList<>();
    private Head head;
    private int bytes;
    private long growth;
    private boolean isFull;

    EntryDraft(Host host, ReplicaId group, HybridTime groupTime) {
        this(host, group, groupTime, host.delivered());
    }

    /// @param after the dependencies; see [LeaderBacklog] if they lack delivered events
    EntryDraft(Host host, ReplicaId group, HybridTime groupTime, VectorClock after) {
        this.host = host;
        this.group = group;
        state = new DraftedState(host.state());
        this.after = after;
        head = host.head(group);
        unconfirmed = Rules.unconfirmed(host);
        this.groupTime = groupTime;
        now = host.expiryTime().max(groupTime);
    }

    /// The maximum length of the transactions and answers of an entry. The rest of a message is
    /// left to the consensus library.
    static int mostBytes(Host host) {
        return host.mostBytes() / 2;
    }

    static Response tooLong(Host host) {
        return new Response.Refused(
                "a request on strong keys takes at most %d bytes with its answer: half of limit.transaction"
                        .formatted(mostBytes(host)));
    }

    boolean dependsOn(VectorClock events) {
        return after.covers(events);
    }

    /// The state as the calls have read it.
    DraftedState state() {
        return state;
    }

    boolean isEmpty() {
        return notes.isEmpty() && frames.isEmpty();
    }

    /// The latest call of a node that has lacked memory here. A second shortage refuses it.
    static final class Postponed {
        private long number;
    }

    /// Runs the call with this number, unless it has to wait for memory.
    @Nullable Object run(ReplicaId asker, Intent intent, long number, Postponed latest) {
        if (number == latest.number && host.shortage().mayPass()) {
            return null;
        }
        return run(
                intent,
                host.judges(asker) ? asker : null,
                () -> {
                    var isFirst = number > latest.number;
                    latest.number = Math.max(number, latest.number);
                    return isFirst ? Fate.POSTPONED : Fate.RELIEVED_IN_VAIN;
                });
    }

    @Nullable Object run(Intent intent) {
        return run(intent, null, () -> Fate.REFUSED);
    }

    /// Runs a call.
    ///
    /// @param edge the asking node, if it has only the [EdgeRights]
    /// @return its result, a [Response], or [Intent.Outcome.Expects]; null if it has to wait for
    ///   the next entry
    private @Nullable Object run(
            Intent intent, @Nullable ReplicaId edge, Supplier<Fate> withdrawal) {
        var request = intent.facts().request();
        if (isFull || request.isPresent() && !ids.add(request.get().id())) {
            return null;
        }
        if (intent instanceof Rules.Removal(var rule)) {
            state.readMoreThanKeys();
            return remove(rule);
        }
        var builder =
                new TransactionBuilder(
                        state,
                        new Surroundings(
                                marks -> state.touched(marks) || host.touched(marks),
                                null,
                                () -> false,
                                host.state().layout().fits(),
                                host.shortage()::report),
                        null,
                        stamp(),
                        now,
                        host.toldTime().max(head.time()));
        builder.strongWrites()
                .inGroup(host.stability().stable(), GroupLag.passed(host.head(group)));
        builder.conditions().holdExpiry(groupTime.millis());
        builder.markNewValues(
                host.settings().expiring().mayLackLives(host.stability().time(), now));
        if (edge != null) {
            builder.conditions().markAsForEdge();
        }
        var known = request.flatMap(named -> named.outcomeIn(host.state().answers()));
        known.ifPresent(_ -> state.readMoreThanKeys());
        host.shortage().begin(withdrawal);
        var outcome =
                known.or(() -> request.flatMap(_ -> refusalOfId(builder)))
                        .orElseGet(() ->
                                edge == null
                                        ? intent.on(builder)
                                        : builder.runWithin(host.rightsOf(edge).scope(), intent));
        if (host.shortage().end()) {
            return null;
        }
        var result =
                switch (outcome) {
                    case Intent.Outcome.Done(Response response) -> response;
                    case Intent.Outcome.Done(var done) ->
                            commit(
                                    builder,
                                    known.isPresent() ? Optional.empty() : request,
                                    done,
                                    edge);
                    case Intent.Outcome.Refused(var why) -> new Response.Refused(why);
                    case Intent.Outcome.Expects expects -> expects;
                };
        bytes += result == null ? 0 : Answers.length(result);
        isFull |= bytes >= Math.min(ENOUGH_BYTES, mostBytes(host)) || !host.hasTimeForCall();
        return result;
    }

    private Optional<Intent.Outcome> refusalOfId(TransactionBuilder builder) {
        var settings = host.settings();
        return host.state()
                .refusalOfId(builder.time(), settings.eviction().limit(settings.memory().max()))
                .map(Intent.Outcome.Done::new);
    }

    /// Removes expired content with its time to live, as far as the entry has room.
    void collect(List<Expired> expired) {
        if (expired.isEmpty() || isFull) {
            return;
        }
        var result =
                expired.size() > host.settings().expiring().keys()
                        ? tooLong(host)
                        : run(writing -> {
                            ((TransactionBuilder) writing).collect(expired);
                            return new Intent.Outcome.Done(Bytes.EMPTY);
                        });
        if (result instanceof Bytes) {
            collected.addAll(expired);
        } else if (result instanceof Response.Refused && expired.size() > 1) {
            collect(expired.subList(0, expired.size() / 2));
            collect(expired.subList(expired.size() / 2, expired.size()));
        }
    }

    List<Expired> collected() {
        return collected;
    }

    private Stamp stamp() {
        var first = new Dot(group, head.counter() + 1);
        var time = host.nextTime().max(groupTime);
        var goesBack = host.isFarAhead(head.time());
        return new Stamp(
                first,
                first,
                after.with(group, head.counter()),
                goesBack ? time : time.max(head.time().next()));
    }

    /// Only the first transaction has new dependencies.
    private int runs() {
        return frames.isEmpty() ? host.nextRuns(group, after) : Tagged.UNNAMED_RUNS;
    }

    private @Nullable Object commit(
            TransactionBuilder builder,
            Optional<NamedRequest> request,
            Object result,
            @Nullable ReplicaId edge) {
        var effects = builder.end();
        if (effects.isEmpty() && request.isEmpty() && builder.announced().isEmpty()) {
            return fits(Answers.length(result)) ? result : exceeds();
        }
        if (edge != null) {
            var breach = host.rightsOf(edge).breach(effects, builder.announced());
            if (breach.isPresent()) {
                return breach.get().refusal();
            }
        }
        var tooNew = host.needsUpgrade(effects);
        if (tooNew != null) {
            return tooNew;
        }
        for (var i = 0; !unconfirmed.isEmpty() && i < effects.size(); i++) {
            var rule = Rules.hindering(host, unconfirmed, effects.get(i).key()).orElse(null);
            if (rule != null) {
                return Rules.isImminent(host, rule)
                        ? null
                        : new Response.NoQuorum(rule.notInForce());
            }
        }
        var once = request.map(named -> builder.record(named, (Bytes) result, after));
        var out = new CausalWriter(128);
        out.limit(mostBytes(host));
        var frame =
                new GrowingFrame(builder.start(), builder.start().seen(), runs(), head, false, out);
        var length = frame.add(effects, once, builder.announced(), mostBytes(host));
        if (!fits((long) length + Answers.length(result))) {
            return exceeds();
        }
        var more = builder.growth();
        var refusal = host.lacksRoom(builder, more > 0 ? growth + more : more, bytes + length);
        if (refusal != null) {
            return refusal instanceof Response.NoRoom && host.mustAppendFirst() ? null : refusal;
        }
        frames.add(frame.end(frame.transaction()));
        head = Head.of(frame.transaction());
        state.add(builder);
        bytes += length;
        growth += more;
        isFull = builder.deletes();
        return result;
    }

    private boolean fits(long length) {
        return bytes + length <= mostBytes(host);
    }

    private @Nullable Response exceeds() {
        return bytes > 0 ? null : tooLong(host);
    }

    /// Records the results of a node's calls, once for each node.
    void answer(ReplicaId asker, Answers given) {
        if (given.results().isEmpty()) {
            return;
        }
        var before = CallProgress.of(host.state(), group, asker);
        Invariant.check(
                given.first() > before.doneOf(given.process()),
                "a call of %s would run again after %s",
                asker,
                before);
        var since = before.process() == given.process() ? before.since() : after.get(group) + 1;
        var progress =
                new CallProgress(
                        given.process(), given.first() + given.results().size() - 1, since);
        notes.add(progress.effect(notes.size(), group, asker));
        answers.add(given.announcement());
        bytes += ASKER_BYTES;
    }

    /// Records that all members have confirmed a rule, if there is room.
    void putInForce(StrongFact added) {
        state.readMoreThanKeys();
        if (fits(0)) {
            notes.add(
                    new StrongFact(
                                    added.version(),
                                    StrongFact.Kind.IN_FORCE,
                                    added.by(),
                                    added.rule())
                            .effect(notes.size()));
            bytes += ASKER_BYTES + added.rule().pattern().length();
        }
    }

    /// @return whether the rule existed
    private boolean remove(StrongRule rule) {
        var keys = host.state().strong();
        if (keys.has(rule)) {
            notes.add(
                    new StrongFact(
                                    keys.version() + 1,
                                    StrongFact.Kind.REMOVED,
                                    stamp().first(),
                                    rule)
                            .effect(notes.size()));
            isFull = true;
        }
        return keys.has(rule);
    }

    GroupEntry end() {
        var stamp = stamp();
        frames.add(
                FrameCodec.write(
                        new Tagged<>(
                                stamp.first(),
                                Math.max(1, notes.size()),
                                stamp.seen(),
                                stamp.seen(),
                                stamp.time(),
                                runs(),
                                new Transaction.Changes(notes, Optional.empty(), answers)),
                        head));
        return new GroupEntry(frames, after.cutTo(group, 0));
    }
}
