package io.minidote.strong;

import io.minidote.base.Decoded;
import io.minidote.base.Durations;
import io.minidote.base.Invariant;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.execution.Expired;
import io.minidote.replica.Action;
import io.minidote.server.data.EdgeRights.Breach;
import io.minidote.server.data.GroupLag;
import io.minidote.state.StrongFact;
import io.minidote.state.StrongKeys;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Makes and proposes the entries while this replica leads. One entry is in flight, and the next
/// has all calls that have come meanwhile.
///
/// An intent is a function and can't be sent. So a node with such a call gets a _turn_: it makes
/// the next entry itself, and the leader waits for that.
///
/// A turn costs one more round trip, but a busy leader can't starve such calls.
///
/// Each entry records the last call of each node, so repetitions need no request ids. The answers
/// travel in the entry, so they outlive its leader.
final class Leader {
    /// The pause before an entry without calls, in report intervals.
    private static final int PAUSE = 4;

    private final Host host;
    private final Quorum quorum;
    private final OwnCalls own;
    private final GroupTime time;
    private final LeaderBacklog backlog;
    private final EndedQueues ended;

    /// By the name of the node.
    private final Map<String, ForwardedCalls> forwarded = new TreeMap<>();

    /// The edges whose administration is in the log of this node.
    private final Set<ReplicaId> refused = new TreeSet<>();

    private @Nullable GroupEntry entry;

    /// The expired content that the entry removes.
    private List<Expired> collected = List.of();

    /// Whether the entry is not proposed, and one without the [LeaderBacklog] could replace it.
    private boolean mayYield;

    private Instant made = Instant.MIN;
    private Instant nextProposal = Instant.MIN;
    private Instant nextQuestion = Instant.MIN;

    /// The nodes that get a turn before the leader makes its next entry.
    private final Deque<ReplicaId> turns = new ArrayDeque<>();

    private @Nullable ReplicaId hasTurn;
    private Instant turnEnds = Instant.MIN;

    /// The number of drafts so far. Each begins with the calls of another node.
    private int drafts;

    Leader(Host host, Quorum quorum, OwnCalls own, GroupTime time) {
        this.host = host;
        this.quorum = quorum;
        this.own = own;
        this.time = time;
        backlog = new LeaderBacklog(host, quorum);
        ended = new EndedQueues(host, quorum.group);
    }

    boolean isIdle() {
        return entry == null && forwarded.isEmpty() && !holdsBack();
    }

    boolean hasEntry() {
        return entry != null;
    }

    boolean hasCalls() {
        return !forwarded.isEmpty();
    }

    private long counter() {
        return host.delivered().get(quorum.group);
    }

    void received(ReplicaId from, Message.Calls calls) {
        var known = forwarded.get(from.name());
        if (known == null || known.process != calls.process()) {
            known = new ForwardedCalls(host, quorum.group, from, calls.process());
            forwarded.put(from.name(), known);
        }
        known.add(calls);
    }

    void received(ReplicaId from, Message.Offer offer) {
        if (from.equals(hasTurn)) {
            hasTurn = null;
        }
        if (offer.entry().length() == 0) {
            forwarded.remove(from.name());
        } else if (entry == null
                && GroupEntry.read(quorum.group, offer.entry())
                        instanceof Decoded.Value<GroupEntry>(var offered)
                && offered.base() == counter()) {
            if (host.isScoped(from)) {
                offered.attached(host.head(quorum.group)).ifPresent(it -> judge(from, it));
            } else {
                judge(from, offered);
            }
        }
    }

    private void judge(ReplicaId from, GroupEntry offered) {
        var breach = host.judges(from) ? breach(from, offered) : Optional.<Breach>empty();
        if (breach.isEmpty()) {
            begin(offered);
        } else {
            refuse(from, breach.get());
        }
    }

    private Optional<Breach> breach(ReplicaId edge, GroupEntry offered) {
        var progress = CallProgress.key(quorum.group, edge);
        var head = host.head(quorum.group);
        for (var frame : offered.frames()) {
            if (!(FrameCodec.read(frame, head)
                            instanceof Decoded.Value<Tagged<Transaction>>(var tagged)
                    && tagged.payload() instanceof Transaction.Changes changes)) {
                return Breach.administration("has more than changes of objects");
            }
            var effects = changes.effects().stream().filter(it -> !it.key().equals(progress));
            var messages =
                    changes.announced().stream()
                            .filter(it -> !it.channel().equals(StrongKeys.ANSWERS));
            var breach = host.rightsOf(edge).breach(effects.toList(), messages.toList());
            if (breach.isPresent()) {
                return breach;
            }
            head = Head.of(tagged);
        }
        return Optional.empty();
    }

    private void refuse(ReplicaId edge, Breach breach) {
        forwarded.remove(edge.name());
        if (refused.add(edge)) {
            host.note(
                    "refusing a strong write of the edge %s: it %s. Run minidote expel %s at a hub"
                            .formatted(edge, breach, edge.name()));
        }
    }

    private void begin(EntryDraft draft) {
        begin(draft.end());
        collected = draft.collected();
    }

