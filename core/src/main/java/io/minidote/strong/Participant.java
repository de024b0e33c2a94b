package io.minidote.strong;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.budget.HeapFull;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.GroupPlan;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.transaction.Announcement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The part of one replica in one group: it has its calls run, delivers the committed entries, and
/// may be the [Leader].
///
/// An edge only has its calls run. It knows neither the voters nor the leader, and gets the entries
/// from its uplink like other updates.
public final class Participant {

    private static final Intent WITHOUT_ROOM = _ -> new Intent.Outcome.Refused(HeapFull.WHY);
    private static final String NO_UPLINK = "this edge has no link to a hub";

    private final Host host;
    private final ReplicaId group;
    private final Quorum quorum;
    private final LostEntries lostEntries;
    private final Deadlock deadlock;
    private final OwnCalls own;
    private final GroupTime time;
    private @Nullable Leader leader;

    /// The entries that count and are not delivered, by their last counter.
    private final NavigableMap<Long, GroupEntry> committed = new TreeMap<>();

    /// The delivered messages with [Answers] that have not been read.
    private final List<Announcement> answers = new ArrayList<>();

    /// The counter of the group up to which calls are answered.
    private long answered;

    private long released;

    /// The counter of the group behind which an entry depends on another history; -1 if none does.
    private long refusedAt = -1;

    /// The open [Message.Turn] and [Message.Confirm] of each sender.
    private final Map<ReplicaId, Long> turns = new TreeMap<>();

    private final Map<ReplicaId, VectorClock> questions = new TreeMap<>();

    /// Members that are about to leave, each with the time until which that is believed.
    private final Map<ReplicaId, Instant> leaving = new TreeMap<>();

    public Participant(Host host, ReplicaId group) {
        this.host = host;
        this.group = group;
        quorum = new Quorum(host, group);
        lostEntries = new LostEntries(host, quorum);
        deadlock = new Deadlock(host, quorum, lostEntries);
        own = new OwnCalls(host, group);
        time = new GroupTime(host, quorum);
    }

    public ReplicaId group() {
        return group;
    }

    public GroupStatus status() {
        return quorum.status;
    }

    public int reachable() {
        return quorum.reachable();
    }

    /// The first relay for each member that is reached through others.
    public SortedMap<ReplicaId, ReplicaId> relays() {
        return quorum.routes.relays();
    }

    /// The cause and the remedy, if the group can't continue without an operator.
    public Optional<String> advice() {
        return deadlock.advice();
    }

    public boolean isIdle() {
        return own.isEmpty() && committed.isEmpty() && (leader == null || leader.isIdle());
    }

    /// Whether a call may be waiting for this replica's own transactions to reach its peers.
    public boolean isUrgent() {
        return !own.isEmpty() || leader != null && leader.hasEntry();
    }

    /// Whether a later step may run calls.
    public boolean hasCalls() {
        return !own.isEmpty() || leader != null && leader.hasCalls();
    }

    // --- calls

    /// The response to new calls, if they can't succeed now.
    public Optional<Response> refusal() {
        if (host.roles().isEdge() && host.uplink().isEmpty()) {
            return Optional.of(new Response.NoQuorum(NO_UPLINK));
        }
        return quorum.isLost()
                ? Optional.of(new Response.NoQuorum(advised(quorum.trouble())))
                : advice().map(Response.NoQuorum::new);
    }

    /// @param answer gets the result, or a [Response]
    public void call(Bytes command, Consumer<Object> answer) {
        if (command.length() > EntryDraft.mostBytes(host)) {
            call(_ -> new Intent.Outcome.Done(EntryDraft.tooLong(host)), answer);
        } else if (!host.hasRoomFor(command.length())) {
            call(WITHOUT_ROOM, answer);
        } else {
            own.add(Optional.of(command), null, host.timeout, answer);
        }
    }

    /// @param answer gets the result, a [Response], or [Intent.Outcome.Expects]
    public void call(Intent intent, Consumer<Object> answer) {
        call(intent, host.timeout, answer);
    }

    /// @param patience the time after which it is given up unless an entry may have it
    public void call(Intent intent, Duration patience, Consumer<Object> answer) {
        own.add(
                Optional.empty(),
                host.hasRoomFor(intent.facts().bytes()) ? intent : WITHOUT_ROOM,
                patience,
                answer);
    }

