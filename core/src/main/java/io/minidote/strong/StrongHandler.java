package io.minidote.strong;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.SiteRoutes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.replica.StrongStatus;
import io.minidote.server.data.BatchItem;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ExpiredKeys;
import io.minidote.server.data.OriginRuns;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.Resources;
import io.minidote.server.data.WriteCopies;
import io.minidote.server.data.Writer;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Time;
import io.minidote.state.StrongFact;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import io.minidote.watch.Watches;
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
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Handles the inputs about strong keys: changes their rules, follows the group that runs, and
/// turns requests into calls of its [Participant].
public final class StrongHandler implements Writer.StrongPath {
    /// The time for which a request that only prefers the group waits for its turn.
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Presence peers;
    private final Time time;
    private final Knowledge knowledge;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final Resources resources;
    private final WriteCopies copies;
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

    /// @param committed delivers transactions of the group; see [Host#deliver]
    public StrongHandler(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Presence peers,
            Time time,
            Knowledge knowledge,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            Resources resources,
            WriteCopies copies,
            Watches watches,
            Writer writer,
            ExpiredKeys expired,
            OriginRuns originRuns,
            OwnHistory history,
            Predicate<PeerMessage.Updates> committed) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.resources = resources;
        this.copies = copies;
        this.writer = writer;
        host =
                new Host(
                        self,
                        settings,
                        peers,
                        time,
                        knowledge,
                        data,
                        exchange,
                        output,
                        resources,
                        watches,
                        writer,
                        expired,
                        originRuns,
                        history,
                        committed);
        rules = new RuleChanges(life, peers, data, output, writer);
    }

    /// The participant in the group that the working state names.
    private @Nullable Participant current() {
        var group = data.strong().group().orElse(null);
        if (participant != null && (life.hasEnded() || !participant.group().equals(group))) {
            participant.end(
                    life.hasEnded()
                            ? "this replica has ended"
                            : "the group of strong keys was ended or restarted");
            participant = null;
            exchange.routes().led(null);
        }
        if (participant == null && group != null && life.may(Work.SERVE)) {
            participant = new Participant(host, group);
            nextPlan = Instant.MIN;
        }
        return participant;
    }

    private Optional<Participant> of(ReplicaId group) {
        return Optional.ofNullable(current()).filter(it -> it.group().equals(group));
    }

    public void handle(Input.OfGroup input) {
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
                                exchange.routes()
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
                    output.reply(id, rules.change(rule, adds));
            case Input.RemoveRule(var id, var rule)
                    when data.strong().has(rule) && !peers.isEdge() ->
                    run(id, new Rules.Removal(rule));
            case Input.RemoveRule(var id, var rule) -> output.reply(id, rules.change(rule, false));
            case Input.WantRules(var wanted) -> rules.want(wanted);
            case Input.RestartGroup(var id) ->
                    output.reply(
                            id,
                            life.may(Work.SERVE) && data.strong().isEmpty()
                                    ? new Response.Refused("no key is strong, so there is no group")
                                    : rules.issue(StrongFact.Kind.RESTARTED, StrongFact.NO_RULE));
        }
    }

    public void received(ReplicaId from, PeerMessage.Strong message) {
        if (data.membership().contains(from)) {
            of(message.group()).ifPresent(it -> it.received(from, message.bytes()));
        }
    }

    /// Messages for the peer of this name may have been lost.
    public void lost(String peer) {
        if (participant != null) {
            participant.lost(peer);
        }
    }

    /// A transaction of another origin has been applied.
    public void applied(Tagged<Transaction> tagged) {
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
        var most = settings.waitingRequests();
        Optional<Response> refusal;
        if (to == null || life.isLeaving()) {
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
            refusal = to.refusal().or(() -> Optional.ofNullable(writes ? copies.refusal() : null));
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

            var ofOthers = resources.shortage().relief; // it may wait for a snapshot
            resources.shortage().relief = null;
            var fits = data.fitsHeap(bytes);
            var own = resources.shortage().relief;
            if (own != null) {
                own.run();
                fits = data.fitsHeap(bytes);
            }
            resources.shortage().relief = ofOthers;
            return fits;
        }
    }

    public void run(Input.Strong request) {
        var commands = request.commands();
        if (commands.isEmpty()) {
            reply(request.id(), new Response.UpdatedEach(data.replyClock(), List.of()));
            return;
        }
        resources.shortage().begin(() -> resources.stepLimit().postpone(request.id(), 0));
        var _ = commands.stream().allMatch(command -> hasRoomFor(command.length()));
        if (resources.shortage().end()) {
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
                        copies.require(request.id());
                    }
                    if (results.size() == commands.size()) {
                        reply(request.id(), new Response.UpdatedEach(data.replyClock(), results));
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
        return to != null && to.refusal().isEmpty() && open.size() < settings.waitingRequests();
    }

    private static Intent withoutGroup(Intent intent) {
        return intent.instead(writing -> {
            ((TransactionBuilder) writing).strongWrites().forgoGroup();
            return intent.on(writing);
        });
    }

    private void answerOrRunHere(CallId id, Intent intent, Object result) {
        if (result instanceof Response.NoQuorum && !life.hasEnded()) {
            open.remove(id);
            returned.add(new Input.Update(id, VectorClock.EMPTY, time.now(), withoutGroup(intent)));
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
                            new Input.Update(id, VectorClock.EMPTY, time.now(), expects.again()));
            case Intent.Outcome.Expects expects ->
                    reply(id, new Response.Updated(data.replyClock(), expects.otherwise()));
            default -> {
                copies.require(id);
                reply(id, new Response.Updated(data.replyClock(), result));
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
        if (life.hasEnded()) { // held replies never leave
            output.replyNow(id, new Response.Unknown("this replica has ended"));
        } else {
            output.reply(id, response);
        }
    }

    public void giveUp(CallId id) {
        open.replace(id, false);
    }

    // --- steps

    /// Delivers the committed entries.
    public void deliver() {
        var it = current();
        if (it != null) {
            it.deliver();
        }
        while (!returned.isEmpty()) {
            writer.update(returned.remove());
        }
    }

    public void step() {
        rules.addWanted();
        var epoch = data.strong().epoch();
        if (epoch.isEmpty()) {
            return;
        }
        Rules.owed(host).ifPresent(kind -> rules.issue(kind, StrongFact.NO_RULE));
        var it = current();
        if (it != null) {
            it.step();
        }
        if (life.may(Work.SERVE)
                && !peers.isEdge()
                && !time.steady().isBefore(nextPlan)
                && data.published().strong().epoch().equals(data.strong().epoch())) {
            nextPlan = time.steady().plus(settings.limits().reportEvery());
            configure(it);
        }
    }

    private void configure(@Nullable Participant it) {
        if (it != null && life.leave().filter(leave -> leave.hasTurn).isPresent()) {
            it.announceLeave();
        }
        var next =
                new Action.Configure(
                        Optional.ofNullable(it)
                                .map(running ->
                                        running.plan(member ->
                                                member.equals(self) || peers.isComplete(member))));
        if (!next.equals(configured)) {
            configured = next;
            output.emit(next);
        }
        if (it != null) {
            it.release();
        }
    }

    /// Sends and proposes what has waited for the disk.
    public void flush() {
        if (participant != null && life.may(Work.SERVE)) {
            participant.flush();
        }
    }

    public boolean isUrgent() {
        return participant != null && participant.isUrgent();
    }

    public boolean hasCalls() {
        return participant != null && participant.hasCalls();
    }

    /// Whether a request of a client has no answer yet.
    public boolean hasRequests() {
        return !open.isEmpty() || !returned.isEmpty();
    }

    /// Adds these requests.
    public void addRequestsTo(Set<CallId> ids) {
        ids.addAll(open.keySet());
        returned.forEach(update -> ids.add(update.id()));
    }

    public boolean isIdle() {
        return participant == null || participant.isIdle();
    }

    /// Whether the group may need this replica for a majority.
    public boolean mayVote() {
        return participant != null
                && !peers.isEdge()
                && (participant.status().voters().isEmpty()
                        || participant.status().isLearner()
                        || participant.status().votes(self));
    }

    /// The origins whose reports decide what is stable.
    public Collection<ReplicaId> writers() {
        return Rules.writers(host);
    }

    public StrongStatus status() {
        return new StrongStatus(
                Stream.concat(Rules.status(host).stream(), rules.waiting().stream()).toList(),
                Optional.ofNullable(participant)
                        .filter(_ -> !peers.isEdge())
                        .map(Participant::status),
                participant == null ? 0 : participant.reachable(),
                open.size(),
                done,
                refused,
                unknown,
                data.strong()
                        .group()
                        .map(group -> data.delivered().total() - knowledge.counted(group).total())
                        .orElse(0L),
                participant == null ? Collections.emptySortedMap() : participant.relays(),
                Optional.ofNullable(participant).flatMap(Participant::advice));
    }
}
