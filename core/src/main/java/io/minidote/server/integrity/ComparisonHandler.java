package io.minidote.server.integrity;

import io.minidote.base.Durations;
import io.minidote.broadcast.ComparisonMessage;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Findings;
import io.minidote.broadcast.KeyName;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.PeerCodec;
import io.minidote.comparison.Comparison;
import io.minidote.comparison.ComparisonSettings;
import io.minidote.comparison.ComparisonStatus;
import io.minidote.comparison.HashJob;
import io.minidote.comparison.Respondent;
import io.minidote.execution.Parts;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.replica.Status;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import io.minidote.state.View;
import io.minidote.watch.Watches;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Begins comparisons, passes their messages on, and keeps the latest findings.
///
/// The first reachable member coordinates in the background. The others wait longer, and begin only
/// if they get no request. A member that is told that it is contradicted compares again itself, so
/// false findings don't last.
///
/// Only hubs count for a majority, and an edge keeps its own findings to itself. A scoped edge
/// takes part only in the comparisons that it or a neighbour begins, which cover its scope.
///
/// Findings are not stored. A restarted node gets them from its peers.
public final class ComparisonHandler implements Comparison.Host, Respondent.Host {

    /// In intervals between retries: the time for which a view is held without a request, and after
    /// which differences are reported again.
    private static final int PATIENCE = 10;

    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final Watches watches;
    private final Supplier<Status> status;
    private final Duration patience;
    private final Respondent participant;

    /// The messages of this replica to itself.
    private final Deque<ComparisonMessage> own = new ArrayDeque<>();

    /// The requests that the running comparison answers, and those that came after its beginning.
    private final List<CallId> served = new ArrayList<>();

    private final List<CallId> waiting = new ArrayList<>();

    private ComparisonSettings configured = ComparisonSettings.ON_REQUEST;
    private @Nullable Comparison running;
    private Optional<Findings> latest = Optional.empty();
    private boolean mustConfirm;

    /// Edges take part only on request, because their links may be metered.
    private boolean includesEdges;

    /// The last time at which any comparison was in progress.
    private Instant active = Instant.EPOCH;

    private Instant nextLook = Instant.EPOCH;
    private Instant nextReport = Instant.EPOCH;
    private long round;
    private long sentBytes;