    /// Gives up all calls: this replica or the group has ended.
    public void end(String why) {
        answerCalls();
        own.giveUp(Instant.MAX, () -> why);
    }

    // --- inputs

    public void changed(GroupStatus status) {
        var before = quorum.status;
        quorum.status = status;
        if (status.term() != before.term() || !status.leader().equals(before.leader())) {
            own.sendAgain();
            time.leaderChanged();
            leader =
                    status.leader().filter(host.self()::equals).isPresent()
                            ? new Leader(host, quorum, own, time)
                            : null;
        }
    }

    /// Messages for the peer of this name may have been lost.
    public void lost(String peer) {
        if (host.roles().isEdge()
                || quorum.status.leader().filter(it -> it.name().equals(peer)).isPresent()) {
            own.sendAgain();
        }
    }

    public void committed(Bytes bytes) {
        if (GroupEntry.read(group, bytes) instanceof Decoded.Value<GroupEntry>(var entry)
                && entry.last() > counter()) {
            committed.put(entry.last(), entry);
        }
    }

    /// A transaction of the group with [Answers] has been applied.
    public void delivered(List<Announcement> messages) {
        answers.addAll(messages);
    }

    public void received(ReplicaId from, Bytes bytes) {
        if (Message.read(bytes) instanceof Decoded.Value<Message>(var message)) {
            if (host.roles().isEdge(from)) {
                receivedFromEdge(from, message);
            } else {
                received(from, message);
            }
        }
    }

    private void receivedFromEdge(ReplicaId edge, Message message) {
        if (message instanceof Message.Relayed relayed && relayed.from().equals(edge)) {
            receivedFromEdge(edge, relayed.message());
        } else if (message instanceof Message.Calls || message instanceof Message.Offer) {
            quorum.routes.heardEdge(edge, edge);
            if (leader != null) {
                received(edge, message);
            } else {
                quorum.otherLeader().ifPresent(to -> quorum.routes.passOn(edge, to, message));
            }
        }
    }

    /// Sends a message of the consensus library to a member of [GroupPlan#relayed].
    public void relay(ReplicaId to, Bytes message) {
        quorum.routes.sendConsensus(to, message);
    }

    private void received(ReplicaId from, Message message) {
        switch (message) {
            case Message.Relayed relayed -> {
                if (quorum.routes.received(from, relayed)) {
                    received(relayed.from(), relayed.message());
                }
            }
            case Message.RouteCheck _ -> {}
            case Message.Consensus(var bytes) -> host.emit(new Action.Relayed(from, bytes));
            case Message.Calls calls -> {
                quorum.told(from, calls.clock());
                if (leader != null) {
                    leader.received(from, calls);
                }
            }
            case Message.Offer offer -> {
                if (leader != null) {
                    leader.received(from, offer);
                }
            }
            case Message.Turn(var base) -> turns.put(from, base);
            case Message.Confirm(var clock) -> questions.put(from, clock);
            case Message.Has(var clock) -> quorum.told(from, clock);
            case Message.Lost(var events) -> lostEntries.told(events);
            case Message.Leaving() -> leaving.put(from, host.now().plus(host.timeout));
        }
    }

    // --- steps

    private long counter() {
        return host.delivered().get(group);
    }

    /// Delivers the committed entries whose dependencies are here, and answers their calls.
    public void deliver() {
        while (!committed.isEmpty()) {
            var entry = committed.firstEntry().getValue();
            if (entry.base() <= counter()
                    && counter() < entry.last()
                    && counter() != refusedAt
                    && host.delivered().covers(entry.after())
                    && !host.deliver(entry.frames())) {
                refusedAt = counter();
            }
            if (counter() < entry.last()) {
                break;
            }
            committed.pollFirstEntry();
            if (leader != null) {
                for (var member : host.state().membership().hubs()) {
                    if (!member.equals(host.self())
                            && !quorum.status.votes(member)
                            && host.reaches(member)) {
                        host.push(member, entry.frames());
                    }
                }
            }
        }
        answerCalls();
    }

    private void answerCalls() {
        if (answered < counter()) {
            answered = counter();
            own.answer(answers);
            answers.clear();
        }
    }

