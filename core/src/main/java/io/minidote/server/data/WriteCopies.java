package io.minidote.server.data;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.CopyRule;
import io.minidote.replica.CopyStatus;
import io.minidote.replica.Response;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Enforces the [CopyRule]: holds the reply to an update until enough members have reported its
/// clock, and refuses updates while too few members could do so.
///
/// The clocks of replies only grow, so the replies leave in their order, and a report is compared
/// with the first one. A batch has one reply, and waits once.
public final class WriteCopies {
    /// After a start, updates wait up to this time for missing members, instead of being refused.
    private static final Duration START = Duration.ofSeconds(3);

    private record Held(Action.Reply reply, VectorClock clock, Instant until) {}

    private record Count(int members, int sites) {}

    private final ReplicaId self;
    private final LifeState life;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Data data;
    private final Deque<Held> held = new ArrayDeque<>();

    /// The requests whose replies will be held.
    private final Set<CallId> required = new HashSet<>(); // never iterated

    /// The same for the running batch. The writer ends a batch before it begins the next.
    private boolean isBatchRequired;

    private CopyRule rule = CopyRule.LOCAL;

    /// The clock of the latest reply whose wait has expired. A member that lacks it counts as
    /// unreachable: its disk may hang or be full. So later updates are refused without an effect.
    private VectorClock overdue = VectorClock.EMPTY;

    /// Whether enough members were reachable earlier in this step.
    private boolean hasAdmitted;

    private boolean isStarting;
    private Instant startEnds = Instant.MAX;
    private long refused;
    private long unknown;

    WriteCopies(
            ReplicaId self,
            LifeState life,
            Presence peers,
            Times time,
            Known knowledge,
            Data data) {
        this.self = self;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
    }

    public void configure(CopyRule rule) {
        this.rule = rule;
        isStarting = !rule.isLocal();
    }

    public CopyRule rule() {
        return rule;
    }

    /// Whether updates have to wait, because the members may be about to connect.
    public boolean isStarting() {
        return isStarting;
    }

    /// Ends that wait early.
    public void endStart() {
        isStarting = false;
    }

    public void tick() {
        if (isStarting && life.may(Work.WRITE)) {
            if (startEnds.equals(Instant.MAX)) {
                startEnds = time.steady().plus(Collections.min(List.of(START, rule.timeout())));
            }
            isStarting = time.steady().isBefore(startEnds) && !isEnough(reachable());
        }
    }

    // --- before an update

    /// The response to an update that can't get its copies now.
    public @Nullable Response refusal() {
        if (rule.isLocal() || hasAdmitted) {
            return null;
        }
        var shortage = shortage();
        hasAdmitted = shortage.isEmpty();
        refused += hasAdmitted ? 0 : 1;
        return shortage.map(Response.NoReplicas::new).orElse(null);
    }

    private Optional<String> shortage() {
        var count = reachable();
        return isEnough(count)
                ? Optional.empty()
                : Optional.of(describe(count, "reachable and up to date"));
    }

    private Count reachable() {
        return count(member -> peers.isConnected(member) && has(member, overdue));
    }

    // --- after an update

    /// Lets the coming reply to a request, or to its batch, wait for copies.
    public void require(CallId id) {
        if (rule.isLocal()) {
            return;
        }
        if (id instanceof BatchItem) {
            isBatchRequired = true;
        } else {
            required.add(id);
        }
    }

    /// All items of a batch have run.
    public void endBatch(CallId id) {
        if (isBatchRequired) {
            isBatchRequired = false;
            required.add(id);
        }
    }

    /// Takes a reply if it has to wait.
    boolean hold(Action.Reply reply) {
        if (required.isEmpty() || !required.remove(reply.to())) {
            return false;
        }
        held.add(new Held(reply, data.replyClock(), time.steady().plus(rule.timeout())));
        return true;
    }

    /// Sends the replies that have their copies or are late. Called at the end of each step.
    public void release() {
        hasAdmitted = false;
        var copied = VectorClock.EMPTY;
        while (!held.isEmpty()) {
            var first = held.element();
            if (copied.covers(first.clock()) || isCopied(first.clock())) {
                copied = first.clock();
                data.outbox.emit(first.reply());
            } else if (life.hasEnded() || !time.steady().isBefore(first.until())) {
                giveUp(first);
            } else {
                return;
            }
            held.remove();
        }
    }

    private boolean isCopied(VectorClock clock) {
        return data.published().clock().covers(clock)
                && isEnough(count(member -> has(member, clock)));
    }

    private void giveUp(Held late) {
        unknown++;
        overdue = late.clock();
        var why =
                life.hasEnded()
                        ? "this replica has ended"
                        : describe(
                                count(member -> has(member, overdue)),
                                "confirmed the update within write.timeout");
        data.outbox.emit(new Action.Reply(late.reply().to(), new Response.Unknown(why)));
    }

    /// The clock that covers all waiting replies; empty if none waits.
    public VectorClock awaited() {
        return held.isEmpty() ? VectorClock.EMPTY : held.getLast().clock();
    }

    public CopyStatus status() {
        return new CopyStatus(rule, shortage(), held.size(), refused, unknown);
    }

    // --- counting

    private boolean has(ReplicaId member, VectorClock clock) {
        return data.membership().completed(knowledge.reported(member)).covers(clock);
    }

    /// Counts this replica and some other members. A member without a site adds no site: it may be
    /// anywhere.
    private Count count(Predicate<ReplicaId> counts) {
        var members = 1;
        var otherSites = new TreeSet<String>();
        for (var member : peers.countedMembers()) {
            if (!member.equals(self) && counts.test(member)) {
                members++;
                var site = data.upgrade().sites().of(member);
                if (!site.isEmpty() && !site.equals(rule.site())) {
                    otherSites.add(site);
                }
            }
        }
        return new Count(members, 1 + otherSites.size());
    }

    private boolean isEnough(Count count) {
        return count.members() >= rule.copies() && count.sites() >= rule.sites();
    }

    private String describe(Count count, String state) {
        return count.sites() < rule.sites()
                ? "%d of %d required sites %s (write.sites)"
                        .formatted(count.sites(), rule.sites(), state)
                : "%d of %d required nodes %s (write.copies)"
                        .formatted(count.members(), rule.copies(), state);
    }
}
