package io.minidote.engine;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.SiteRoutes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.engine.context.BatchItem;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Writer;
import io.minidote.execution.TransactionBuilder;
import io.minidote.life.Work;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.StrongStatus;
import io.minidote.state.StrongFact;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import io.minidote.strong.ExpiredKeys;
import io.minidote.strong.Host;
import io.minidote.strong.Participant;
import io.minidote.strong.Rules;
import io.minidote.strong.StrongCommit;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Handles the inputs about strong keys: changes their rules, follows the group that runs, and
/// turns requests into calls of its [Participant].
final class StrongHandler implements Writer.StrongPath {
    /// The time for which a request that only prefers the group waits for its turn.
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final ReplicaContext context;
    private final Writer writer;
    private final Host host;
    private final RuleChanges rules;

    /// Null while no group runs, or this replica serves no clients.
    private @Nullable Participant participant;

    /// The plan that the node has; null before the first.
    private Action.@Nullable Configure configured;

    private Instant nextPlan = Instant.MIN;

    /// The requests without an answer, each with whether it may still wait for objects.
    private final Map<CallId, Boolean> open = new HashMap<>(); // its order has no effect

    /// Updates that run at this replica again: blocked ones whose object another replica has taken,
    /// and those that have preferred the group in vain.
    private final Deque<Input.Update> returned = new ArrayDeque<>();

    private long done;
    private long refused;
    private long unknown;

    /// @param committed delivers transactions of the group
    StrongHandler(
            ReplicaContext context,
            Writer writer,
            ExpiredKeys expired,
            Consumer<PeerMessage.Updates> committed) {
        this.context = context;
        this.writer = writer;
        host = new Host(context, writer, expired, committed);
        rules = new RuleChanges(context, writer);
    }

    /// The participant in the group that the working state names.
    private @Nullable Participant current() {
        var group = context.state.strong().group().orElse(null);
        if (participant != null
                && (context.life.hasEnded() || !participant.group().equals(group))) {
            participant.end(
                    context.life.hasEnded()
                            ? "this replica has ended"
                            : "the group of strong keys was ended or restarted");
            participant = null;
            context.antiEntropy().routes().led(null);
        }
        if (participant == null && group != null && context.may(Work.SERVE)) {
            participant = new Participant(host, group);
            nextPlan = Instant.MIN;
        }
        return participant;
    }

    private Optional<Participant> of(ReplicaId group) {
        return Optional.ofNullable(current()).filter(it -> it.group().equals(group));
    }

    void handle(Input.OfGroup input) {
        switch (input) {
            case Input.Evaluate(var intents) -> host.intents = intents;
            case Input.StrongTimeout(var timeout) -> host.timeout = timeout;
            case Input.Committed(var group, var entry) ->
                    of(group).ifPresent(it -> it.committed(entry));
            case Input.Relay(var group, var to, var message) ->
                    of(group).ifPresent(it -> it.relay(to, message));
            case Input.GroupChanged(var status) ->
                    of(status.group())
                            .ifPresent(it -> {
                                it.changed(status);
                                context.antiEntropy()
                                        .routes()
                                        .led(
                                                status.leader()
                                                        .map(leader ->
                                                                new SiteRoutes.Group(
                                                                        status.group(),
                                                                        leader,
                                                                        status::votes))
                                                        .orElse(null));
                            });
            case Input.ChangeRule(var id, var rule, var adds) ->
                    context.reply(id, rules.change(rule, adds));
            case Input.RemoveRule(var id, var rule) when context.state.strong().has(rule) ->
                    run(id, new Rules.Removal(rule));
            case Input.RemoveRule(var id, var rule) -> context.reply(id, rules.change(rule, false));
            case Input.WantRules(var wanted) -> rules.want(wanted);
            case Input.RestartGroup(var id) ->
                    context.reply(
                            id,
                            context.may(Work.SERVE) && context.state.strong().isEmpty()
                                    ? new Response.Refused("no key is strong, so there is no group")
                                    : rules.issue(StrongFact.Kind.RESTARTED, StrongFact.NO_RULE));
        }
    }

    void received(ReplicaId from, PeerMessage.Strong message) {
        if (context.membership().contains(from)) {
            of(message.group()).ifPresent(it -> it.received(from, message.bytes()));
        }
    }

    /// Messages for the peer of this name may have been lost.
    void lost(String peer) {
        if (participant != null) {
            participant.lost(peer);
        }
    }

    /// A transaction of another origin has been applied.
    void applied(Tagged<Transaction> tagged) {
        if (participant != null
                && participant.group().equals(tagged.first().replica())
                && StrongKeys.hasAnswers(tagged.payload())) {
            participant.delivered(tagged.payload().announced());
        }
    }

    // --- requests