    private void begin(GroupEntry next) {
        Invariant.check(
                entry == null && next.base() == counter(),
                "an entry of %s would not follow the last one",
                quorum.group);
        collected = List.of();
        entry = next;
        mayYield = false;
        hasTurn = null;
        made = host.now();
        nextProposal = Instant.MIN;
        nextQuestion = Instant.MIN;
    }

    /// Drops the entry if it has counted or never will, or if its calls were given up. One that
    /// still waits for a majority gives way to the calls of other nodes.
    void endEntry() {
        if (entry != null && entry.last() == counter() && !collected.isEmpty()) {
            host.expired.removed(collected);
        }
        if (entry != null
                && (entry.base() != counter() || host.now().isAfter(made.plus(host.timeout)))) {
            entry = null;
        }
        if (entry != null
                && mayYield
                && !forwarded.isEmpty()
                && host.now().isAfter(made.plus(host.settings().limits().retryAfter()))) {
            backlog.begin(entry.after());
            entry = null;
        }
    }

    /// Makes the next entry or gives a turn, if nothing is in flight.
    void step() {
        if (hasTurn != null && host.now().isAfter(turnEnds)) {
            forwarded.remove(hasTurn.name());
            hasTurn = null;
        }
        if (entry != null || hasTurn != null) {
            return;
        }
        if (counter() == 0) {
            // The first entry has no calls. It makes all later ones follow the earlier groups.
            if (Rules.awaited(host).isEmpty()) {
                begin(draft(host.delivered()));
            }
            return;
        }
        if (turns.isEmpty() && host.hasTimeForCall()) {
            makeEntry();
        }
        if (entry == null && !turns.isEmpty()) {
            hasTurn = turns.remove();
            turnEnds = host.now().plus(host.settings().limits().retryAfter());
            quorum.send(hasTurn, new Message.Turn(counter()));
        }
    }

    private EntryDraft draft(VectorClock after) {
        var now = time.now();
        var draft = new EntryDraft(host, quorum.group, now, after);
        if (counter() > 0) {
            draft.collect(host.expired.take(now.millis()));
            ended.removeOn(draft, now);
        }
        for (var fact : host.state().strong().rules()) {
            if (fact.kind() == StrongFact.Kind.ADDED && Rules.missing(host, fact).isEmpty()) {
                draft.putInForce(fact);
            }
        }
        return draft;
    }

    private void makeEntry() {
        forwarded.values().removeIf(ForwardedCalls::isOver);
        var hasBacklog = backlog.exists();
        if (hasBacklog) {
            var after = backlog.without(forwarded.values(), own);
            var draft = runCalls(after);
            if (draft.isEmpty()) {
                return;
            }
            if (backlog.isUntouched(draft.state(), after)) {
                begin(draft);
                return;
            }
        }
        var draft = runCalls(host.delivered());
        var pause = Durations.times(host.settings().limits().reportEvery(), PAUSE);
        if (!draft.isEmpty() || host.now().isAfter(made.plus(pause)) && holdsBack()) {
            begin(draft);
            mayYield = !hasBacklog;
        }
    }

    private EntryDraft runCalls(VectorClock after) {
        turns.clear();
        var draft = draft(after);
        var askers = List.copyOf(forwarded.values());
        drafts++;
        for (var i = 0; i <= askers.size(); i++) {
            var index = Math.floorMod(drafts + i, askers.size() + 1);
            if (index == askers.size()) {
                own.runOn(draft);
            } else if (askers.get(index).runOn(draft)
                    && quorum.routes.reaches(askers.get(index).asker)) {
                turns.add(askers.get(index).asker);
            }
        }
        return draft;
    }

    /// Whether stability, or the removal of expired content, waits for another entry.
    private boolean holdsBack() {
        var head = host.head(quorum.group);
        var expiring = host.state().expiryIndex();
        var now = host.expiryTime().millis();
        var passed = GroupLag.passed(head);
        return !head.after().with(quorum.group, head.counter()).covers(host.delivered())
                || expiring.keys().after(passed.millis()).orElse(Long.MAX_VALUE) <= now
                || host.stability().time().compareTo(passed) >= 0
                        && (expiring.keys().isAnyDue(now) || expiring.maps().isAnyDue(now));
    }

    /// Proposes the entry once a majority has everything that it depends on. Otherwise the loss of
    /// one disk could leave a committed entry that no replica can deliver.
    void propose() {
        if (entry == null || host.now().isBefore(nextProposal)) {
            return;
        }
        var again = host.now().plus(host.settings().limits().retryAfter());
        if (quorum.majorityShares(entry.after())) {
            nextProposal = again;
            mayYield = false;
            host.emit(new Action.Propose(quorum.group, entry.bytes()));
        } else if (!host.now().isBefore(nextQuestion) && host.published().covers(entry.after())) {
            nextQuestion = again;
            for (var voter : quorum.voters().toList()) {
                if (!voter.equals(host.self())) {
                    quorum.send(voter, new Message.Confirm(entry.after()));
                }
            }
        }
    }
}