    public ComparisonHandler(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            Watches watches,
            Supplier<Status> status) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.watches = watches;
        this.status = status;
        patience = time.retries(PATIENCE);
        participant = new Respondent(this, exchange.transit(), patience);
        round = settings.freshCluster();
    }

    public void configure(ComparisonSettings configured) {
        this.configured = configured;
        active = time.steady();
    }

    public void verify(CallId id) {
        var obstacle = obstacle();
        if (obstacle.isPresent()) {
            output.reply(id, new Response.Refused(obstacle.get()));
        } else {
            waiting.add(id);
        }
    }

    private Optional<String> obstacle() {
        if (!life.may(Work.SERVE)) {
            return Optional.of("this replica does not serve yet: " + life.progress());
        }
        if (data.membership().remaining().size() == 1) {
            return Optional.of("there is no other member to compare with");
        }
        return Optional.empty();
    }

    public void received(ReplicaId from, ComparisonMessage message) {
        var now = time.steady();
        if (!(data.membership().remains(from)
                        && (from.equals(self) || exchange.scopes().serves(from)))
                && !(message instanceof ComparisonMessage.AskElsewhere)) {
            return;
        }
        switch (message.withClocks(data.membership()::completed)) {
            case ComparisonMessage.Hold hold -> {
                active = peers.counts(from) ? now : active;
                participant.hold(from, hold, now);
            }
            case ComparisonMessage.Ask ask -> participant.ask(from, ask, now);
            case ComparisonMessage.End(var ended) -> participant.end(from, ended, now);
            case ComparisonMessage.Answer answer -> {
                if (running != null) {
                    running.answered(from, answer, now);
                }
            }
            case ComparisonMessage.Found(var findings) -> {
                if (findings.time().compareTo(latestTime()) > 0 && !peers.isEdge(from)) {
                    var wasContradicted = contradicted().contains(self);
                    latest = Optional.of(findings);
                    mustConfirm |= !wasContradicted && contradicted().contains(self);
                }
            }
            case ComparisonMessage.AskElsewhere(var donor) ->
                    exchange.fetcher().redirect(from, donor);
        }
    }

    public void hashed(HashJob.Result result) {
        participant.hashed(result);
    }

    /// Takes all steps that are possible with the published view.
    public void step() {
        var now = time.steady();
        if (!now.isBefore(nextLook)) {
            nextLook = now.plus(settings.limits().retryAfter());
            look(now);
        }
        do {
            if (!own.isEmpty()) {
                received(self, own.remove());
            }
            if (!waiting.isEmpty() && served.isEmpty()) {
                served.addAll(waiting);
                waiting.clear();
                begin(true);
            }
            if (running != null) {
                proceed(running, now);
            }
            if (participant.isBusy()) {
                participant.step(now);
            }
        } while (!own.isEmpty());
        watches.extendHistory(participant.isBusy() ? configured.historyBytes() : 0);
    }

    private void look(Instant now) {
        var isWanted =
                mustConfirm ? served.isEmpty() : running == null && !peers.isEdge() && isDue(now);
        if (isWanted && obstacle().isEmpty() && reachable().size() > 1) {
            begin(mustConfirm);
        }
        if (!now.isBefore(nextReport)) {
            nextReport = now.plus(patience);
            if (!differences().isEmpty()) {
                report(name -> !peers.isEdgeNamed(name));
            }
        }
    }

    private boolean isDue(Instant now) {
        if (configured.every().isZero()
                || Duration.between(active, now).compareTo(configured.every()) < 0) {
            return false;
        }
        var turn = patience.plus(configured.pauseAfter(configured.sliceBytes()));
        var before = reachable().headSet(self).size();
        return !now.isBefore(active.plus(configured.every()).plus(Durations.times(turn, before)));
    }

    private void begin(boolean isUrgent) {
        if (running != null) {
            running.endRound();
        }
        includesEdges = !served.isEmpty();
        mustConfirm = false;
        running =
                new Comparison(
                        this,
                        self,
                        configured,
                        settings.limits().retryAfter(),
                        isUrgent,
                        differences().keySet());
    }

    private void proceed(Comparison comparison, Instant now) {
        comparison.step(now);
        if (!comparison.isComplete() && comparison.failure().isEmpty()) {
            return;
        }
        running = null;
        includesEdges = false;
        active = now.plus(comparison.pause());
        if (comparison.isComplete()) {
            var moment = HybridTime.at(time.ofDay()).max(latestTime().next());
            latest = Optional.of(comparison.findings(moment, differences()));
            report(name -> !served.isEmpty() || !peers.isEdgeNamed(name));
        }
        for (var id : served) {
            output.replyNow(
                    id,
                    comparison
                            .failure()
                            .<Response>map(Response.Refused::new)
                            .orElseGet(() -> new Response.Inspected(status.get())));
        }
        served.clear();
    }

    // --- findings

    private HybridTime latestTime() {
        return latest.map(Findings::time).orElse(HybridTime.ZERO);
    }

    private Optional<Findings> findings() {
        return latest.map(findings -> findings.among(data.membership().remaining()));
    }

    private SortedMap<KeyName, Findings.Difference> differences() {
        return findings().map(Findings::differences).orElse(Collections.emptySortedMap());
    }

    private SortedSet<ReplicaId> contradicted() {
        return latest.map(findings -> findings.contradicted(data.membership().remaining()))
                .filter(members -> !members.containsAll(data.membership().hubs()))
                .orElse(Collections.emptySortedSet());
    }

    /// Tells a peer the findings: they are not on disk, and it may have started again.
    public void connected(String peer) {
        report(peer::equals);
    }

    private void report(Predicate<String> names) {
        if (peers.isEdge() || latest.filter(Findings::isBlank).isPresent()) {
            return;
        }
        latest.ifPresent(findings ->
                data.membership().remaining().stream()
                        .filter(member -> !member.equals(self) && names.test(member.name()))
                        .filter(member -> !exchange.scopes().isScoped(member))
                        .forEach(member -> send(member, new ComparisonMessage.Found(findings))));
    }

    /// The other connected hubs that give their state.
    public SortedSet<ReplicaId> donors() {
        var donors = new TreeSet<>(peers.connectedHubs());
        donors.remove(self);
        donors.removeAll(contradicted());
        return donors;
    }

    /// Whether this replica may give its state. If not, it names another donor to `asker`.
    public boolean mayDonate(ReplicaId asker) {
        if (!contradicted().contains(self)) {
            return true;
        }
        donors().stream()
                .filter(donor -> !donor.name().equals(asker.name()))
                .findFirst()
                .ifPresent(donor -> send(asker, new ComparisonMessage.AskElsewhere(donor)));
        return false;
    }

    public ComparisonStatus status() {
        return new ComparisonStatus(
                findings(),
                contradicted(),
                running == null ? OptionalInt.empty() : OptionalInt.of(running.percent()),
                sentBytes);
    }

    // --- for the comparison and the participant

    @Override
    public View published() {
        return data.published();
    }

    @Override
    public SortedSet<ReplicaId> reachable() {
        if (!includesEdges && !peers.isEdge()) {
            return peers.heardHubs();
        }
        var scopes = exchange.scopes();
        var members = new TreeSet<>(peers.heardMembers());
        members.removeIf(it ->
                !it.equals(self) && (scopes.isScoped() ? !scopes.serves(it) : scopes.isScoped(it)));
        return members;
    }

    /// Parts change without an effect.
    @Override
    public Predicate<KeyName> leftOut(ReplicaId coordinator) {
        var filter = exchange.scopes().between(coordinator).orElse(null);
        return filter == null
                ? name -> Parts.isPart(name.bucket(), name.key())
                : name -> !filter.isCompared(name.bucket(), name.key());
    }

    @Override
    public boolean isTransferring() {
        return exchange.isDonating() || exchange.isFetching();
    }

    @Override
    public long nextRound() {
        return ++round;
    }

    @Override
    public Set<KeyName> skipped() {
        return participant.skipped(self);
    }

    @Override
    public Optional<Iterable<KeyName>> changed(VectorClock low, VectorClock high) {
        return watches.between(low, high)
                .map(changes ->
                        () ->
                                changes.stream()
                                        .flatMap(objects -> objects.all().stream())
                                        .map(object -> new KeyName(object.bucket(), object.key()))
                                        .iterator());
    }

    @Override
    public void send(ReplicaId to, ComparisonMessage message) {
        if (to.equals(self)) {
            own.add(message);
        } else {
            // Every member has the stable retirements, and so can complete the clocks.
            var known = knowledge.stable();
            var abridged = message.withClocks(clock -> data.membership().abridged(clock, known));
            var envelope = new Envelope(self, data.cluster(), new PeerMessage.Compare(abridged));
            sentBytes += PeerCodec.write(envelope).length();
            output.emit(new Action.Send(to.name(), envelope));
        }
    }

    @Override
    public void run(HashJob job) {
        output.emit(new Action.Hash(job));
    }
}