    /// Runs the calls that this replica has to run.
    public void step() {
        if (!host.roles().isEdge()) {
            quorum.routes.step(quorum::needs);
            lostEntries.step(needed(), leader != null);
            deadlock.step();
        }
        own.giveUp(host.now(), this::trouble);
        turns.entrySet().removeIf(turn -> takeTurn(turn.getKey(), turn.getValue()));
        if (leader != null) {
            leader.endEntry();
            if (quorum.status.isReady()
                    && committed.isEmpty()
                    && counter() >= released
                    && !quorum.isLost()) {
                leader.step();
            }
        }
    }

    /// The events that the next delivery of an entry waits for.
    private VectorClock needed() {
        if (counter() < released) {
            return VectorClock.EMPTY.with(group, released);
        }
        if (counter() == refusedAt) {
            return VectorClock.EMPTY.with(group, refusedAt + 1);
        }
        if (committed.isEmpty()) {
            return VectorClock.EMPTY;
        }
        var next = committed.firstEntry().getValue();
        return counter() < next.base() ? next.after().with(group, next.base()) : next.after();
    }

    private String trouble() {
        if (host.roles().isEdge()) {
            return host.uplink()
                    .map(hub ->
                            "no result through the uplink %s within strong.timeout"
                                    .formatted(hub.name()))
                    .orElse(NO_UPLINK);
        }
        var awaited = counter() == 0 ? Rules.awaited(host) : List.<ReplicaId>of();
        return advised(
                awaited.isEmpty()
                        ? quorum.trouble()
                        : "the group of strong keys begins when these members know it: " + awaited);
    }

    private String advised(String trouble) {
        return trouble + advice().map(it -> "; " + it).orElse("");
    }

    /// @return whether the turn is over
    private boolean takeTurn(ReplicaId from, long base) {
        if (base == counter()) {
            var draft = new EntryDraft(host, group, time.now());
            if (!quorum.mayDifferFrom(from)) { // otherwise no voter might deliver the entry
                own.runOn(draft);
            }
            var offer = draft.isEmpty() ? Bytes.EMPTY : offer(draft.end());
            quorum.routes.sendPersisted(from, new Message.Offer(offer));
        }
        return base <= counter();
    }

    private Bytes offer(GroupEntry entry) {
        return (host.isScoped(host.self()) ? entry.detached(host.head(group)) : entry).bytes();
    }

    /// Sends and proposes what has waited for the disk.
    public void flush() {
        questions
                .entrySet()
                .removeIf(question -> {
                    var has = host.published().covers(question.getValue());
                    if (has) {
                        quorum.send(question.getKey(), new Message.Has(host.published()));
                    }
                    return has;
                });
        if (leader != null) {
            leader.propose();
        } else if (!own.isEmpty() && counter() > 0) {
            quorum.otherLeader()
                    .or(host::uplink)
                    .ifPresent(to -> own.send(message -> quorum.send(to, message)));
        }
    }

    /// Lets the group drop the entries that anti-entropy can bring from a majority.
    public void release() {
        var upTo = quorum.withMajority();
        if (upTo > released) {
            committed.headMap(released, true).clear();
            released = upTo;
            host.emit(new Action.ReleaseEntries(group, upTo));
        }
    }

    /// Asks all hubs to take this replica's vote away.
    public void announceLeave() {
        for (var member : host.state().membership().hubs()) {
            if (!member.equals(host.self())) {
                quorum.send(member, new Message.Leaving());
            }
        }
        leaving.put(host.self(), host.now().plus(host.timeout));
    }

    /// @param isComplete whether a member has all data
    public GroupPlan plan(Predicate<ReplicaId> isComplete) {
        leaving.values().removeIf(host.now()::isAfter);
        var members = new TreeSet<>(host.state().membership().hubs());
        members.removeAll(leaving.keySet());
        var reachable = new TreeSet<>(members);
        reachable.removeIf(member -> !quorum.routes.reaches(member) || !isComplete.test(member));
        members.addAll(quorum.forgottenMajority());
        return new GroupPlan(
                group,
                host.state().strong().epoch().orElseThrow().by().replica(),
                members,
                reachable,
                new TreeSet<>(relays().keySet()),
                host.state().upgrade().sites());
    }
}