    /// The participant for a request, or null if `refuse` has got the reason.
    private @Nullable Participant admit(CallId id, boolean writes, Consumer<Object> refuse) {
        writer.endShared();
        var to = current();
        var most = context.settings.waitingRequests();
        Optional<Response> refusal;
        if (to == null || context.life.isLeaving()) {
            refusal =
                    Optional.of(
                            new Response.NoQuorum(
                                    to == null
                                            ? "no group of strong keys runs"
                                            : "this replica is leaving the cluster"));
        } else if (open.size() >= most) {
            refusal =
                    Optional.of(
                            new Response.Busy(
                                    "limit.waiting-requests",
                                    most + " requests already wait for the group of strong keys"));
        } else {
            refusal =
                    to.refusal()
                            .or(() ->
                                    Optional.ofNullable(writes ? context.copies.refusal() : null));
        }
        open.put(id, true);
        refusal.ifPresent(refuse);
        return refusal.isEmpty() ? to : null;
    }

    /// The replies of one request stay until its last one, and its door then copies them.
    private final class HeldReplies {
        /// This fits even the spare heap of a full node.
        private static final int UNCHECKED = 16 << 20;

        private long bytes;
        private boolean isFull;

        /// The result, or an unknown one if the heap has no room for it.
        Object admit(Object result) {
            if (!(result instanceof Bytes reply)) {
                return result;
            }
            bytes += reply.length();
            isFull = isFull || bytes > Math.max(UNCHECKED, reply.length()) && !fits();
            return isFull
                    ? new Response.Unknown(
                            "the memory has no room for the replies of this pipeline")
                    : reply;
        }

        /// The calls have happened and can't run again, so here the writer waits for the relief.
        private boolean fits() {
            var room = context.state.layout().fits();
            var ofOthers = context.shortage.relief; // it may wait for a snapshot
            context.shortage.relief = null;
            var fits = room.test(bytes);
            var own = context.shortage.relief;
            if (own != null) {
                own.run();
                fits = room.test(bytes);
            }
            context.shortage.relief = ofOthers;
            return fits;
        }
    }

    void run(Input.Strong request) {
        var commands = request.commands();
        if (commands.isEmpty()) {
            reply(request.id(), new Response.UpdatedEach(context.replyClock(), List.of()));
            return;
        }
        context.shortage.begin(() -> context.stepLimit.postpone(request.id(), 0));
        var _ = commands.stream().allMatch(command -> hasRoomFor(command.length()));
        if (context.shortage.end()) {
            return;
        }
        var writes = commands.stream().anyMatch(command -> command.length() > 0);
        var results = new ArrayList<Object>(commands.size());
        var held = new HeldReplies();
        Consumer<Object> answer =
                given -> {
                    var result = held.admit(given);
                    count(result);
                    results.add(result);
                    if (writes && !(result instanceof Response)) {
                        context.copies.require(request.id());
                    }
                    if (results.size() == commands.size()) {
                        reply(
                                request.id(),
                                new Response.UpdatedEach(context.replyClock(), results));
                    }
                };
        var to =
                admit(
                        request.id(),
                        writes,
                        refusal -> commands.forEach(_ -> answer.accept(refusal)));
        if (to != null) {
            commands.forEach(command -> to.call(command, answer));
        }
    }

    @Override
    public boolean hasRoomFor(long bytesOfCall) {
        return host.hasRoomFor(bytesOfCall);
    }

    @Override
    public @Nullable Response refusal(List<Effect<?, ?, ?>> effects) {
        return rules.refusal(effects);
    }

    @Override
    public Optional<Intent> run(
            CallId id,
            Intent intent,
            TransactionBuilder drafted,
            @Nullable View view,
            List<Key<?, ?, ?>> unchanged) {
        var writes = drafted.strongWrites();
        if (!writes.needsGroup()
                && (id instanceof BatchItem || writes.usesRights() || !takesCalls())) {
            writer.endShared();
            return Optional.of(withoutGroup(intent));
        }
        if (view != null) {
            run(id, StrongCommit.of(intent, drafted, view, unchanged));
        } else if (writes.needsGroup()) {
            run(id, intent);
        } else {
            var to = admit(id, true, refusal -> answer(id, refusal));
            if (to != null) {
                to.call(intent, PATIENCE, result -> answerOrRunHere(id, intent, result));
            }
        }
        return Optional.empty();
    }

    private void run(CallId id, Intent intent) {
        if (id instanceof BatchItem item) { // the later items would overtake it
            item.answer(new Response.NoQuorum("a key has just become strong: try again"));
            return;
        }
        var to = admit(id, true, refusal -> answer(id, refusal));
        if (to != null) {
            to.call(intent, result -> answer(id, result));
        }
    }

    private boolean takesCalls() {
        var to = current();
        return to != null
                && to.refusal().isEmpty()
                && open.size() < context.settings.waitingRequests();
    }

    private static Intent withoutGroup(Intent intent) {
        return intent.instead(writing -> {
            ((TransactionBuilder) writing).strongWrites().forgoGroup();
            return intent.on(writing);
        });
    }

    private void answerOrRunHere(CallId id, Intent intent, Object result) {
        if (result instanceof Response.NoQuorum && !context.life.hasEnded()) {
            open.remove(id);
            returned.add(
                    new Input.Update(
                            id, VectorClock.EMPTY, context.time.now(), withoutGroup(intent)));
        } else {
            answer(id, result);
        }
    }

    private void answer(CallId id, Object result) {
        count(result);
        switch (result) {
            case Response response -> reply(id, response);
            case Intent.Outcome.Expects expects when open.remove(id, true) ->
                    returned.add(
                            new Input.Update(
                                    id, VectorClock.EMPTY, context.time.now(), expects.again()));
            case Intent.Outcome.Expects expects ->
                    reply(id, new Response.Updated(context.replyClock(), expects.otherwise()));
            default -> {
                context.copies.require(id);
                reply(id, new Response.Updated(context.replyClock(), result));
            }
        }
    }

    private void count(Object result) {
        switch (result) {
            case Response.NoQuorum _ -> refused++;
            case Response.Unknown _ -> unknown++;
            case Response _ -> {}
            default -> done++;
        }
    }

    private void reply(CallId id, Response response) {
        open.remove(id);
        if (context.life.hasEnded()) { // held replies never leave
            context.replyNow(id, new Response.Unknown("this replica has ended"));
        } else {
            context.reply(id, response);
        }
    }

    void giveUp(CallId id) {
        open.replace(id, false);
    }

    // --- steps

    /// Delivers the committed entries.
    void deliver() {
        var it = current();
        if (it != null) {
            it.deliver();
        }
        while (!returned.isEmpty()) {
            writer.update(returned.remove());
        }
    }

    void step() {
        rules.addWanted();
        var epoch = context.state.strong().epoch();
        if (epoch.isEmpty()) {
            return;
        }
        Rules.owed(host).ifPresent(kind -> rules.issue(kind, StrongFact.NO_RULE));
        var it = current();
        if (it != null) {
            it.step();
        }
        if (context.may(Work.SERVE)
                && !context.peers.isEdge()
                && !context.time.steady().isBefore(nextPlan)
                && context.published().strong().epoch().equals(context.state.strong().epoch())) {
            nextPlan = context.time.steady().plus(context.settings.limits().reportEvery());
            configure(it);
        }
    }

    private void configure(@Nullable Participant it) {
        if (it != null && context.life.leave().filter(leave -> leave.hasTurn).isPresent()) {
            it.announceLeave();
        }
        var next =
                new Action.Configure(
                        Optional.ofNullable(it)
                                .map(running ->
                                        running.plan(member ->
                                                member.equals(context.self)
                                                        || context.peers.isComplete(member))));
        if (!next.equals(configured)) {
            configured = next;
            context.outbox.emit(next);
        }
        if (it != null) {
            it.release();
        }
    }

    /// Sends and proposes what has waited for the disk.
    void flush() {
        if (participant != null && context.may(Work.SERVE)) {
            participant.flush();
        }
    }

    boolean isUrgent() {
        return participant != null && participant.isUrgent();
    }

    boolean hasCalls() {
        return participant != null && participant.hasCalls();
    }

    /// Whether a request of a client has no answer yet.
    boolean hasRequests() {
        return !open.isEmpty() || !returned.isEmpty();
    }

    /// Adds these requests.
    void addRequestsTo(Set<CallId> ids) {
        ids.addAll(open.keySet());
        returned.forEach(update -> ids.add(update.id()));
    }

    boolean isIdle() {
        return participant == null || participant.isIdle();
    }

    /// Whether the group may need this replica for a majority.
    boolean mayVote() {
        return participant != null
                && !context.peers.isEdge()
                && (participant.status().voters().isEmpty()
                        || participant.status().isLearner()
                        || participant.status().votes(context.self));
    }

    /// The origins whose reports decide what is stable.
    Collection<ReplicaId> writers() {
        return Rules.writers(host);
    }

    StrongStatus status() {
        return new StrongStatus(
                Stream.concat(Rules.status(host).stream(), rules.waiting().stream()).toList(),
                Optional.ofNullable(participant)
                        .filter(_ -> !context.peers.isEdge())
                        .map(Participant::status),
                participant == null ? 0 : participant.reachable(),
                open.size(),
                done,
                refused,
                unknown,
                context.state
                        .strong()
                        .group()
                        .map(group ->
                                context.delivered().total()
                                        - context.stability.counted(group).total())
                        .orElse(0L),
                participant == null ? Collections.emptySortedMap() : participant.relays(),
                Optional.ofNullable(participant).flatMap(Participant::advice));
    }
}
